package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.partition.ClientBatch;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.RecordCursor;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.config.CompressionLevels;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.RecordValidationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A batch takes little heap whatever it holds, and has the outcome that Kafka's validator gives it. */
@Tag("cluster")
@net.jqwik.api.Tag("cluster")
class StreamedBatchTest {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final TopicPartition NAME = new TopicPartition("t".repeat(249), 0);
    private static final long HOUR = 3_600_000;
    private static final long BASE = 77;
    private static final int EPOCH = 5;

    /** The error, and either the indexes of the invalid records or all that a consumer sees. */
    private record Outcome(Errors error, List<?> details) {}

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "no keys,             500000, 0,      0,       0, ZSTD, producer, compact, false, INVALID_RECORD",
        "future timestamps,   500000, 0,      0,       2, ZSTD, producer, delete,  false, INVALID_TIMESTAMP",
        "log append time,     500000, 0,      0,       0, ZSTD, producer, delete,  true,  NONE",
        "another codec,       200000, 0,      0,       0, GZIP, zstd,     delete,  false, NONE",
        "too large in lz4,    500000, 0,      0,       0, ZSTD, lz4,      delete,  false, MESSAGE_TOO_LARGE",
        "compressed headers,  1,      500000, 0,       0, ZSTD, lz4,      delete,  false, NONE",
        "plain headers,       1,      500000, 0,       0, NONE, producer, delete,  true,  NONE",
        "large values,        30,     0,      1000000, 0, ZSTD, lz4,      delete,  false, NONE"
    })
    void validationTakesLittleHeap(
            String what,
            int count,
            int headerCount,
            int valueBytes,
            int hoursAhead,
            CompressionType codec,
            String target,
            String policy,
            boolean appendTime,
            Errors expected) {
        Header[] headers = new Header[headerCount];
        Arrays.fill(headers, new RecordHeader("", new byte[0]));
        SimpleRecord[] records = new SimpleRecord[count];
        long timestamp = System.currentTimeMillis() + hoursAhead * HOUR;
        Arrays.fill(records, new SimpleRecord(timestamp, null, new byte[valueBytes], headers));
        ProducedBatch batch =
                produced(MemoryRecords.withRecords(Compression.of(codec).build(), records)
                        .buffer());
        TopicSettings settings = settings(target, appendTime, Integer.MAX_VALUE, policy);

        long before = THREADS.getCurrentThreadAllocatedBytes();
        Errors error = Errors.NONE;
        try {
            BatchHeader stored = BatchHeader.read(batch.validated(settings, BASE, EPOCH), 0);
            assertThat(stored.nextOffset()).isEqualTo(BASE + count);
            assertThat(stored.maxTimestamp()).isBetween(timestamp, System.currentTimeMillis());
        } catch (ClientBatch.RefusedException e) {
            error = refusal(e).error();
        }
        assertThat(THREADS.getCurrentThreadAllocatedBytes() - before).as(what).isLessThan(20 << 20);
        assertThat(error).isEqualTo(expected);
    }

    @Property(tries = 2000, shrinking = ShrinkingMode.OFF)
    void outcomeIsThatOfKafkasValidator(@ForAll long seed, @ForAll CompressionType codec) throws IOException {
        Random random = new Random(seed);
        ByteBuffer plain = randomBatch(random);
        switch (random.nextInt(12)) {
            case 0 -> plain.putLong(0, 3); // the base offset
            case 1 -> plain.put(22, (byte) (plain.get(22) | 8)); // LogAppendTime
            case 2 -> plain.putLong(35, -1); // the highest timestamp
            case 3 -> plain.put(BatchHeader.SIZE + 3, (byte) 2); // the first offset delta
            default -> {}
        }
        ByteBuffer sent = SentBatches.packed(plain, codec);
        CompressionType target = random.nextBoolean() ? codec : CompressionType.forId(random.nextInt(5));
        TopicSettings settings = settings(
                target == CompressionType.NONE ? "uncompressed" : target.name,
                random.nextBoolean(),
                random.nextInt(8) == 0 ? 30 : Integer.MAX_VALUE,
                random.nextBoolean() ? "compact" : "delete");
        assertThat(outcome(() -> streamed(sent, settings, target)))
                .isEqualTo(outcome(() -> produced(sent)
                        .validatedByKafka(
                                settings, codec, Compression.of(target).build(), BASE, EPOCH)));
    }

    @Property(tries = 2000, shrinking = ShrinkingMode.OFF)
    void damagedBatchIsRefusedOrReadable(
            @ForAll long seed, @ForAll CompressionType codec, @ForAll CompressionType target) throws IOException {
        Random random = new Random(seed);
        ByteBuffer plain = randomBatch(random);
        int at = random.nextInt(BatchHeader.SIZE, plain.limit());
        plain.put(at, (byte) (random.nextBoolean() ? random.nextInt() : plain.get(at) + random.nextInt(-2, 3)));
        ByteBuffer sent = SentBatches.packed(plain, codec);
        TopicSettings settings = settings("producer", true, Integer.MAX_VALUE, "delete");
        assertThat(outcome(() -> streamed(sent, settings, target)).error()).isIn(Errors.NONE, Errors.INVALID_RECORD);
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void wrongLengthOfARecordIsRefused(CompressionType codec) throws IOException {
        ByteBuffer plain = randomBatch(new Random(1));
        plain.put(BatchHeader.SIZE, (byte) (plain.get(BatchHeader.SIZE) - 2));
        ProducedBatch batch = produced(SentBatches.packed(plain, codec));
        TopicSettings settings = settings("producer", true, Integer.MAX_VALUE, "delete");
        assertThat(outcome(() -> batch.validated(settings, BASE, EPOCH)).error())
                .isEqualTo(Errors.INVALID_RECORD);
    }

    @Test
    void allReadersDropTheExcessBitsOfALength() throws IOException {
        ByteBuffer plain = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[4]))
                .buffer();
        // The length 6 with bit 32 set, and a record with an empty value.
        plain.put(BatchHeader.SIZE, HexFormat.of().parseHex("8c80808010" + "000000010000"));
        ByteBuffer sent = SentBatches.packed(plain, CompressionType.NONE);
        TopicSettings settings = settings("producer", false, Integer.MAX_VALUE, "delete");
        assertThat(outcome(() -> streamed(sent, settings, CompressionType.NONE)).error())
                .isEqualTo(Errors.NONE);
        RecordCursor cursor = new RecordCursor();
        cursor.open(BatchHeader.read(plain, 0), plain, 0);
        assertThat(List.of(cursor.next(), cursor.next())).containsExactly(true, false);
    }

    private static ByteBuffer randomBatch(Random random) {
        SimpleRecord[] records = new SimpleRecord[random.nextInt(1, 6)];
        long now = System.currentTimeMillis();
        for (int i = 0; i < records.length; i++) {
            Header[] headers = new Header[random.nextInt(3)];
            Arrays.setAll(headers, h -> new RecordHeader("h" + h, bytesOrNull(random)));
            long timestamp = switch (random.nextInt(20)) {
                case 0 -> now - 2 * HOUR;
                case 1 -> now + 2 * HOUR;
                case 2 -> RecordBatch.NO_TIMESTAMP;
                default -> now + random.nextInt(1000);
            };
            records[i] = new SimpleRecord(timestamp, bytesOrNull(random), bytesOrNull(random), headers);
        }
        MemoryRecords batch = random.nextBoolean()
                ? MemoryRecords.withRecords(Compression.NONE, records)
                : MemoryRecords.withTransactionalRecords(Compression.NONE, 9, (short) 1, 4, records);
        return batch.buffer();
    }

    private static byte[] bytesOrNull(Random random) {
        byte[] bytes = new byte[random.nextInt(10)];
        random.nextBytes(bytes);
        return random.nextInt(8) == 0 ? null : bytes;
    }

    private static TopicSettings settings(String compression, boolean appendTime, int recordBytes, String policy) {
        return new TopicSettings(
                LogSettings.DEFAULTS,
                compression,
                CompressionLevels.DEFAULTS,
                appendTime,
                HOUR,
                HOUR,
                recordBytes,
                policy);
    }

    private static ProducedBatch produced(ByteBuffer sent) {
        return ProducedBatch.of(
                Time.SYSTEM,
                NAME,
                MemoryRecords.readableRecords(SentBatches.direct(sent)),
                FakeCall.ofProduce(),
                (error, base, start, time, message, cause) -> {});
    }

    private static ByteBuffer streamed(ByteBuffer sent, TopicSettings settings, CompressionType target)
            throws IOException {
        MemoryRecords records = MemoryRecords.readableRecords(SentBatches.direct(sent));
        ByteBuffer stored = new StreamedBatch(
                        NAME, records, BatchHeader.read(sent, 0), settings, System.currentTimeMillis())
                .validated(Compression.of(target).build());
        BatchHeader.assign(stored, 0, BASE, EPOCH);
        return stored;
    }

    /** Throws if a consumer cannot read an accepted batch. */
    private static Outcome outcome(Callable<ByteBuffer> validation) {
        ByteBuffer stored;
        try {
            stored = validation.call();
        } catch (Exception e) {
            return refusal(e instanceof ClientBatch.RefusedException refused ? refused : ProducedBatch.refused(e));
        }
        RecordBatch batch = MemoryRecords.readableRecords(stored).firstBatch();
        batch.ensureValid();
        // Two validations have different append times.
        long zero = batch.timestampType() == TimestampType.LOG_APPEND_TIME ? batch.maxTimestamp() : 0;
        List<Object> seen = new ArrayList<>(List.of(
                BatchHeader.read(stored, 0).attributes(),
                batch.lastOffset(),
                batch.maxTimestamp() - zero,
                batch.producerId(),
                batch.producerEpoch()));
        for (Record record : batch) {
            seen.addAll(Arrays.asList(
                    record.offset(),
                    record.sequence(),
                    record.timestamp() - zero,
                    record.key(),
                    record.value(),
                    List.of(record.headers())));
        }
        return new Outcome(Errors.NONE, seen);
    }

    private static Outcome refusal(ClientBatch.RefusedException refused) {
        return refused.getCause() instanceof RecordValidationException invalid
                ? new Outcome(
                        Errors.forException(invalid.invalidException()),
                        invalid.recordErrors().stream()
                                .map(error -> error.batchIndex)
                                .toList())
                : new Outcome(Errors.forException(refused.getCause()), List.of());
    }
}
