package io.tidemark.drill.soak.clients;

import com.google.common.collect.Maps;
import io.tidemark.drill.soak.Breaches;
import io.tidemark.drill.soak.Lane;
import io.tidemark.drill.soak.Reading;
import io.tidemark.drill.soak.TransactionOutcomes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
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
    private final Map<TopicPartition, Stint.Reset> resets = new HashMap<>();
    private final Map<TopicPartition, Long> positions = new HashMap<>();
    private final LongSupplier clockMs;

    /** @param clockMs gives the time up to which retention may have acted */
    Reader(LongSupplier clockMs) {
        this.clockMs = clockMs;
    }

    void add(TopicPartition partition, Reading reading) {
        checks.put(partition, record -> reading.add(record.offset(), record.key(), record.value()));
        resets.put(partition, (same, refused, logStart) -> reading.metStart(refused, logStart, clockMs.getAsLong()));
    }

    void add(TransactionOutcomes transactions, TransactionOutcomes.Seen seen) {
        for (int number = 0; number < transactions.topic().partitions(); number++) {
            TopicPartition partition = new TopicPartition(transactions.topic().name(), number);
            checks.put(partition, record -> seen.add(record.partition(), record.offset(), record.value()));
            resets.put(partition, (same, refused, logStart) -> seen.metStart(same.partition(), refused, logStart));
        }
    }

    /** Reads until the stint ends. */
    void follow(Stint stint) {
        read(stint, consumer -> !stint.goesOn());
    }

    /**
     * Reads some lanes from their start up to their last acknowledged record, while faults go on. Returns the number of
     * records.
     *
     * @param now gives the partition that has a lane's records, which is another one after a restore under a new name
     */
    static long reread(Stint stint, List<Lane> lanes, Function<Lane, TopicPartition> now, Breaches breaches) {
        Reader reader = new Reader(System::currentTimeMillis);
        Map<Lane, Long> ends = Maps.toMap(lanes, Lane::acked);
        Map<Lane, Reading> readings = Maps.toMap(lanes, lane -> new Reading(lane, stint.id(), breaches));
        readings.forEach((lane, reading) -> reader.add(now.apply(lane), reading));
        reader.read(
                stint,
                consumer -> lanes.stream()
                        .allMatch(lane -> ends.get(lane)
                                <= (lane.hasNumbersAsOffsets()
                                        ? consumer.position(now.apply(lane), NO_LIMIT)
                                        : readings.get(lane).next())));
        readings.forEach((lane, reading) -> reading.skipTo(ends.get(lane)));
        return readings.values().stream().mapToLong(Reading::count).sum();
    }

    /** Reads a cluster without faults and writers. Returns the offsets at which its logs end. */
    Map<TopicPartition, Long> readAll(Stint stint) {
        Map<TopicPartition, Long> ends;
        try (KafkaConsumer<byte[], byte[]> consumer = stint.consumer(Map.of())) {
            ends = consumer.endOffsets(checks.keySet());
        }
        read(stint, consumer -> ends.keySet().stream().allMatch(one -> consumer.position(one) >= ends.get(one)));
        return ends;
    }

    private void read(Stint stint, Predicate<KafkaConsumer<byte[], byte[]>> done) {
        try (KafkaConsumer<byte[], byte[]> consumer = stint.consumer(Map.of())) {
            consumer.assign(checks.keySet());
            checks.keySet().forEach(partition -> consumer.seek(partition, positions.getOrDefault(partition, 0L)));
            while (!done.test(consumer)) {
                for (ConsumerRecord<byte[], byte[]> record : Stint.poll(
                        consumer,
                        (partition, refused, logStart) -> resets.get(partition).to(partition, refused, logStart))) {
                    TopicPartition partition = new TopicPartition(record.topic(), record.partition());
                    checks.get(partition).accept(record);
                    positions.put(partition, record.offset() + 1);
                    stint.progress().run();
                }
            }
        }
    }
}
