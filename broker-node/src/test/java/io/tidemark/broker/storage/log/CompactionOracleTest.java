package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Gives the same random batches to Kafka's cleaner and to ours; consumers must see the same records (G8.1, G8.3). */
@Tag("cluster")
class CompactionOracleTest {
    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("compaction.seeds", 20));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void sameRecordsSurviveAndKafkaReadsOurFiles(int seed, @TempDir Path root) throws Exception {
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        LogSettings settings = LogSettings.DEFAULTS
                .withRetention(-1, -1)
                .withSegment(500 << random.nextInt(8), Long.MAX_VALUE)
                .withMaxMessageBytes(1_000 << random.nextInt(4))
                .withIndexSpacing(100, 300);
        int keys = 3 << random.nextInt(9);
        int[] sequences = new int[3];
        int epoch = 0;
        try (LogRig rig = LogRig.created(root, settings);
                KafkaCleanedLog kafka = new KafkaCleanedLog(root.resolve("kafka/topic-3"), 1 << 20)) {
            KeyedLog keyed = new KeyedLog(rig.log);
            for (int round = 0; round < 4; round++) {
                CompressionType usual = CompressionType.values()[random.nextInt(5)];
                for (int number = 0; number < 80; number++) {
                    epoch += random.nextInt(30) == 0 ? 1 : 0;
                    ByteBuffer batch = batch(random, rig.log.logEndOffset(), epoch, keys, sequences, usual);
                    kafka.append(batch);
                    keyed.append(batch);
                    if (random.nextInt(20) == 0) {
                        rig.log.roll();
                    }
                }
                kafka.compact();
                keyed.seal().compact(Long.MAX_VALUE, random.nextBoolean() ? 5_000 : 1 << 20);

                assertThat(KeyedLog.seen(keyed.batches())).isEqualTo(kafka.seen());
                assertThat(keyed.batches()).allMatch(batch -> batch.sizeInBytes() <= settings.maxMessageBytes());
            }
            try (KafkaCleanedLog reader = new KafkaCleanedLog(rig.directory, 1024)) {
                assertThat(reader.seen()).isEqualTo(kafka.seen());
            }
        }
    }

    private static ByteBuffer batch(
            Random random, long base, int epoch, int keys, int[] sequences, CompressionType usual) {
        SimpleRecord[] records = new SimpleRecord[1 + random.nextInt(8)];
        Arrays.setAll(
                records,
                i -> KeyedLog.record(
                        random.nextInt(100_000),
                        (random.nextInt(50) == 0 ? "=x" : random.nextInt(keys) + "=")
                                + (random.nextInt(15) == 0 ? "" : random.nextLong())));
        int producer = random.nextInt(2 * sequences.length);
        boolean idempotent = producer < sequences.length;
        int sequence = idempotent ? sequences[producer] : -1;
        if (idempotent) {
            sequences[producer] += records.length;
        }
        return MemoryRecords.withRecords(
                        RecordBatch.MAGIC_VALUE_V2,
                        base,
                        Compression.of(random.nextInt(10) == 0 ? CompressionType.NONE : usual)
                                .build(),
                        random.nextInt(15) == 0 ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME,
                        idempotent ? producer : -1,
                        (short) (idempotent ? 0 : -1),
                        sequence,
                        epoch,
                        false,
                        records)
                .buffer();
    }
}
