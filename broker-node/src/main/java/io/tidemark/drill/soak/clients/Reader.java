package io.tidemark.drill.soak.clients;

import io.tidemark.drill.soak.Reading;
import io.tidemark.drill.soak.Transactions;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/** Reads some partitions from their start, without a group. Each new consumer continues where the last one has ended. */
final class Reader {
    /** The caller notices a reader that makes no progress. */
    private static final Duration NO_LIMIT = Duration.ofDays(1);

    private final Map<TopicPartition, Consumer<ConsumerRecord<byte[], byte[]>>> checks = new HashMap<>();
    private final Map<TopicPartition, Long> positions = new HashMap<>();
    private final LongSupplier clockMs;

    /** @param clockMs gives the time up to which retention may have acted */
    Reader(LongSupplier clockMs) {
        this.clockMs = clockMs;
    }

    void add(TopicPartition partition, Reading reading) {
        checks.put(
                partition, record -> reading.add(record.offset(), record.key(), record.value(), clockMs.getAsLong()));
    }

    void add(Transactions transactions, Transactions.Seen seen) {
        for (int number = 0; number < transactions.topic().partitions(); number++) {
            checks.put(
                    new TopicPartition(transactions.topic().name(), number),
                    record -> seen.add(record.partition(), record.offset(), record.value()));
        }
    }

    /** Reads until the stint ends. */
    void follow(Stint stint) {
        read(stint, consumer -> !stint.goesOn());
    }

    /** Reads at least up to these offsets. */
    void readTo(Stint stint, Map<TopicPartition, Long> ends) {
        read(
                stint,
                consumer -> ends.entrySet().stream()
                        .allMatch(end -> consumer.position(end.getKey(), NO_LIMIT) >= end.getValue()));
    }

    /** Reads a cluster without faults and writers. Returns the offsets at which its logs end. */
    Map<TopicPartition, Long> readAll(Stint stint) {
        Map<TopicPartition, Long> ends;
        try (KafkaConsumer<byte[], byte[]> consumer = stint.consumer(Map.of())) {
            ends = consumer.endOffsets(checks.keySet());
        }
        readTo(stint, ends);
        return ends;
    }

    private void read(Stint stint, Predicate<KafkaConsumer<byte[], byte[]>> done) {
        try (KafkaConsumer<byte[], byte[]> consumer = stint.consumer(Map.of())) {
            consumer.assign(checks.keySet());
            positions.forEach(consumer::seek);
            while (!done.test(consumer)) {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Stint.POLL)) {
                    TopicPartition partition = new TopicPartition(record.topic(), record.partition());
                    checks.get(partition).accept(record);
                    positions.put(partition, record.offset() + 1);
                    stint.progress().run();
                }
            }
        }
    }
}
