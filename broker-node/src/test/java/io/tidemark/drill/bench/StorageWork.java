package io.tidemark.drill.bench;

import com.google.common.util.concurrent.RateLimiter;
import io.tidemark.drill.DrillException;
import io.tidemark.drill.Servers;
import io.tidemark.drill.Waiting;
import io.tidemark.drill.run.Tool;
import java.io.File;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.LongSerializer;

/** Measures reads from the device, and how much these and compaction delay a steady producer (G7). */
record StorageWork(String bootstrap, Servers servers, Path data, int seconds) {
    private static final String OLD = "bench-old";
    private static final String STEADY = "bench-steady";
    private static final int PARTITIONS = 6;
    private static final int KEYS = 20_000;
    private static final int VALUE_BYTES = 100;
    private static final int PATIENCE_S = 600;

    void run(long bytes, Figures figures) {
        try (Topics topics = new Topics(bootstrap)) {
            topics.createReplicated(STEADY, PARTITIONS);
            topics.createReplicated(OLD, PARTITIONS);
            topics.configure(OLD, "segment.bytes", Long.toString(Math.max(1 << 20, bytes / PARTITIONS / 10)));
            fill(bytes);
            evict();
            Consuming.Outcome cold = read();
            figures.add(Figure.COLD_READ, cold.megabytesPerSecond());
            figures.add(Figure.COLD_READ_CPU, cold.cpuSecondsPerGb());
            double quiet = Latency.percentile(new Latency(bootstrap).run(STEADY, seconds, seconds), 99);
            figures.add(Figure.QUIET_P99, quiet);
            evict();
            figures.add(Figure.COLD_READ_P99, p99Beside(this::read, figures) / quiet);

            long full = size();
            topics.configure(OLD, "cleanup.policy", "compact");
            Waiting.until("compaction to begin", PATIENCE_S, () -> size() < full);
            RateLimiter looks = RateLimiter.create(1);
            long untilMs = System.currentTimeMillis() + 1000L * (seconds + 1);
            Runnable compaction = () -> Waiting.until(
                    "compaction",
                    PATIENCE_S,
                    () -> System.currentTimeMillis() > untilMs || looks.tryAcquire() && size() < full / 4);
            figures.add(Figure.COMPACTION_P99, p99Beside(compaction, figures) / quiet);
            figures.tell("compaction has left " + 100 * size() / full + " % of the bytes so far");
        }
    }

    private double p99Beside(Runnable work, Figures figures) {
        CompletableFuture<Void> done = CompletableFuture.runAsync(work);
        double[] sorted = new Latency(bootstrap).run(STEADY, 1, seconds, () -> !done.isDone());
        done.join();
        if (sorted.length == 0) {
            throw new DrillException("the other work ended during the warm-up");
        }
        figures.tell(sorted.length + " records were written meanwhile");
        return Latency.percentile(sorted, 99);
    }

    private Consuming.Outcome read() {
        return new Consuming(bootstrap, servers).run(OLD, PARTITIONS, false);
    }

    private void fill(long bytes) {
        byte[] value = new byte[VALUE_BYTES];
        try (KafkaProducer<Long, byte[]> producer =
                new KafkaProducer<>(Throughput.settings(bootstrap), new LongSerializer(), new ByteArraySerializer())) {
            for (long i = 0; i < bytes / VALUE_BYTES; i++) {
                producer.send(new ProducerRecord<>(OLD, i % KEYS, value));
            }
        }
    }

    /** Writes the segments to the device, and drops them from the page cache. */
    private void evict() {
        segments(data.toFile())
                .forEach(file ->
                        Tool.output(List.of("dd", "of=" + file, "oflag=nocache", "conv=notrunc,fdatasync", "count=0")));
    }

    private long size() {
        return segments(data.toFile()).mapToLong(File::length).sum();
    }

    private static Stream<File> segments(File file) {
        File[] children = file.listFiles();
        return children != null
                ? Arrays.stream(children).flatMap(StorageWork::segments)
                : Stream.of(file)
                        .filter(found -> found.getName().endsWith(".log")
                                && found.getParent().contains(OLD));
    }
}
