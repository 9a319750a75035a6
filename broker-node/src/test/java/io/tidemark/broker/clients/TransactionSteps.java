package io.tidemark.broker.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.core.ThrowingRunnable;

/**
 * Runs the steps with transactions of {@code src/test/clients/README.md} with one client. Kafka's current Java client
 * checks what that client wrote, and writes what it must read.
 */
final class TransactionSteps implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final long STRANGER = 1L << 40;

    private final String bootstrap;
    private final RealClient client;
    private final String written;
    private final String read;
    private final Admin admin;

    TransactionSteps(String bootstrap, RealClient client, String name) throws Exception {
        this.bootstrap = bootstrap;
        this.client = client;
        this.written = name + "-written";
        this.read = name + "-read";
        this.admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
        admin.createTopics(List.of(new NewTopic(written, 2, (short) 3), new NewTopic(read, 2, (short) 3)))
                .all()
                .get();
    }

    /** T4.1: the aborted records are in the log, and only {@code read_uncommitted} returns them. */
    Outcome transact() {
        return checked(run("transact", written), () -> {
            awaitState(written, TransactionState.COMPLETE_COMMIT);
            List<Integer> all = IntStream.range(0, 300).boxed().toList();
            assertThat(values("read_uncommitted")).containsExactlyInAnyOrderElementsOf(all);
            assertThat(values("read_committed"))
                    .containsExactlyInAnyOrderElementsOf(
                            all.stream().filter(value -> value / 100 != 1).toList());
        });
    }

    /** T4.3. */
    Outcome offsets() {
        String group = written + "-group";
        return checked(run("offsets", written, group), () -> {
            awaitState(group, TransactionState.COMPLETE_ABORT);
            var offsets = admin.listConsumerGroupOffsets(group)
                    .partitionsToOffsetAndMetadata()
                    .get();
            assertThat(offsets.get(new TopicPartition(written, 0)).offset()).isEqualTo(7);
        });
    }

    /**
     * TX27: partition 0 has two ABORT markers that end nothing, so no list of aborted transactions names them. One is
     * the first batch of the log; the other stands between two transactions of its producer.
     */
    Outcome committed() throws Exception {
        TopicPartition first = new TopicPartition(read, 0);
        admin.abortTransaction(new AbortTransactionSpec(first, STRANGER, (short) 0, 0))
                .all()
                .get();
        commitAfterAbort(0);
        ProducerState producer =
                admin.describeProducers(List.of(first)).partitionResult(first).get().activeProducers().stream()
                        .filter(state -> state.producerId() != STRANGER)
                        .findAny()
                        .orElseThrow();
        admin.abortTransaction(new AbortTransactionSpec(
                        first,
                        producer.producerId(),
                        (short) (producer.producerEpoch() + 1),
                        producer.coordinatorEpoch().orElseThrow()))
                .all()
                .get();
        commitAfterAbort(2);
        try (KafkaConsumer<String, String> consumer = consumer("read_committed")) {
            assertThat(consumer.endOffsets(List.of(first)))
                    .as("four transactions of a record and a marker, and two more markers")
                    .containsEntry(first, 10L);
        }
        return run("committed", read, "4");
    }

    /** Aborts a record of the value -1 in each partition, then commits {@code value} and the next one. */
    private void commitAfterAbort(int value) {
        Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "transactional.id", read);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(read, 0, null, "-1"));
            producer.send(new ProducerRecord<>(read, 1, null, "-1"));
            producer.flush();
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(read, 0, null, Integer.toString(value)));
            producer.send(new ProducerRecord<>(read, 1, null, Integer.toString(value + 1)));
            // Java's producer can send a commit ahead of batches that it has only just queued. Once the last
            // transaction is complete, Kafka and Tidemark answer that commit with INVALID_TXN_STATE (T2.12).
            producer.flush();
            producer.commitTransaction();
        }
        awaitState(read, TransactionState.COMPLETE_COMMIT);
    }

    private Outcome run(String step, String... arguments) {
        return client.run(step, bootstrap, List.of(arguments), sent -> {});
    }

    private static Outcome checked(Outcome outcome, ThrowingRunnable check) {
        try {
            if (outcome.equals(Outcome.WORKS)) {
                check.run();
            }
            return outcome;
        } catch (Throwable e) {
            return Outcome.failed(e.toString());
        }
    }

    private void awaitState(String id, TransactionState state) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(admin.describeTransactions(List.of(id))
                                .description(id)
                                .get()
                                .state())
                        .isEqualTo(state));
    }

    private List<Integer> values(String isolation) {
        List<Integer> values = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer = consumer(isolation)) {
            Set<TopicPartition> partitions = Set.of(new TopicPartition(written, 0), new TopicPartition(written, 1));
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            await().pollInSameThread().atMost(PATIENCE).until(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(Integer.valueOf(record.value())));
                return partitions.stream().allMatch(partition -> consumer.position(partition) >= ends.get(partition));
            });
        }
        return values;
    }

    private KafkaConsumer<String, String> consumer(String isolation) {
        return new KafkaConsumer<>(
                Map.of("bootstrap.servers", bootstrap, "isolation.level", isolation, "fetch.max.wait.ms", 50),
                new StringDeserializer(),
                new StringDeserializer());
    }

    @Override
    public void close() {
        admin.close();
    }
}
