package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.log.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.PrimitiveRef;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.LogValidator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Batches from producers are accepted, and every accepted batch is one that Kafka's own validator appends unchanged.
 */
@Tag("core")
@net.jqwik.api.Tag("core")
class PlainRecordsTest {
    private static final long NOW = 1_700_000_000_000L;
    private static final long BASE = 77;
    private static final int EPOCH = 5;
    private static final int MAX_RECORD = Integer.MAX_VALUE;

    private static ByteBuffer batch(Random random, boolean keyed) {
        List<SimpleRecord> records = new ArrayList<>();
        int count = 1 + random.nextInt(5);
        for (int i = 0; i < count; i++) {
            byte[] key = keyed || random.nextBoolean() ? bytes(random) : null;
            byte[] value = random.nextInt(4) > 0 ? bytes(random) : null;
            Header[] headers = new Header[random.nextInt(3)];
            for (int h = 0; h < headers.length; h++) {
                headers[h] = new RecordHeader("h" + h, random.nextBoolean() ? bytes(random) : null);
            }
            records.add(new SimpleRecord(NOW + random.nextInt(1000), key, value, headers));
        }
        ByteBuffer made = MemoryRecords.withIdempotentRecords(
                        Compression.NONE, 9, (short) 1, random.nextInt(100), records.toArray(SimpleRecord[]::new))
                .buffer();
        return SentBatches.direct(made);
    }

    private static byte[] bytes(Random random) {
        return "x".repeat(random.nextInt(200)).getBytes(StandardCharsets.US_ASCII);
    }

    private static boolean sound(ByteBuffer batch, CompressionType codec, boolean keyed) {
        ByteBuffer records = SentBatches.body(batch);
        if (codec != CompressionType.NONE) {
            records = SentBatches.UNPACKER.get().unpack(records, codec);
        }
        return records != null
                && PlainRecords.areSound(records, BatchHeader.read(batch, 0), MAX_RECORD, keyed, 0, NOW + 10_000);
    }

    /** Returns null if Kafka's validator refuses the batch. */
    private static ByteBuffer appended(ByteBuffer batch, CompressionType codec, boolean keyed) {
        ByteBuffer copy = ByteBuffer.allocate(batch.remaining());
        copy.put(batch.duplicate()).flip();
        try {
            return new LogValidator(
                            MemoryRecords.readableRecords(copy),
                            new TopicPartition("t", 0),
                            Time.SYSTEM,
                            codec,
                            Compression.of(codec).build(),
                            keyed,
                            RecordBatch.MAGIC_VALUE_V2,
                            TimestampType.CREATE_TIME,
                            Long.MAX_VALUE,
                            Long.MAX_VALUE,
                            EPOCH,
                            AppendOrigin.CLIENT)
                    .validateMessagesAndAssignOffsets(
                            PrimitiveRef.ofLong(BASE), ValidationCounts.OF_PROCESS, BufferSupplier.NO_CACHING)
                    .validatedRecords()
                    .buffer();
        } catch (RuntimeException e) {
            return null;
        }
    }

    @Property(tries = 500, shrinking = ShrinkingMode.OFF)
    void batchesOfProducersAreAccepted(@ForAll long seed, @ForAll CompressionType codec) throws IOException {
        Random random = new Random(seed);
        boolean keyed = random.nextBoolean();
        assertThat(sound(SentBatches.packed(batch(random, keyed), codec), codec, keyed))
                .isTrue();
    }

    @Property(tries = 6000, shrinking = ShrinkingMode.OFF)
    void acceptedBatchIsAppendedUnchangedByKafkasValidator(@ForAll long seed, @ForAll CompressionType codec)
            throws IOException {
        Random random = new Random(seed);
        boolean keyed = random.nextBoolean();
        ByteBuffer batch = batch(random, random.nextBoolean());
        for (int i = random.nextInt(3); i > 0; i--) {
            // The position is after the length field, and mostly within the records, where a byte is likely to be a
            // length.
            int at = random.nextInt(4) == 0 ? 21 + random.nextInt(40) : 61 + random.nextInt(batch.limit() - 61);
            batch.put(at, (byte) (random.nextBoolean() ? random.nextInt(256) : batch.get(at) + 2 - random.nextInt(5)));
        }
        batch = SentBatches.packed(batch, codec);
        if (sound(batch, codec, keyed)) {
            ByteBuffer kafkas = appended(batch, codec, keyed);
            assertThat(kafkas).as("Kafka's validator takes it").isNotNull();
            BatchHeader.assign(batch, 0, BASE, EPOCH);
            assertThat(kafkas).isEqualTo(batch);
            assertThat(MemoryRecords.readableRecords(batch).records())
                    .as("a consumer reads it")
                    .hasSize(BatchHeader.read(batch, 0).count());
        }
    }

    @Test
    void timestampsAndKeysAreChecked() {
        ByteBuffer batch = MemoryRecords.withRecords(
                        Compression.NONE, new SimpleRecord(NOW, "v".getBytes(StandardCharsets.US_ASCII)))
                .buffer();
        BatchHeader header = BatchHeader.read(batch, 0);
        assertThat(PlainRecords.areSound(SentBatches.body(batch), header, MAX_RECORD, false, NOW, NOW))
                .isTrue();
        assertThat(PlainRecords.areSound(SentBatches.body(batch), header, MAX_RECORD, true, NOW, NOW))
                .isFalse();
        assertThat(PlainRecords.areSound(SentBatches.body(batch), header, MAX_RECORD, false, NOW + 1, NOW + 1))
                .isFalse();
        assertThat(PlainRecords.areSound(SentBatches.body(batch), header, MAX_RECORD, false, NOW - 1, NOW - 1))
                .isFalse();
    }
}
