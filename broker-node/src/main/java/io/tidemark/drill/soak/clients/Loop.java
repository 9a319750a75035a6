package io.tidemark.drill.soak.clients;

import io.tidemark.drill.soak.Lane;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;

/**
 * An exactly-once loop: it writes one result with the same number for each record of its input, in transactions that
 * also commit its offsets. It aborts some, and ends each stint with an open one, as a crash would.
 *
 * @param name its transactional id and its group
 */
record Loop(String name, List<Lane> input, List<Lane> output) {
    private static final int ABORT_ONE_IN = 10;

    /** Most records of one partition in a transaction. */
    private static final int SHARE = 100;

    void run(Stint stint) {
        KafkaProducer<byte[], byte[]> producer = stint.producer(Map.of("transactional.id", name));
        // A static member takes the partitions of its predecessor at once.
        try (KafkaConsumer<byte[], byte[]> consumer = stint.consumer(Map.of(
                "group.id", name, "group.instance.id", name, "max.poll.records", input.size() * Lane.MOST_AHEAD))) {
            producer.initTransactions();
            consumer.subscribe(List.of(input.get(0).topic().name()));
            for (boolean last = false; !last; stint.pace()) {
                last = !stint.goesOn();
                ConsumerRecords<byte[], byte[]> records = takeShares(consumer, this::metStart);
                if (records.isEmpty()) {
                    continue;
                }
                producer.beginTransaction();
                for (ConsumerRecord<byte[], byte[]> record : records) {
                    Lane results = output.get(record.partition());
                    producer.send(Writer.record(results, record.offset()), (written, error) -> {
                        if (error == null && written.hasOffset()) {
                            results.written(record.offset(), written.offset());
                        }
                    });
                }
                producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
                producer.flush();
                if (!last) {
                    finish(producer, consumer, records, stint);
                }
            }
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    /** Input that retention has deleted gets no results. Any other gap stays for the readers of the results to find. */
    void metStart(TopicPartition partition, long refused, long logStart) {
        Lane results = output.get(partition.partition());
        results.omit(
                Math.max(refused, results.acked()),
                input.get(partition.partition()).deletedBelow(logStart, System.currentTimeMillis()));
    }

    /**
     * Takes a share of each partition that has records. A consumer left to itself empties one partition after the
     * other, and a short stint on a slow machine would never reach the last.
     */
    static ConsumerRecords<byte[], byte[]> takeShares(Consumer<byte[], byte[]> consumer, Stint.Reset reset) {
        ConsumerRecords<byte[], byte[]> polled = Stint.poll(consumer, reset);
        Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> shares = new HashMap<>();
        Map<TopicPartition, OffsetAndMetadata> next = new HashMap<>(polled.nextOffsets());
        for (TopicPartition partition : polled.partitions()) {
            List<ConsumerRecord<byte[], byte[]>> all = polled.records(partition);
            shares.put(partition, all.subList(0, Math.min(SHARE, all.size())));
            if (all.size() > SHARE) {
                next.put(
                        partition,
                        new OffsetAndMetadata(
                                all.get(SHARE).offset(), all.get(SHARE - 1).leaderEpoch(), ""));
                consumer.seek(partition, next.get(partition));
            }
        }
        return new ConsumerRecords<>(shares, next);
    }

    private void finish(
            KafkaProducer<byte[], byte[]> producer,
            KafkaConsumer<byte[], byte[]> consumer,
            ConsumerRecords<byte[], byte[]> records,
            Stint stint) {
        if (stint.onceIn(ABORT_ONE_IN)) {
            producer.abortTransaction();
            records.partitions()
                    .forEach(partition -> consumer.seek(
                            partition, records.records(partition).get(0).offset()));
        } else {
            producer.commitTransaction();
            records.forEach(record -> output.get(record.partition()).acknowledge(record.offset()));
            stint.progress().run();
        }
    }
}
