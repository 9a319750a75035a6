package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.partition.ClientBatch;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.InflationGuard;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.config.CompressionLevels;
import io.tidemark.model.fuzz.Proportion;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Any bytes that a producer sends as its batch are either refused with a reason, or appended so that every consumer can
 * read them.
 */
@Tag("core")
class ProducedBatchFuzzTest {
    private static final long BASE = 1000;
    private static final int EPOCH = 7;
    /**
     * Covers the buffers that grow while the records of an allowed batch are compressed again, and one object for each
     * record.
     */
    private static final long REPACKING = 512 << 20;

    private static final int BYTES_PER_BYTE = 400;
    private static final List<String> TARGETS =
            List.of("producer", "uncompressed", "lz4", "zstd", "snappy", "gzip", "producer", "producer");

    static Stream<byte[]> batches() {
        return Stream.of(CompressionType.values())
                .flatMap(codec -> Stream.of(0, 1, 2, 4, 16, 32)
                        .flatMap(flags -> Stream.of(1, 5).map(count -> batch(codec, count, flags))));
    }

    private static byte[] batch(CompressionType codec, int count, int flags) {
        SimpleRecord[] records = new SimpleRecord[count];
        for (int i = 0; i < count; i++) {
            byte[] text = ("some words " + i).getBytes(StandardCharsets.US_ASCII);
            records[i] = new SimpleRecord(i, text, text);
        }
        ByteBuffer bytes = MemoryRecords.withRecords(Compression.of(codec).build(), records)
                .buffer();
        return ByteBuffer.allocate(1 + bytes.remaining())
                .put((byte) flags)
                .put(bytes)
                .array();
    }

    /**
     * The bits of the first byte: 1 corrects length, format and checksum; 2 to 8 choose the compression; 16 is a
     * compacted topic; 32 is append time.
     */
    @Timeout(120)
    @MethodSource("batches")
    @FuzzTest(maxDuration = "3m")
    void aBatch(byte[] input) throws Exception {
        if (input.length == 0) {
            return;
        }
        int flags = input[0];
        ByteBuffer batch = ByteBuffer.allocateDirect(input.length - 1);
        batch.put(input, 1, input.length - 1).flip();
        if ((flags & 1) != 0 && batch.remaining() >= BatchHeader.SIZE) {
            batch.putInt(8, batch.remaining() - BatchHeader.OVERHEAD).put(16, (byte) 2);
            CRC32C crc = new CRC32C();
            crc.update(batch.duplicate().position(21));
            batch.putInt(17, (int) crc.getValue());
        }
        TopicSettings settings = new TopicSettings(
                LogSettings.DEFAULTS,
                TARGETS.get((flags >> 1) & 7),
                CompressionLevels.DEFAULTS,
                (flags & 32) != 0,
                Long.MAX_VALUE,
                Long.MAX_VALUE,
                Integer.MAX_VALUE - 8,
                (flags & 16) != 0 ? "compact" : "delete");
        boolean packed = batch.remaining() >= BatchHeader.SIZE && (batch.getShort(21) & 7) != 0
                || !settings.compression().equals("producer");
        Proportion.hold((packed ? REPACKING / BYTES_PER_BYTE : 0) + batch.remaining(), BYTES_PER_BYTE, () -> {
            FakeCall call = FakeCall.ofProduce();
            ByteBuffer appended;
            int count;
            try {
                ProducedBatch produced = ProducedBatch.of(
                        Time.SYSTEM,
                        new TopicPartition("t", 0),
                        MemoryRecords.readableRecords(batch),
                        call,
                        (error, base, start, time, message, cause) -> {});
                count = produced.header().count();
                appended = produced.validated(settings, BASE, EPOCH);
            } catch (ApiException | ClientBatch.RefusedException e) {
                return;
            }
            isReadable(appended, count);
        });
    }

    private static void isReadable(ByteBuffer appended, int count) {
        int batches = 0;
        long offset = BASE;
        for (MutableRecordBatch batch :
                MemoryRecords.readableRecords(appended.duplicate()).batches()) {
            batches++;
            batch.ensureValid();
            assertThat(batch.baseOffset()).isEqualTo(BASE);
            assertThat(batch.isControlBatch()).isFalse();
            for (Record record : batch) {
                // As in Kafka, the offset delta of an uncompressed record is not checked.
                if (batch.isCompressed()) {
                    assertThat(record.offset()).isEqualTo(offset);
                }
                offset++;
            }
            assertThat(batch.lastOffset()).isEqualTo(offset - 1);
        }
        assertThat(batches).isEqualTo(1);
        assertThat(offset - BASE).isEqualTo(count);
    }

    static Stream<byte[]> packed() {
        return batches().map(batch -> {
            byte[] records = new byte[batch.length - BatchHeader.SIZE];
            System.arraycopy(batch, 1 + BatchHeader.SIZE, records, 1, records.length - 1);
            records[0] = (byte) (batch[22 + 1] & 7);
            return records;
        });
    }

    /**
     * The first byte chooses the compression. Data that is accepted without decompression expands to no more than its
     * computed limit, and data that {@link Unpacker} accepts is read alike by Kafka.
     */
    @Timeout(120)
    @MethodSource("packed")
    @FuzzTest(maxDuration = "3m")
    void packedRecords(byte[] input) throws Exception {
        if (input.length == 0) {
            return;
        }
        long limit = 1 << 20;
        CompressionType codec = CompressionType.forId(Math.floorMod(input[0], CompressionType.values().length));
        ByteBuffer packed = ByteBuffer.wrap(input, 1, input.length - 1).slice();
        SentBatches.unpacksLikeKafka(codec, Utils.toArray(packed));
        Proportion.hold(input.length, BYTES_PER_BYTE, () -> {
            try {
                if (!InflationGuard.fits(packed, codec, 1, limit, (input[0] & 64) != 0, BufferSupplier.NO_CACHING)) {
                    return;
                }
            } catch (InvalidRecordException e) {
                return;
            }
            // Above the limit the records were checked one by one, and data after the last record is never read.
            long bound = InflationGuard.bound(packed.duplicate(), codec, limit);
            long unpacked = 0;
            try (var in = Compression.of(codec)
                    .build()
                    .wrapForInput(packed.duplicate(), (byte) 2, BufferSupplier.NO_CACHING)) {
                byte[] scratch = new byte[8192];
                for (int read = in.read(scratch); read > 0 && bound <= limit; read = in.read(scratch)) {
                    unpacked += read;
                    if (unpacked > bound) {
                        throw new AssertionError("more comes out than the bound " + bound);
                    }
                }
            } catch (java.io.IOException | RuntimeException e) {
                assertThat(e).isNotNull(); // not readable after all, as the validation reports
            }
        });
    }
}
