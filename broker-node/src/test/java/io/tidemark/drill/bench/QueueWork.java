package io.tidemark.drill.bench;

import io.tidemark.drill.QueueTopic;
import io.tidemark.drill.Servers;
import io.tidemark.drill.Waiting;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * The benchmarks of share groups without faults: throughput and CPU time, commit latency, many slow members, and
 * progress beside a record that one member holds (Q8.1 to Q8.4, Q8.6, Q8.7).
 */
record QueueWork(String bootstrap, Servers servers, int seconds, Figures figures) {
    private static final int MEMBERS = 32;
    private static final long WORK_NANOS = 5_000_000;
    private static final long LOCK_MS = 30_000;
    private static final long BESIDE_HOLD_MS = 25_000;

    /** Creates the topic with records of 100 bytes, and lets the group begin at the first. */
    static QueueTopic filled(String bootstrap, String name, int partitions, long records) {
        try (Topics topics = new Topics(bootstrap)) {
            topics.createReplicated(name, partitions);
            topics.configure(
                    new ConfigResource(ConfigResource.Type.GROUP, name), "share.auto.offset.reset", "earliest");
        }
        QueueTopic queue = new QueueTopic(bootstrap, name);
        queue.write(partitions, records);
        return queue;
    }

    /** Reads twice that many records: the first half is the warm-up. */
    void speed(long records) {
        QueueTopic queue = filled(bootstrap, "queue-speed", 1, 2 * records);
        double rate;
        try (KafkaShareConsumer<byte[], byte[]> member = queue.member(Map.of())) {
            long left = 2 * records - read(member::poll, records);
            double cpuBefore = servers.brokerCpuSeconds();
            rate = rate(member::poll, left);
            figures.add(Figure.QUEUE_RATE, rate);
            figures.add(Figure.QUEUE_CPU, (servers.brokerCpuSeconds() - cpuBefore) / left * 1e6);
        }
        try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", bootstrap, "group.id", "plain", "auto.offset.reset", "earliest"),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(queue.name()));
            figures.add(
                    Figure.QUEUE_RATE_RATIO, rate / rate(consumer::poll, 2 * records - read(consumer::poll, records)));
        }
    }

    private static double rate(Function<Duration, ConsumerRecords<byte[], byte[]>> poll, long records) {
        long began = System.nanoTime();
        return read(poll, records) / QueueTopic.msSince(began) * 1_000;
    }

    private static long read(Function<Duration, ConsumerRecords<byte[], byte[]>> poll, long atLeast) {
        long read = 0;
        while (read < atLeast) {
            read += QueueTopic.next(poll).count();
        }
        return read;
    }

    /** The first half of the commits is the warm-up. */
    void commits() {
        double[] ms = new double[100 * seconds];
        try (KafkaShareConsumer<byte[], byte[]> member =
                filled(bootstrap, "queue-commits", 1, 2L * ms.length).member(QueueTopic.ONE_AT_A_TIME)) {
            for (int i = 0; i < 2 * ms.length; i++) {
                QueueTopic.next(member::poll);
                long began = System.nanoTime();
                member.commitSync()
                        .values()
                        .forEach(error -> error.ifPresent(cause -> {
                            throw cause;
                        }));
                ms[i % ms.length] = QueueTopic.msSince(began);
            }
        }
        Arrays.sort(ms);
        figures.add(Figure.QUEUE_COMMIT_P50, Latency.percentile(ms, 50));
        figures.add(Figure.QUEUE_COMMIT_P99, Latency.percentile(ms, 99));
    }

    /** Measures after three heartbeat intervals, when all members have their partitions. */
    void crowd() {
        QueueTopic queue = filled(bootstrap, "queue-crowd", 2, 7_000L * (seconds + 20));
        LongAdder done = new LongAdder();
        AtomicBoolean over = new AtomicBoolean();
        List<CompletableFuture<Void>> members = IntStream.range(0, MEMBERS)
                .mapToObj(i ->
                        CompletableFuture.runAsync(() -> work(queue, done, over), task -> new Thread(task).start()))
                .toList();
        Waiting.seconds(15);
        long before = done.sum();
        long began = System.nanoTime();
        Waiting.seconds(seconds);
        double rate = (done.sum() - before) / QueueTopic.msSince(began) * 1_000;
        over.set(true);
        members.forEach(CompletableFuture::join);
        figures.add(Figure.QUEUE_CROWD, rate);
    }

    private static void work(QueueTopic queue, LongAdder done, AtomicBoolean over) {
        try (KafkaShareConsumer<byte[], byte[]> member = queue.member(Map.of())) {
            while (!over.get()) {
                int records = member.poll(QueueTopic.POLL).count();
                long due = System.nanoTime();
                for (int i = 0; i < records && !over.get(); i++) {
                    due += WORK_NANOS;
                    while (System.nanoTime() < due) {
                        LockSupport.parkNanos(due - System.nanoTime());
                    }
                    done.increment();
                }
            }
        }
    }

    /** One member takes the first record and stands still, and another reads until it has got that record. */
    void held() {
        QueueTopic queue = filled(bootstrap, "queue-held", 1, 1);
        try (KafkaShareConsumer<byte[], byte[]> holder = queue.member(QueueTopic.ONE_AT_A_TIME);
                KafkaShareConsumer<byte[], byte[]> reader = queue.member(Map.of())) {
            QueueTopic.next(holder::poll);
            long began = System.nanoTime();
            // The client may have sent one more fetch, which must end empty.
            Waiting.seconds(1);
            queue.write(1, 100_000);
            long read = 0;
            ConsumerRecords<byte[], byte[]> records = QueueTopic.next(reader::poll);
            while (records.iterator().next().offset() != 0) {
                read += QueueTopic.msSince(began) < BESIDE_HOLD_MS ? records.count() : 0;
                records = QueueTopic.next(reader::poll);
            }
            figures.add(Figure.QUEUE_LOCK_LATE, Math.max(0, QueueTopic.msSince(began) - LOCK_MS));
            figures.add(Figure.QUEUE_BESIDE_HOLD, read);
        }
    }
}
