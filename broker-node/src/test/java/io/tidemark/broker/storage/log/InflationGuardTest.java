package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Random;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The computed limit is never below the decompressed size, and no ordinary batch has to be decompressed to be accepted.
 */
@Tag("cluster")
class InflationGuardTest {
    private static final long LIMIT = 64 << 20;

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void limitIsNeverBelowTheDecompressedSize(CompressionType codec) throws IOException {
        Random random = new Random(11);
        for (int size : new int[] {0, 1, 100, 65_536, 131_073, 3_000_000}) {
            for (int variety : new int[] {1, 4, 256}) {
                byte[] bytes = new byte[size];
                for (int i = 0; i < size; i++) {
                    bytes[i] = (byte) random.nextInt(variety);
                }
                assertThat(InflationGuard.bound(packed(codec, bytes), codec, LIMIT))
                        .as("%s bytes of %s values", size, variety)
                        .isGreaterThanOrEqualTo(size);
            }
        }
    }

    /**
     * A megabyte of text is accepted because of its structure alone. It contains no record, so decompressing it would
     * fail.
     */
    @ParameterizedTest
    @EnumSource(
            value = CompressionType.class,
            names = {"SNAPPY", "ZSTD", "LZ4", "GZIP"})
    void ordinaryBatchIsNotDecompressed(CompressionType codec) throws IOException {
        byte[] text = new byte[50_000];
        Random random = new Random(3);
        for (int i = 0; i < text.length; i++) {
            text[i] = (byte) ('a' + random.nextInt(26));
        }
        ByteBuffer packed = packed(codec, text);
        assertThat(fits(packed, codec, false)).isTrue();
        assertThatThrownBy(() -> fits(packed, codec, true)).isInstanceOf(InvalidRecordException.class);
    }

    @ParameterizedTest
    @EnumSource(
            value = CompressionType.class,
            names = {"SNAPPY", "ZSTD", "LZ4", "GZIP"})
    void batchAboveTheLimitIsRefused(CompressionType codec) throws IOException {
        byte[] zeros = new byte[(int) LIMIT + 100];
        // A single record of almost the whole size, whose length is a zigzag number of four bytes.
        org.apache.kafka.common.utils.internals.ByteUtils.writeVarint((int) LIMIT + 50, ByteBuffer.wrap(zeros));
        assertThat(fits(packed(codec, zeros), codec, false)).isFalse();
    }

    @Test
    void snappyWithoutFramingIsReadable() {
        // A block of 1,000 bytes that consists of one literal.
        ByteBuffer packed = ByteBuffer.allocate(1005);
        packed.put(new byte[] {(byte) 0xE8, 0x07, (byte) 0xF4, (byte) 0xE7, 0x03});
        packed.put(new byte[] {(byte) 0xCC, 0x0F}); // a record of 998 bytes
        packed.position(0);
        assertThat(InflationGuard.bound(packed.duplicate(), CompressionType.SNAPPY, LIMIT))
                .isEqualTo(1000);
        assertThat(fits(packed, CompressionType.SNAPPY, true)).isTrue();
    }

    /** A frame of 8 bytes whose last 4 are the length -8. The loop must not run forever. */
    @Test
    @Timeout(20)
    void zstdFrameWithANegativeLengthIsNotFollowed() {
        byte[] back = {0x50, 0x2A, 0x4D, 0x18, -8, -1, -1, -1};
        assertThatThrownBy(() -> fits(ByteBuffer.wrap(back), CompressionType.ZSTD, false))
                .isInstanceOf(InvalidRecordException.class);
    }

    private static boolean fits(ByteBuffer packed, CompressionType codec, boolean everyRecord) {
        return InflationGuard.fits(packed, codec, 1, LIMIT, everyRecord, BufferSupplier.create());
    }

    private static ByteBuffer packed(CompressionType codec, byte[] bytes) throws IOException {
        ByteBufferOutputStream packed = new ByteBufferOutputStream(1024);
        try (OutputStream out = Compression.of(codec).build().wrapForOutput(packed, RecordBatch.MAGIC_VALUE_V2)) {
            out.write(bytes);
        }
        return packed.buffer().flip();
    }
}
