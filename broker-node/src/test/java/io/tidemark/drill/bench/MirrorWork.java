package io.tidemark.drill.bench;

import io.tidemark.drill.Answers;
import io.tidemark.drill.DrillException;
import io.tidemark.drill.Servers;
import io.tidemark.drill.Waiting;
import io.tidemark.drill.run.Tool;
import io.tidemark.node.Threads;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Measures a standalone node that mirrors the cluster. Its first copy is compared with a follower that fetches the same
 * records. Both are new processes, and write one replica to the disk of the brokers.
 *
 * @param script the cluster's script and its options
 */
record MirrorWork(String bootstrap, Servers servers, List<String> script, Path data) {
    private static final String TOPIC = "mirrored";
    private static final TopicPartition PROBE = new TopicPartition("mirror-probe", 0);
    private static final int FOLLOWER = 3;
    private static final int PARTITIONS = 6;
    private static final int RECORD_BYTES = 1000;
    private static final int LIMIT_S = 600;

    /** Lies between the ports of the benchmark's two clusters. */
    private static final int PORT = 26_142;

    void run(long bytes, int seconds, Figures figures) {
        try (Topics topics = new Topics(bootstrap)) {
            topics.awaitBrokers();
            // The follower stops before the topic exists, so any ISR that shrinks in this work is a fault.
            servers.script("stop", Integer.toString(FOLLOWER));
            topics.create(new NewTopic(
                    TOPIC,
                    IntStream.range(0, PARTITIONS)
                            .boxed()
                            .collect(Collectors.toMap(n -> n, n -> List.of(1 + n % 2, 2 - n % 2, FOLLOWER)))));
        }
        double produced = new Throughput(bootstrap, servers)
                .run(TOPIC, RECORD_BYTES, 0, bytes)
                .megabytesPerSecond();
        double followed = speed(bytes, () -> servers.start(FOLLOWER));
        try (Topics topics = new Topics(bootstrap)) {
            topics.awaitInSync(TOPIC);
            topics.createReplicated(PROBE.topic(), 1);
        }
        Path log = data.resolve("logs/mirror.log");
        Path client = data.resolve("source.properties");
        try {
            Files.writeString(client, "bootstrap.servers=" + bootstrap);
            Process node = new ProcessBuilder(
                            tidemark("standalone", "--data", data + "/mirror", "--port", Integer.toString(PORT)))
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            String copy = "127.0.0.1:" + PORT;
            try (Topics topics = new Topics(copy)) {
                topics.create("ready", 1, 1, Map.of());
                double copied = speed(
                        bytes,
                        () -> Tool.output(
                                tidemark("mirror", "start", "bench", "--from", client.toString(), "-b", copy)));
                figures.add(Figure.MIRROR, copied);
                figures.add(Figure.MIRROR_RATIO, copied / followed);
                delay(copy, Math.min(copied, produced) / 2, seconds, figures);
            } finally {
                node.destroy();
                node.onExit().join();
            }
        } catch (IOException e) {
            throw new DrillException("cannot start the node of the mirror: " + e.getMessage(), e);
        }
    }

    private List<String> tidemark(String... words) {
        return Tool.tidemark(script.subList(0, 1), words);
    }

    /** Returns the MB/s at which the topic's files grow by one replica, from its first byte on. */
    private double speed(long bytes, Runnable begin) {
        long before = storedBytes(data.toFile());
        CompletableFuture<Void> begun = CompletableFuture.runAsync(begin, task -> new Thread(task).start());
        LongPredicate grown = by -> begun.isCompletedExceptionally() || storedBytes(data.toFile()) - before >= by;
        Waiting.until("the first record of the new replica", LIMIT_S, () -> grown.test(1));
        long start = System.nanoTime();
        Waiting.until("the end of the new replica", LIMIT_S, () -> grown.test(bytes));
        double seconds = (System.nanoTime() - start) / 1e9;
        Answers.within(LIMIT_S, begun);
        return bytes / 1e6 / seconds;
    }

    private static long storedBytes(File file) {
        File[] children = file.listFiles();
        if (children != null) {
            return Stream.of(children).mapToLong(MirrorWork::storedBytes).sum();
        }
        return file.getParentFile().getName().startsWith(TOPIC)
                        && file.getName().endsWith(".log")
                ? file.length()
                : 0;
    }

    /** Measures the time from a producer of the source to a consumer of the copy, beside a steady load. */
    private void delay(String copy, double megabytesPerSecond, int seconds, Figures figures) {
        int warmUp = seconds / 3;
        ExecutorService threads = Executors.newCachedThreadPool(Threads.daemon("mirror-load"));
        DoubleStream.Builder delays = DoubleStream.builder();
        try (var consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", copy), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(PROBE));
            consumer.seek(PROBE, 0);
            Future<double[]> probes = threads.submit(() -> new Latency(bootstrap).run(PROBE.topic(), warmUp, seconds));
            Future<Double> load = threads.submit(() -> load(megabytesPerSecond, probes));
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(warmUp + seconds + 60L);
            while (consumer.position(PROBE) < 1000L * (warmUp + seconds)) {
                if (System.nanoTime() - end > 0) {
                    throw new DrillException("the mirror is more than a minute behind");
                }
                consumer.poll(Duration.ofSeconds(1))
                        .forEach(record -> delays.add((double) (System.currentTimeMillis() - record.timestamp())));
            }
            figures.add(
                    Figure.MIRROR_DELAY,
                    Latency.percentile(Latency.sorted(delays.build().toArray(), 1000 * warmUp), 99));
            figures.add(Figure.MIRROR_SOURCE_DELAY, Latency.percentile(Answers.within(LIMIT_S, probes), 99));
            figures.add(Figure.MIRROR_LOAD, Answers.within(LIMIT_S, load));
        } finally {
            threads.shutdownNow();
        }
    }

    /** Returns the MB/s that it has reached. */
    private double load(double megabytesPerSecond, Future<?> until) {
        try (var producer = new KafkaProducer<>(
                Throughput.settings(bootstrap), new ByteArraySerializer(), new ByteArraySerializer())) {
            long start = System.nanoTime();
            long records =
                    Throughput.write(producer, List.of(new ProducerRecord<>(TOPIC, new byte[RECORD_BYTES])), sent -> {
                        if (sent % 100 == 0) {
                            LockSupport.parkNanos(start
                                    + (long) (1e3 * sent * RECORD_BYTES / megabytesPerSecond)
                                    - System.nanoTime());
                        }
                        return !until.isDone();
                    });
            return 1e3 * records * RECORD_BYTES / (System.nanoTime() - start);
        }
    }
}
