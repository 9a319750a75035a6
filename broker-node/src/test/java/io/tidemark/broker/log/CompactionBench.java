package io.tidemark.broker.log;

import io.tidemark.broker.disk.RealDisk;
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

/** Compacts the same log with Kafka's cleaner and with ours, in turns, and prints MB per CPU second and the sizes (G7). */
public final class CompactionBench {
    private static final int RECORDS = 1_000_000;
    private static final int KEYS = 20_000;
    private static final int ROUNDS = 4;

    private CompactionBench() {}

    public static void main(String[] arguments) throws Exception {
        ProcessStart.begin();
        for (int perBatch : new int[] {100, 1}) {
            for (int round = 0; round < ROUNDS; round++) {
                Path root = Files.createTempDirectory("compaction");
                try {
                    System.out.println(perBatch + " records a batch, " + (round == 0 ? "warm-up" : "round " + round)
                            + ": " + measure(root, perBatch));
                } finally {
                    new RealDisk().delete(root);
                }
            }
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
