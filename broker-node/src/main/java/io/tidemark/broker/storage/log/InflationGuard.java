package io.tidemark.broker.storage.log;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Limits the size of the decompressed records of a batch before Kafka's validator decompresses them. A few kilobytes
 * can expand to gigabytes, and a length within them can make a reader allocate as much. For ordinary batches the
 * structure of the compressed bytes already proves a sufficient limit. Only other batches are decompressed here, up to
 * the limit.
 */
public final class InflationGuard {
    /** The largest number of bytes to which one byte of deflate or lz4 can expand. */
    private static final int GZIP_RATIO = 1032;

    private static final int LZ4_RATIO = 255;
    private static final long UNKNOWN = Long.MAX_VALUE;

    private static final int SNAPPY_HEADER_BYTES = 16;
    public static final long SNAPPY_MAGIC = 0x82534E4150505900L;

    public static final int ZSTD_MAGIC = 0xFD2FB528;
    private static final int ZSTD_SKIPPABLE = 0x184D2A50;
    private static final int ZSTD_MAX_BLOCK = 128 << 10;

    private static final int SCRATCH_BYTES = 16 << 10;

    /** About the size of the objects that Kafka's reader keeps for each record of an old format. */
    private static final int OLD_RECORD_OVERHEAD = 160;

    private InflationGuard() {}

    /**
     * Returns false if the records decompress to more than {@code limit} bytes. Throws InvalidRecordException if the
     * part that is checked cannot be read as {@code count} records.
     *
     * @param compressed the bytes after the header of the batch; their position and limit stay unchanged
     * @param everyRecord checks the length of every record, for a reader that allocates memory according to it
     */
    public static boolean fits(
            ByteBuffer compressed,
            CompressionType type,
            int count,
            long limit,
            boolean everyRecord,
            BufferSupplier buffers) {
        long bound = bound(compressed.duplicate(), type, limit);
        if (bound <= limit && !everyRecord) {
            return true;
        }
        // Snappy's reader allocates the length that a chunk announces. {@code bound} is the sum of these lengths.
        if (type == CompressionType.SNAPPY && bound > limit) {
            return false;
        }
        try (InputStream in = Compression.of(type)
                .build()
                .wrapForInput(compressed.duplicate(), RecordBatch.MAGIC_VALUE_V2, buffers)) {
            return areWithin(limit, in, count);
        } catch (IOException | RuntimeException e) {
            throw new InvalidRecordException("the compressed records cannot be read: " + e.getMessage(), e);
        }
    }

    /** Like {@link #fits}, for the value of a batch in format 0 or 1, whose reader holds all records at once. */
    public static boolean fitsInOldFormat(ByteBuffer compressed, CompressionType type, byte magic, long limit) {
        if (type == CompressionType.SNAPPY && snappy(compressed.duplicate(), limit) > limit) {
            return false;
        }
        byte[] scratch = new byte[SCRATCH_BYTES];
        try (InputStream in =
                Compression.of(type).build().wrapForInput(compressed.duplicate(), magic, BufferSupplier.NO_CACHING)) {
            long total = 0;
            while (in.readNBytes(scratch, 0, BatchHeader.OVERHEAD) == BatchHeader.OVERHEAD) {
                int length = ByteBuffer.wrap(scratch).getInt(Long.BYTES);
                total += OLD_RECORD_OVERHEAD + Integer.toUnsignedLong(length);
                if (total > limit) {
                    return false;
                }
                skip(in, length, scratch);
            }
            return true;
        } catch (IOException e) {
            throw new InvalidRecordException("the compressed records cannot be read: " + e.getMessage(), e);
        }
    }

    /**
     * Returns the most bytes that the data can decompress to, or {@link #UNKNOWN} if its structure does not reveal it.
     */
    public static long bound(ByteBuffer compressed, CompressionType type, long limit) {
        return switch (type) {
            case NONE -> compressed.remaining();
            case GZIP -> (long) GZIP_RATIO * compressed.remaining();
            case LZ4 -> (long) LZ4_RATIO * compressed.remaining();
            case SNAPPY -> snappy(compressed, limit);
            case ZSTD -> zstd(compressed.order(ByteOrder.LITTLE_ENDIAN));
        };
    }

