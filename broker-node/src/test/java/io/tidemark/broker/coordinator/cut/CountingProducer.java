package io.tidemark.broker.coordinator.cut;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.broker.coordinator.share.QueueClients;
import io.tidemark.model.Cut;
import io.tidemark.server.BrokerCluster;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * Commits transactions until it is closed. Each writes one record to three partitions of a topic, and sets the offset of
 * the group of the same name to the number of transactions. So a torn transaction shows in the numbers of a cut.
 */
final class CountingProducer implements AutoCloseable {
    static final int PARTITIONS = 3;

    private final String name;
    private final AtomicLong committed = new AtomicLong();
    private final CompletableFuture<Void> running;
    private volatile boolean closed;

    CountingProducer(QueueClients clients, String name) {
        this.name = name;
        this.running = CompletableFuture.runAsync(() -> run(clients), task -> new Thread(task).start());
    }

    private void run(QueueClients clients) {
        Map<String, Object> keys = new HashMap<>(clients.connection());
        keys.put("group.id", name);
        try (KafkaProducer<String, String> producer = clients.producer(Map.of("transactional.id", name));
                KafkaConsumer<String, String> consumer =
                        new KafkaConsumer<>(keys, new StringDeserializer(), new StringDeserializer())) {
            producer.initTransactions();
            while (!closed) {
                producer.beginTransaction();
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    producer.send(new ProducerRecord<>(name, partition, null, "v"));
                }
                producer.sendOffsetsToTransaction(
                        Map.of(new TopicPartition(name, 0), new OffsetAndMetadata(committed.get() + 1)),
                        consumer.groupMetadata());
                producer.commitTransaction();
                committed.incrementAndGet();
            }
        }
    }

    /** Waits for another commit, and returns the number of all. */
    long awaitCommit() {
        long before = committed.get();
        await().atMost(BrokerCluster.PATIENCE)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> committed.get() > before || running.isDone());
        assertThat(running).isNotDone();
        return committed.get();
    }

    /** Checks that the offset and all partitions agree, and returns the number of transactions in the cut. */
    long countIn(Cut cut) {
        Cut.GroupOffsets group = cut.offsets().stream()
                .filter(one -> one.group().equals(name))
                .findFirst()
                .orElseThrow();
        long count = group.partitions().get(0).offset();
        assertThat(cut.ends())
                .filteredOn(end -> end.id().topicId().equals(group.topic()))
                .extracting(end -> end.highWatermark() / 2)
                .as("pairs of a record and its marker")
                .containsExactly(count, count, count);
        return count;
    }

    /** Throws if the producer has seen an error. */
    @Override
    public void close() {
        closed = true;
        running.join();
    }
}
