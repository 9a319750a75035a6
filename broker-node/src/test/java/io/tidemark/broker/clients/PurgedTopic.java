package io.tidemark.broker.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.server.BrokerCluster;
import io.tidemark.server.StoredLog;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A compacted topic with two partitions, in which one producer has committed the values from 0 to {@link #VALUES} - 1 and
 * aborted a record before each. The first markers are gone. Until it is closed, further aborts come and go (G8.4).
 */
final class PurgedTopic implements AutoCloseable {
    static final int VALUES = 40;

    private final String topic;
    private final KafkaProducer<String, String> producer;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> aborts;

    PurgedTopic(BrokerCluster cluster, String topic) throws Exception {
        this.topic = topic;
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrap(), "transactional.id", topic);
        Map<String, String> configs = Map.of(
                "cleanup.policy",
                "compact",
                "segment.ms",
                "100",
                "min.cleanable.dirty.ratio",
                "0",
                "delete.retention.ms",
                "0");
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            admin.createTopics(List.of(new NewTopic(topic, 2, (short) 3).configs(configs)))
                    .all()
                    .get();
        }
        producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        producer.initTransactions();
        write(0, VALUES / 2);
        StoredLog log = StoredLog.of(cluster, cluster.awaitIsr(topic, 0, 3).leader(), new TopicPartition(topic, 0));
        StoredLog.eventually(() -> assertThat(log.records()).containsOnlyOnce("marker"));
        write(VALUES / 2, VALUES);
        aborts = thread.scheduleWithFixedDelay(this::abort, 0, 200, TimeUnit.MILLISECONDS);
    }

    private void write(int from, int to) {
        for (int value = from; value < to; value++) {
            abort();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(topic, value % 2, "key-" + value, String.valueOf(value)));
            producer.commitTransaction();
        }
    }

    private void abort() {
        producer.beginTransaction();
        List.of(0, 1)
                .forEach(partition -> producer.send(new ProducerRecord<>(topic, partition, "key-" + partition, "-1")));
        producer.flush();
        producer.abortTransaction();
    }

    @Override
    public void close() throws InterruptedException {
        boolean failed = aborts.isDone();
        thread.shutdown();
        assertThat(thread.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        producer.close();
        assertThat(failed).as("an abort has failed").isFalse();
    }
}
