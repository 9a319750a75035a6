package io.tidemark.drill.bench;

import io.tidemark.drill.DrillException;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Measures the time to the ack at a steady 1,000 records of 1000 B a second. The time starts when a record was due, not
 * when it was sent, so a stall counts for every record that it delayed.
 */
final class Latency {
    private static final long INTERVAL_NANOS = 1_000_000;
    private static final int RECORD_SIZE = 1000;
    /** A parked thread wakes up late by about this much, so the last part of the wait spins. */
    private static final long SPIN_NANOS = 100_000;

    private final String bootstrap;
    private final Login login;

    Latency(String bootstrap) {
        this(bootstrap, Login.NONE);
    }

    Latency(String bootstrap, Login login) {
        this.bootstrap = bootstrap;
        this.login = login;
    }

    /** Returns the latencies in ms, sorted. */
    double[] run(String topic, int warmUpSeconds, int seconds) {
        return run(topic, warmUpSeconds, seconds, () -> true);
    }

    /** Ends earlier if {@code goOn}, which must not block, returns false. */
    double[] run(String topic, int warmUpSeconds, int seconds, BooleanSupplier goOn) {
        return sorted(inOrder(topic, warmUpSeconds, () -> {}, seconds, goOn), 0);
    }

    /** Returns the latencies without the first {@code skipped} ones, sorted. */
    static double[] sorted(double[] inOrder, int skipped) {
        return Arrays.stream(inOrder).skip(skipped).sorted().toArray();
    }

    /** Returns the latencies in the order of the records. {@code warm} runs after the warm-up. */
    double[] inOrder(String topic, int warmUpSeconds, Runnable warm, int seconds, BooleanSupplier goOn) {
        Map<String, Object> settings = Map.of(
                ProducerConfig.BOOTSTRAP_SERVERS_CONFIG,
                bootstrap,
                ProducerConfig.ACKS_CONFIG,
                "all",
                ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG,
                true,
                ProducerConfig.LINGER_MS_CONFIG,
                0);
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(login.with(settings), new ByteArraySerializer(), new ByteArraySerializer())) {
            send(producer, topic, warmUpSeconds * 1000, goOn);
            warm.run();
            return send(producer, topic, seconds * 1000, goOn);
        }
    }

    /** @param sorted not empty */
    static double percentile(double[] sorted, double percent) {
        return sorted[Math.min(sorted.length - 1, (int) Math.ceil(sorted.length * percent / 100) - 1)];
    }

    private static double[] send(
            KafkaProducer<byte[], byte[]> producer, String topic, int records, BooleanSupplier goOn) {
        double[] latencies = new double[records];
        byte[] value = new byte[RECORD_SIZE];
        AtomicReference<Exception> failure = new AtomicReference<>();
        long start = System.nanoTime();
        int i = 0;
        for (; i < records && goOn.getAsBoolean(); i++) {
            int number = i;
            long due = start + i * INTERVAL_NANOS;
            awaitTime(due);
            producer.send(new ProducerRecord<>(topic, value), (metadata, exception) -> {
                latencies[number] = (System.nanoTime() - due) / 1e6;
                if (exception != null) {
                    failure.compareAndSet(null, exception);
                }
            });
        }
        // flush() also makes the callbacks' writes visible to this thread.
        producer.flush();
        if (failure.get() != null) {
            throw new DrillException("a record was not acked: " + failure.get(), failure.get());
        }
        return Arrays.copyOf(latencies, i);
    }

    private static void awaitTime(long due) {
        long left = due - System.nanoTime();
        if (left > SPIN_NANOS) {
            LockSupport.parkNanos(left - SPIN_NANOS);
        }
        while (System.nanoTime() < due) {
            Thread.onSpinWait();
        }
    }
}
