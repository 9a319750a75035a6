package io.tidemark.drill.bench;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Measures what transactions cost a producer and a consumer at full speed, with records of 1000 B in 6 partitions. */
record LargeTransactions(String bootstrap) {
    private static final int PARTITIONS = 6;
    private static final int RECORD_SIZE = 1000;
    private static final Duration COMMIT_EVERY = Duration.ofMillis(100);
    private static final int WRITE_TURNS = 4;
    private static final int READ_TURNS = 6;
    private static final int WRITERS = 10;
    private static final int RECORDS_PER_TRANSACTION = 1000;
    private static final int ABORT_EVERY = 10;

    /** Writes {@code turnBytes} in each turn, without transactions and with a commit every 100 ms. */
    void write(long warmUpBytes, long turnBytes, Figures figures) {
        String topic = create("bench-tx-load");
        try (KafkaProducer<byte[], byte[]> plain = new KafkaProducer<>(
                        Throughput.settings(bootstrap), new ByteArraySerializer(), new ByteArraySerializer());
                Committer committer = new Committer(Throughput.settings(bootstrap))) {
            Throughput.write(plain, topic, RECORD_SIZE, warmUpBytes);
            writeCommitting(committer, topic, warmUpBytes);
            Turns turns = Turns.of(
                    WRITE_TURNS,
                    () -> Throughput.write(plain, topic, RECORD_SIZE, turnBytes),
                    () -> writeCommitting(committer, topic, turnBytes));
            figures.add(Figure.TX_LOAD, turnBytes / 1e6 / turns.secondSeconds());
            figures.add(Figure.TX_LOAD_RATIO, turns.speedOfSecond());
        }
    }

    private static void writeCommitting(Committer committer, String topic, long bytes) {
        for (long left = bytes / RECORD_SIZE; left > 0; ) {
            left -= committer.writeLarge(topic, left, COMMIT_EVERY);
            committer.commit();
        }
    }

    /** Reads two topics of about {@code bytes} each, one of them with aborted transactions. */
    void read(long bytes, Figures figures) {
        int rounds = (int) Math.max(1, bytes / RECORD_SIZE / RECORDS_PER_TRANSACTION / WRITERS / ABORT_EVERY);
        read("bench-tx-read", rounds * ABORT_EVERY, false, figures, Figure.TX_READ, Figure.TX_READ_RATIO);
        read("bench-tx-aborted", rounds * ABORT_EVERY, true, figures, Figure.TX_ABORTED, Figure.TX_ABORTED_RATIO);
    }

    /** Both consumers pass the whole log, so the speed counts the aborted records too. */
    private void read(String topic, int perWriter, boolean aborts, Figures figures, Figure speed, Figure ratio) {
        long all = (long) WRITERS * perWriter * RECORDS_PER_TRANSACTION;
        long committed = fill(create(topic), perWriter, aborts);
        Runnable readAll = () -> consume(topic, IsolationLevel.READ_UNCOMMITTED, all);
        Runnable readCommitted = () -> consume(topic, IsolationLevel.READ_COMMITTED, committed);
        readAll.run();
        readCommitted.run();
        Turns turns = Turns.of(READ_TURNS, readAll, readCommitted);
        figures.add(speed, all * RECORD_SIZE / 1e6 / turns.secondSeconds());
        figures.add(ratio, turns.speedOfSecond());
    }

    /** Uses a new consumer each time: the last fetch of an old one would still wait at the end of the log. */
    private void consume(String topic, IsolationLevel level, long records) {
        List<TopicPartition> partitions = Consuming.partitions(topic, PARTITIONS);
        KafkaConsumer<byte[], byte[]> consumer = Consuming.open(bootstrap, level);
        try {
            consumer.assign(partitions);
            Consuming.read(consumer, partitions, records);
        } finally {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    /** Writes with several producers, so that transactions interleave. Returns the number of committed records. */
    private long fill(String topic, int perWriter, boolean aborts) {
        AtomicLong committed = new AtomicLong();
        List<CompletableFuture<Void>> writers = IntStream.range(0, WRITERS)
                .mapToObj(writer -> Crowd.onThread(() -> {
                    try (Committer committer = new Committer(Throughput.settings(bootstrap))) {
                        for (int i = 0; i < perWriter; i++) {
                            long records = committer.writeLarge(topic, RECORDS_PER_TRANSACTION, Duration.ofHours(1));
                            if (aborts && (i + writer) % ABORT_EVERY == 0) {
                                committer.abort();
                            } else {
                                committer.commit();
                                committed.addAndGet(records);
                            }
                        }
                    }
                }))
                .toList();
        writers.forEach(CompletableFuture::join);
        return committed.get();
    }

    private String create(String topic) {
        try (Topics topics = new Topics(bootstrap)) {
            topics.createReplicated(topic, PARTITIONS);
        }
        return topic;
    }

    /** The mean durations of two works that ran in the order A B B A, so that a drift of the machine favours none. */
    private record Turns(double firstSeconds, double secondSeconds) {
        static Turns of(int turns, Runnable first, Runnable second) {
            double firstSeconds = 0;
            double secondSeconds = 0;
            for (int turn = 0; turn < turns; turn += 2) {
                firstSeconds += seconds(first);
                secondSeconds += seconds(second) + seconds(second);
                firstSeconds += seconds(first);
            }
            return new Turns(firstSeconds / turns, secondSeconds / turns);
        }

        private static double seconds(Runnable work) {
            long start = System.nanoTime();
            work.run();
            return (System.nanoTime() - start) / 1e9;
        }

        double speedOfSecond() {
            return firstSeconds / secondSeconds;
        }
    }
}
