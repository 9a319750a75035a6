package io.tidemark.broker.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.server.BrokerCluster;
import io.tidemark.server.StoredLog;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Fills a compacted topic so that it has empty, gathered and thinned batches, and keeps its compaction busy until it is
 * closed (G8.4). The value of a record is its offset; records behind {@link #LAST} have the value 0.
 */
final class CompactedTopic implements AutoCloseable {
    static final int LAST = 2_999;

    private final KafkaProducer<String, String> producer;
    private final ScheduledExecutorService noise = Executors.newSingleThreadScheduledExecutor();

    /** @param retentionMs for how long tombstones stay, with a horizon in their batches */
    CompactedTopic(BrokerCluster cluster, String topic, long retentionMs) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrap(), "batch.size", 300);
        try (Admin admin = Admin.create(settings)) {
            admin.createTopics(List.of(new NewTopic(topic, 1, (short) 3)
                            .configs(Map.of(
                                    "cleanup.policy",
                                    "compact",
                                    "delete.retention.ms",
                                    String.valueOf(retentionMs),
                                    "segment.ms",
                                    "100",
                                    "min.cleanable.dirty.ratio",
                                    "0"))))
                    .all()
                    .get();
        }
        cluster.awaitIsr(topic, 0, 3);
        // Each producer leaves its last five batches behind, even if they are empty.
        for (int first = 0; first <= LAST; first += 1_000) {
            try (KafkaProducer<String, String> writer =
                    new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
                for (int offset = first; offset < first + 1_000; offset++) {
                    writer.send(new ProducerRecord<>(
                            topic, key(offset), isTombstone(offset) ? null : Integer.toString(offset)));
                }
            }
        }
        producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        noise.scheduleWithFixedDelay(
                () -> producer.send(new ProducerRecord<>(topic, "noise", "0")), 0, 50, TimeUnit.MILLISECONDS);
        // A reader that has got a value needs the time of the retention to get its tombstone.
        StoredLog log = StoredLog.of(cluster, cluster.partition(topic, 0).leader(), new TopicPartition(topic, 0));
        StoredLog.eventually(() -> {
            assertThat(log.settledTo()).isGreaterThan(LAST);
            assertThat(log.records().contains(key(1_470) + "=null")).isEqualTo(retentionMs > 0);
        });
    }

    /** Of the first thousand records none survives, and of the later ones every seventh. */
    private static String key(int offset) {
        return offset >= 1_000 && offset % 7 == 0 ? "once-" + offset : "often-" + offset % 50;
    }

    private static boolean isTombstone(int offset) {
        return offset % 490 == 0 || offset == LAST - 20;
    }

    /** Returns the sum of the last values of the keys that were written from this offset on. */
    static int sum(int from) {
        Map<String, Integer> values = new HashMap<>();
        IntStream.rangeClosed(from, LAST).forEach(offset -> values.put(key(offset), isTombstone(offset) ? 0 : offset));
        return values.values().stream().mapToInt(Integer::intValue).sum();
    }

    @Override
    public void close() {
        noise.shutdown();
        producer.close();
    }
}
