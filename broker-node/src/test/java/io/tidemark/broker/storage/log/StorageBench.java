package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.node.ProcessStart;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Random;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/** Does the same work on a log of Kafka's and on one of ours, in turns, and prints the CPU time of each (G7). */
public final class StorageBench {
    private static final int RECORDS = 1_000_000;
    private static final int KEYS = 20_000;
    private static final int ROUNDS = 4;

    private StorageBench() {}

    public static void main(String[] arguments) throws Exception {
        ProcessStart.begin();
        rounds("compaction, 100 records a batch", ROUNDS, root -> measure(root, 100));
        rounds("compaction, 1 record a batch", ROUNDS, root -> measure(root, 1));
        rounds("4,000 segments", 2, root -> segments(root, 4_000));
        rounds("10,000 segments", 1, root -> segments(root, 10_000));
        rounds("scrub", 2, StorageBench::scrub);
    }

    private interface Measurement {
        String in(Path root) throws Exception;
    }

    private static void rounds(String title, int count, Measurement measurement) throws Exception {
        for (int round = 1; round <= count; round++) {
            Path root = Files.createTempDirectory("storage");
            try {
                System.out.println(title + ", round " + round + ": " + measurement.in(root));
            } finally {
                new RealDisk().delete(root);
            }
        }
    }

    /** Measures the last hundred rolls, and the start after an orderly stop. */
    private static String segments(Path root, int count) throws Exception {
        Path theirs = root.resolve("kafka/topic-3");
        double theirRolls;
        // One after the other, because each segment is an open file.
        try (KafkaCleanedLog kafka = new KafkaCleanedLog(theirs, 1024)) {
            theirRolls = lastHundred(count, batch -> {
                kafka.append(batch);
                kafka.log.roll();
            });
            kafka.log.flush(true);
        }
        try (LogRig rig = LogRig.created(root, LogSettings.DEFAULTS)) {
            double ourRolls = lastHundred(count, batch -> {
                rig.append(0, batch);
                rig.log.roll();
            });
            rig.log.close();
            double start = cpuSeconds();
            rig.open(LogRig.clean());
            double ours = cpuSeconds() - start;
            try (KafkaCleanedLog kafka = new KafkaCleanedLog(theirs, 1024)) {
                double opening = cpuSeconds() - start - ours;
                return String.format(
                        Locale.ROOT,
                        "a roll %.2f CPU ms, Kafka %.2f; opening %.3f CPU s, Kafka %.3f for %d segments, ratio %.2f",
                        10 * ourRolls,
                        10 * theirRolls,
                        ours,
                        opening,
                        kafka.log.numberOfSegments(),
                        ours / opening);
            }
        }
    }

    private interface Roll {
        void after(ByteBuffer batch) throws Exception;
    }

    private static double lastHundred(int count, Roll roll) throws Exception {
        double start = 0;
        for (int offset = 0; offset < count; offset++) {
            start = offset == count - 100 ? cpuSeconds() : start;
            roll.after(Batches.batch(offset, 0, 1, offset));
        }
        return cpuSeconds() - start;
    }

    private static String scrub(Path root) throws Exception {
        try (LogRig rig = LogRig.created(root, LogSettings.DEFAULTS)) {
            while (rig.log.sizeInBytes() < 200e6) {
                rig.append(0, 100);
            }
            SealedLog sealed = new KeyedLog(rig.log).seal().log().sealed(Long.MAX_VALUE);
            double start = cpuSeconds();
            int batches = 0;
            try (BatchReader reader = sealed.readPastCache(sealed.segments().get(0))) {
                while (reader.next() != null) {
                    batches++;
                }
            }
            return String.format(
                    Locale.ROOT,
                    "%.2f %% of a core at 10 MB/s, %,d batches",
                    100 * (cpuSeconds() - start) * 10e6 / sealed.logBytes(),
                    batches);
        }
    }

    private static String measure(Path root, int perBatch) throws Exception {
        try (LogRig rig = LogRig.created(root, LogSettings.DEFAULTS);
                KafkaCleanedLog kafka = new KafkaCleanedLog(root.resolve("kafka/topic-3"), 128 << 20)) {
            KeyedLog keyed = new KeyedLog(rig.log);
            Random random = new Random(1);
            SimpleRecord[] records = new SimpleRecord[perBatch];
            for (int base = 0; base < RECORDS; base += perBatch) {
                long timestamp = base;
                Arrays.setAll(
                        records,
                        i -> new SimpleRecord(
                                timestamp, Utils.utf8("some-group/some-topic/" + random.nextInt(KEYS)), new byte[40]));
                ByteBuffer batch = MemoryRecords.withRecords(base, Compression.NONE, 0, records)
                        .buffer();
                kafka.append(batch);
                keyed.append(batch);
            }
            keyed.seal();
            kafka.log.flush(true);
            double megabytes = rig.log.sizeInBytes() / 1e6;
            double start = cpuSeconds();
            keyed.compact();
            double ours = cpuSeconds() - start;
            kafka.compact();
            double theirs = cpuSeconds() - start - ours;
            return String.format(
                    Locale.ROOT,
                    "%.0f MB per CPU s, Kafka %.0f, ratio %.1f; %,d bytes left, Kafka %,d",
                    megabytes / ours,
                    megabytes / theirs,
                    theirs / ours,
                    rig.log.sizeInBytes(),
                    kafka.log.size());
        }
    }

    private static double cpuSeconds() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() / 1e9;
    }
}