    /**
     * Reads either one block, or a header followed by chunks, each with its length and a block. A block starts with its
     * decompressed length.
     */
    private static long snappy(ByteBuffer in, long limit) {
        if (in.remaining() < SNAPPY_HEADER_BYTES || in.getLong(in.position()) != SNAPPY_MAGIC) {
            return snappyLength(in);
        }
        in.position(in.position() + SNAPPY_HEADER_BYTES);
        long sum = 0;
        while (in.hasRemaining()) {
            if (in.remaining() < Integer.BYTES) {
                throw new InvalidRecordException("a snappy chunk is cut short");
            }
            int size = in.getInt();
            if (size == (int) (SNAPPY_MAGIC >>> 32) && in.remaining() >= SNAPPY_HEADER_BYTES - Integer.BYTES) {
                in.position(in.position() + SNAPPY_HEADER_BYTES - Integer.BYTES); // joined streams repeat the header
                continue;
            }
            if (size < 0 || size > in.remaining()) {
                throw new InvalidRecordException("a snappy chunk announces " + size + " bytes");
            }
            int end = in.limit();
            sum += snappyLength(in.limit(in.position() + size));
            if (sum > limit) {
                return sum;
            }
            in.position(in.limit()).limit(end);
        }
        return sum;
    }

    private static long snappyLength(ByteBuffer chunk) {
        try {
            return ByteUtils.readUnsignedVarint(chunk) & 0xFFFFFFFFL;
        } catch (RuntimeException e) {
            throw new InvalidRecordException("a snappy chunk has no length", e);
        }
    }

    /** Reads frames of blocks. The header of a block contains its kind and size (RFC 8878). */
    private static long zstd(ByteBuffer in) {
        long sum = 0;
        try {
            while (in.hasRemaining()) {
                int magic = in.getInt();
                if ((magic & ~0xF) == ZSTD_SKIPPABLE) {
                    skip(in, in.getInt());
                } else if (magic == ZSTD_MAGIC) {
                    sum += zstdFrame(in);
                } else {
                    return UNKNOWN;
                }
            }
        } catch (IndexOutOfBoundsException | java.nio.BufferUnderflowException | IllegalArgumentException e) {
            return UNKNOWN;
        }
        return sum;
    }

    private static long zstdFrame(ByteBuffer in) {
        int descriptor = in.get();
        boolean singleSegment = (descriptor & 0x20) != 0;
        int contentSizeFlag = (descriptor >> 6) & 3;
        int contentSize = contentSizeFlag == 0 ? (singleSegment ? 1 : 0) : 1 << contentSizeFlag;
        int dictionary = (1 << (descriptor & 3)) >> 1; // 0, 1, 2 or 4 bytes
        skip(in, (singleSegment ? 0 : 1) + dictionary + contentSize);
        long sum = 0;
        boolean last = false;
        while (!last) {
            int head = (in.get() & 0xFF) | (in.getShort() & 0xFFFF) << 8;
            last = (head & 1) != 0;
            int size = head >>> 3;
            boolean repeated = ((head >> 1) & 3) == 1;
            boolean packed = ((head >> 1) & 3) == 2;
            sum += packed ? ZSTD_MAX_BLOCK : size;
            skip(in, repeated ? 1 : size);
        }
        skip(in, (descriptor & 4) != 0 ? Integer.BYTES : 0);
        return sum;
    }

    private static void skip(ByteBuffer in, int bytes) {
        if (bytes < 0 || bytes > in.remaining()) {
            // A negative length would move the position back, and the loop would never end.
            throw new IllegalArgumentException("a length of " + bytes);
        }
        in.position(in.position() + bytes);
    }

    private static boolean areWithin(long limit, InputStream in, int count) throws IOException {
        byte[] scratch = new byte[SCRATCH_BYTES];
        long total = 0;
        for (int i = 0; i < count; i++) {
            int length = varint(in);
            if (length < 0) {
                throw new InvalidRecordException("a record announces " + length + " bytes");
            }
            total += 1L + length;
            if (total > limit) {
                return false;
            }
            skip(in, length, scratch);
        }
        return true;
    }

    private static int varint(InputStream in) throws IOException {
        int value = 0;
        for (int shift = 0; shift < Integer.SIZE; shift += 7) {
            int next = in.read();
            if (next < 0) {
                throw new EOFException("fewer records than announced");
            }
            value |= (next & 0x7F) << shift;
            if ((next & 0x80) == 0) {
                return (value >>> 1) ^ -(value & 1);
            }
        }
        throw new InvalidRecordException("the length of a record is not readable");
    }

    private static void skip(InputStream in, int bytes, byte[] scratch) throws IOException {
        int left = bytes;
        while (left > 0) {
            int read = in.read(scratch, 0, Math.min(left, scratch.length));
            if (read <= 0) {
                throw new EOFException("a record is cut short");
            }
            left -= read;
        }
    }
}
