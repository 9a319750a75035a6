package io.tidemark.drill;

import io.tidemark.node.ClientSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Reads a whole partition with an unmodified Kafka consumer. */
public final class ReadBack {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(500);

    private ReadBack() {}

    /**
     * Returns all records in the order read; throws DrillException if no record arrives for 30 s before the end offset.
     *
     * @param told one past the highest offset that any client received. If the log seems to end earlier, the end offset
     *     is requested again for 30 s, because a broker may answer that does not know yet that another one leads.
     */
    public static List<ReadRecord> all(String bootstrap, TopicPartition partition, long told) {
        return read(bootstrap, partition, told, IsolationLevel.READ_UNCOMMITTED);
    }

    /** Like {@link #all}, with read_committed: it ends at the last stable offset. */
    public static List<ReadRecord> committed(String bootstrap, TopicPartition partition) {
        return read(bootstrap, partition, 0, IsolationLevel.READ_COMMITTED);
    }

    /** Returns the last value of each key that read_committed delivers, with null for a tombstone. */
    public static Map<String, String> lastValues(String bootstrap, TopicPartition partition) {
        Map<String, String> values = new HashMap<>();
        try (KafkaConsumer<String, String> consumer = consumer(bootstrap, IsolationLevel.READ_COMMITTED)) {
            read(consumer, partition, 0, PATIENCE, record -> values.put(record.key(), record.value()));
        }
        return values;
    }

    private static List<ReadRecord> read(String bootstrap, TopicPartition partition, long told, IsolationLevel level) {
        try (KafkaConsumer<String, String> consumer = consumer(bootstrap, level)) {
            return all(consumer, partition, told, PATIENCE);
        }
    }

    private static KafkaConsumer<String, String> consumer(String bootstrap, IsolationLevel level) {
        return new KafkaConsumer<>(
                ClientSettings.withLogin(Map.of(
                        ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG,
                        bootstrap,
                        ConsumerConfig.CLIENT_ID_CONFIG,
                        "quickstart-reader",
                        ConsumerConfig.METADATA_MAX_AGE_CONFIG,
                        500,
                        ConsumerConfig.ISOLATION_LEVEL_CONFIG,
                        level.toString(),
                        ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG,
                        false)),
                new StringDeserializer(),
                new StringDeserializer());
    }

    static List<ReadRecord> all(
            Consumer<String, String> consumer, TopicPartition partition, long told, Duration patience) {
        List<ReadRecord> records = new ArrayList<>();
        read(
                consumer,
                partition,
                told,
                patience,
                record -> records.add(new ReadRecord(record.offset(), Long.parseLong(record.key()))));
        return records;
    }

    private static void read(
            Consumer<String, String> consumer,
            TopicPartition partition,
            long told,
            Duration patience,
            java.util.function.Consumer<ConsumerRecord<String, String>> each) {
        consumer.assign(List.of(partition));
        consumer.seekToBeginning(List.of(partition));
        long end = end(consumer, partition);
        long progress = System.nanoTime();
        while (consumer.position(partition) < Math.max(end, told)) {
            ConsumerRecords<String, String> records = consumer.poll(POLL);
            records.forEach(each);
            if (!records.isEmpty()) {
                progress = System.nanoTime();
            } else if (System.nanoTime() - progress > patience.toNanos()) {
                if (consumer.position(partition) >= end) {
                    break;
                }
                throw new DrillException("reading stopped at offset " + consumer.position(partition) + " of " + end);
            } else {
                end = Math.max(end, end(consumer, partition));
            }
        }
    }

    private static long end(Consumer<String, String> consumer, TopicPartition partition) {
        return consumer.endOffsets(List.of(partition)).get(partition);
    }
}
