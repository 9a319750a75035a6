package io.tidemark.drill.bench;

import io.tidemark.drill.DrillException;
import io.tidemark.drill.Servers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Measures one consumer with default settings that reads a whole topic by assignment. It reads the topic twice; the
 * first time is the warm-up.
 */
final class Consuming {
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final String bootstrap;
    private final Servers servers;
    private final Login login;

    Consuming(String bootstrap, Servers servers) {
        this(bootstrap, servers, Login.NONE);
    }

    Consuming(String bootstrap, Servers servers, Login login) {
        this.bootstrap = bootstrap;
        this.servers = servers;
        this.login = login;
    }

    /**
     * @param megabytesPerSecond record values, in 1e6 bytes
     * @param cpuSecondsPerGb CPU time of the brokers
     */
    record Outcome(double megabytesPerSecond, double cpuSecondsPerGb) {}

    Outcome run(String topic, int partitions) {
        return run(topic, partitions, true);
    }

    Outcome run(String topic, int partitions, boolean warmUp) {
        List<TopicPartition> all = partitions(topic, partitions);
        try (KafkaConsumer<byte[], byte[]> consumer = open(bootstrap, IsolationLevel.READ_UNCOMMITTED, login)) {
            consumer.assign(all);
            if (warmUp) {
                read(consumer, all);
            }
            double cpuBefore = servers.brokerCpuSeconds();
            long start = System.nanoTime();
            long bytes = read(consumer, all);
            double seconds = (System.nanoTime() - start) / 1e9;
            double cpu = servers.brokerCpuSeconds() - cpuBefore;
            return new Outcome(bytes / 1e6 / seconds, cpu / (bytes / 1e9));
        }
    }

    static List<TopicPartition> partitions(String topic, int count) {
        return IntStream.range(0, count)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .toList();
    }

    static KafkaConsumer<byte[], byte[]> open(String bootstrap, IsolationLevel level) {
        return open(bootstrap, level, Login.NONE);
    }

    private static KafkaConsumer<byte[], byte[]> open(String bootstrap, IsolationLevel level, Login login) {
        return new KafkaConsumer<>(
                login.with(Map.of(
                        ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG,
                        bootstrap,
                        ConsumerConfig.ISOLATION_LEVEL_CONFIG,
                        level.toString(),
                        ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG,
                        false)),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
    }

    /** Reads everything from the beginning to the end, and returns the bytes of all values. */
    private static long read(KafkaConsumer<byte[], byte[]> consumer, List<TopicPartition> all) {
        long records = consumer.endOffsets(all).values().stream()
                        .mapToLong(Long::longValue)
                        .sum()
                - consumer.beginningOffsets(all).values().stream()
                        .mapToLong(Long::longValue)
                        .sum();
        return read(consumer, all, records);
    }

    /** Reads so many records from the beginning, and returns the bytes of their values. */
    static long read(KafkaConsumer<byte[], byte[]> consumer, List<TopicPartition> all, long records) {
        consumer.seekToBeginning(all);
        long left = records;
        long bytes = 0;
        long progress = System.nanoTime();
        while (left > 0) {
            long before = left;
            for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(500))) {
                bytes += record.value().length;
                left--;
            }
            if (left < before) {
                progress = System.nanoTime();
            } else if (System.nanoTime() - progress > PATIENCE_NANOS) {
                throw new DrillException("reading stopped with " + left + " records left");
            }
        }
        return bytes;
    }
}
