package io.tidemark.drill.bench;

import io.tidemark.drill.DrillException;
import io.tidemark.drill.Servers;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Measures how many records one producer can write, after a warm-up. Bytes are those of record values. */
final class Throughput {
    private final String bootstrap;
    private final Servers servers;
    private final Login login;
    private final long mostNanos;

    Throughput(String bootstrap, Servers servers) {
        this(bootstrap, servers, Login.NONE);
    }

    Throughput(String bootstrap, Servers servers, Login login) {
        this(bootstrap, servers, login, Long.MAX_VALUE);
    }

    private Throughput(String bootstrap, Servers servers, Login login, long mostNanos) {
        this.bootstrap = bootstrap;
        this.servers = servers;
        this.login = login;
        this.mostNanos = mostNanos;
    }

    /** Returns a copy whose warm-up and measurement each stop sending after that time, even if bytes are left. */
    Throughput endingAfter(long seconds) {
        return new Throughput(bootstrap, servers, login, TimeUnit.SECONDS.toNanos(seconds));
    }

    /**
     * @param recordsPerSecond acknowledged records
     * @param megabytesPerSecond acknowledged, in 1e6 bytes
     * @param cpuSecondsPerGb CPU time of all servers per 1e9 acknowledged bytes
     * @param disk per second
     */
    record Outcome(double recordsPerSecond, double megabytesPerSecond, double cpuSecondsPerGb, DiskUse disk) {}

    static Map<String, Object> settings(String bootstrap) {
        return Map.of(
                ProducerConfig.BOOTSTRAP_SERVERS_CONFIG,
                bootstrap,
                ProducerConfig.ACKS_CONFIG,
                "all",
                ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG,
                true,
                ProducerConfig.BATCH_SIZE_CONFIG,
                65536,
                ProducerConfig.LINGER_MS_CONFIG,
                5);
    }

    /** Writes {@code warmUp} bytes, then measures {@code measured} bytes; throws DrillException if a record fails. */
    Outcome run(String topic, int recordSize, long warmUp, long measured) {
        return run(topic, "none", noise(recordSize), warmUp, measured);
    }

    /** Writes records of 1000 B with lz4. Half of each is random and differs from the others in its batch. */
    Outcome compressed(String topic, long warmUp, long measured) {
        Random random = new Random(1);
        byte[][] values = new byte[1024][];
        Arrays.setAll(values, i -> {
            byte[] half = new byte[500];
            random.nextBytes(half);
            return Arrays.copyOf(half, 1000);
        });
        return run(topic, "lz4", values, warmUp, measured);
    }

    /** Writes records of 1000 B for this long, without a warm-up, and returns the speed. */
    double megabytesPerSecond(String topic, int seconds) {
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                login.with(settings(bootstrap)), new ByteArraySerializer(), new ByteArraySerializer())) {
            long start = System.nanoTime();
            long nanos = TimeUnit.SECONDS.toNanos(seconds);
            long records = write(producer, withoutKeys(topic, noise(1000)), sent -> System.nanoTime() - start < nanos);
            return records * 1000 / 1e6 / ((System.nanoTime() - start) / 1e9);
        }
    }

    private static byte[][] noise(int recordSize) {
        byte[][] values = new byte[1][recordSize];
        new Random(recordSize).nextBytes(values[0]);
        return values;
    }

    private Outcome run(String topic, String compression, byte[][] values, long warmUp, long measured) {
        Map<String, Object> settings = login.with(settings(bootstrap));
        settings.put(ProducerConfig.COMPRESSION_TYPE_CONFIG, compression);
        return run(settings, withoutKeys(topic, values), warmUp, measured);
    }

    private static List<ProducerRecord<byte[], byte[]>> withoutKeys(String topic, byte[][] values) {
        return Stream.of(values)
                .map(value -> new ProducerRecord<byte[], byte[]>(topic, value))
                .toList();
    }

    /** @param samples are sent in turn; their values have the same size */
    Outcome run(
            Map<String, Object> settings, List<ProducerRecord<byte[], byte[]>> samples, long warmUp, long measured) {
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            write(producer, samples, warmUp, mostNanos);
            DiskUse diskBefore = DiskUse.of(servers);
            double cpuBefore = servers.cpuSeconds();
            long start = System.nanoTime();
            long records = write(producer, samples, measured, mostNanos);
            double seconds = (System.nanoTime() - start) / 1e9;
            double cpu = servers.cpuSeconds() - cpuBefore;
            double bytes = (double) records * samples.get(0).value().length;
            DiskUse disk = DiskUse.of(servers).perSecondSince(diskBefore, seconds);
            return new Outcome(records / seconds, bytes / 1e6 / seconds, cpu / (bytes / 1e9), disk);
        }
    }

    /** Writes so many bytes and returns the number of records, all acknowledged. */
    static long write(KafkaProducer<byte[], byte[]> producer, String topic, int recordSize, long bytes) {
        return write(producer, withoutKeys(topic, noise(recordSize)), bytes, Long.MAX_VALUE);
    }

    private static long write(
            KafkaProducer<byte[], byte[]> producer,
            List<ProducerRecord<byte[], byte[]>> samples,
            long bytes,
            long mostNanos) {
        long records = bytes / samples.get(0).value().length;
        long start = System.nanoTime();
        // The clock is read seldom, because the client can limit the speed.
        return write(
                producer,
                samples,
                sent -> sent < records && (sent % 256 != 0 || System.nanoTime() - start < mostNanos));
    }

    /** @param goOn takes the number of records that were sent so far */
    static long write(
            KafkaProducer<byte[], byte[]> producer, List<ProducerRecord<byte[], byte[]>> samples, LongPredicate goOn) {
        AtomicReference<Exception> failure = new AtomicReference<>();
        long i = 0;
        for (; goOn.test(i) && failure.get() == null; i++) {
            producer.send(samples.get((int) (i % samples.size())), (metadata, exception) -> {
                if (exception != null) {
                    failure.compareAndSet(null, exception);
                }
            });
        }
        producer.flush();
        if (failure.get() != null) {
            throw new DrillException("a record was not acked: " + failure.get(), failure.get());
        }
        return i;
    }
}
