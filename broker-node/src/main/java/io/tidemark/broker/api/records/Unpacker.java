package io.tidemark.broker.api.records;

import com.github.luben.zstd.ZstdDecompressCtx;
import com.google.common.primitives.Longs;
import io.tidemark.broker.storage.log.InflationGuard;
import io.tidemark.node.MemoryBudget;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.Predicate;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4SafeDecompressor;
import net.jpountz.xxhash.XXHash32;
import net.jpountz.xxhash.XXHashFactory;
import org.apache.kafka.common.record.internal.CompressionType;
import org.xerial.snappy.Snappy;

/**
 * Decompresses the records of a batch, so that {@link PlainRecords} can check them. Kafka's readers create streams and
 * a native context for every batch; an unpacker keeps one buffer and one context for each codec. All
 * threads share as many unpackers as the {@link MemoryBudget} allows.
 *
 * <p>It accepts only what ordinary producers write and Kafka's consumer reads as the same bytes: one complete frame
 * with common options, and nothing after it. All other data is left to Kafka's validator, which knows whether it is
 * invalid.
 */
final class Unpacker {
    /** The size of the buffer. The largest batch of librdkafka's default producer fits. */
    static final int MAX_BYTES = 1 << 20;

    /** Limits the unpackers of a large budget, because a thread may look at each to find a free one. */
    private static final int MOST = 256;

    /** The magic number, the method deflate, and no optional field (RFC 1952). */
    private static final int GZIP_START = 0x00088B1F;

    private static final int GZIP_HEADER_BYTES = 10;

    /** The version of the stream, and the oldest version that can read it. */
    private static final long SNAPPY_VERSIONS = 1L << 32 | 1;

    private static final int LZ4_MAGIC = 0x184D2204;
    /** The flags that Kafka requires: version 1 and independent blocks. */
    private static final int LZ4_REQUIRED = 0x60;

    private static final int LZ4_HAS_SIZE = 0x08;
    private static final int LZ4_HAS_CHECKSUM = 0x04;

    private static final int ZSTD_SINGLE_SEGMENT = 0x20;
    /** Limits the memory that the context keeps. Levels up to 19 use no larger window. */
    private static final int ZSTD_MAX_WINDOW = 8 << 20;
    /** The bytes that Kafka's consumer asks for in its first read. */
    private static final int ZSTD_FIRST_READ = 16 << 10;

    private static final Lender<Unpacker> ALL = new Lender<>(
            (int) Longs.constrainToRange(MemoryBudget.ofProcess().decompression() / MAX_BYTES, 1, MOST), Unpacker::new);

    /** Loads the library only when a batch needs it. */
    private static final class Lz4 {
        static final LZ4SafeDecompressor BLOCKS = LZ4Factory.fastestInstance().safeDecompressor();
        static final XXHash32 HASH = XXHashFactory.fastestInstance().hash32();
    }

    private final ByteBuffer out = ByteBuffer.allocateDirect(MAX_BYTES);
    private final CRC32 gzipChecksum = new CRC32();

    // Each context is null until the first batch of its codec.
    private Inflater gzipContext;
    private ZstdDecompressCtx zstdContext;

    /**
     * Returns true if the data can be unpacked and then passes the check. Returns false also if no unpacker is free.
     *
     * @param packed as for {@link #unpack}
     */
    static boolean passes(ByteBuffer packed, CompressionType type, Predicate<ByteBuffer> check) {
        Unpacker unpacker = ALL.borrow();
        if (unpacker == null) {
            return false;
        }
        try {
            ByteBuffer unpacked = unpacker.unpack(packed, type);
            return unpacked != null && check.test(unpacked);
        } finally {
            ALL.giveBack(unpacker);
        }
    }

    /**
     * Returns the decompressed bytes, which are valid until the next call, or null if the data is left to Kafka's
     * validator.
     *
     * @param packed the bytes after the header of the batch; the call changes their position, limit and byte order
     */
    ByteBuffer unpack(ByteBuffer packed, CompressionType type) {
        if (!packed.isDirect() || packed.remaining() > MAX_BYTES) {
            return null;
        }
        out.clear();
        try {
            boolean complete = switch (type) {
                case NONE -> false;
                case GZIP -> gzip(packed.order(ByteOrder.LITTLE_ENDIAN));
                case SNAPPY -> snappy(packed.order(ByteOrder.BIG_ENDIAN));
                case LZ4 -> lz4(packed.order(ByteOrder.LITTLE_ENDIAN));
                case ZSTD -> zstd(packed.order(ByteOrder.LITTLE_ENDIAN));
            };
            return complete && !packed.hasRemaining() ? out.flip() : null;
        } catch (IOException | DataFormatException | RuntimeException e) {
            return null; // The data is damaged, cut short or too large for the buffer.
        }
    }

    private boolean gzip(ByteBuffer in) throws DataFormatException {
        if (in.getInt(in.position()) != GZIP_START) {
            return false;
        }
        if (gzipContext == null) {
            gzipContext = new Inflater(true);
        }
        try {
            gzipContext.setInput(in.position(in.position() + GZIP_HEADER_BYTES));
            int size = gzipContext.inflate(out);
            gzipChecksum.reset();
            gzipChecksum.update(out.flip());
            return gzipContext.finished() && in.getInt() == (int) gzipChecksum.getValue() && in.getInt() == size;
        } finally {
            gzipContext.reset();
        }
    }

    /** Reads either one block, as librdkafka writes it, or the header and chunks of the Java producer. */
    private boolean snappy(ByteBuffer in) throws IOException {
        if (in.getLong(in.position()) != InflationGuard.SNAPPY_MAGIC) {
            return snappyBlock(in, in.remaining());
        }
        boolean sound = in.position(in.position() + Long.BYTES).getLong() == SNAPPY_VERSIONS;
        while (sound && in.hasRemaining()) {
            sound = snappyBlock(in, in.getInt());
        }
        return sound;
    }

    private boolean snappyBlock(ByteBuffer in, int bytes) throws IOException {
        if (bytes <= 0 || bytes > in.remaining()) {
            return false;
        }
        int end = in.limit();
        int size = Snappy.uncompressedLength(in.limit(in.position() + bytes));
        // The native decoder stays within the announced size, but does not know the size of the buffer.
        if (size <= 0 || size > out.remaining() || Snappy.uncompress(in, out) != size) {
            return false;
        }
        in.position(in.limit()).limit(end);
        out.limit(MAX_BYTES).position(out.position() + size);
        return true;
    }

    private boolean lz4(ByteBuffer in) {
        if (in.getInt() != LZ4_MAGIC) {
            return false;
        }
        int descriptorAt = in.position();
        int flags = in.get();
        int maxBlock = switch (in.get()) {
            case 0x40 -> 64 << 10;
            case 0x50 -> 256 << 10;
            case 0x60 -> 1 << 20;
            case 0x70 -> 4 << 20;
            default -> 0;
        };
        if ((flags & ~(LZ4_HAS_SIZE | LZ4_HAS_CHECKSUM)) != LZ4_REQUIRED || maxBlock == 0) {
            return false;
        }
        boolean hasSize = (flags & LZ4_HAS_SIZE) != 0;
        long size = hasSize ? in.getLong() : 0;
        int descriptorHash = Lz4.HASH.hash(in, descriptorAt, in.position() - descriptorAt, 0);
        return in.get() == (byte) (descriptorHash >> 8)
                && lz4Blocks(in, maxBlock)
                && (!hasSize || size == out.position())
                && ((flags & LZ4_HAS_CHECKSUM) == 0 || in.getInt() == Lz4.HASH.hash(out, 0, out.position(), 0));
    }

    private boolean lz4Blocks(ByteBuffer in, int maxBlock) {
        for (int head = in.getInt(); head != 0; head = in.getInt()) {
            int bytes = head & Integer.MAX_VALUE;
            if (bytes > Math.min(maxBlock, in.remaining())) {
                return false;
            }
            int size = bytes;
            if (head < 0) { // The highest bit marks a block that is not compressed.
                out.put(out.position(), in, in.position(), bytes);
            } else {
                int room = Math.min(maxBlock, out.remaining());
                size = Lz4.BLOCKS.decompress(in, in.position(), bytes, out, out.position(), room);
            }
            if (size == 0) {
                return false; // Kafka's reader may take an empty block for the end.
            }
            in.position(in.position() + bytes);
            out.position(out.position() + size);
        }
        return true;
    }

    /**
     * Checks the two sizes in the header of the frame (RFC 8878). A new context has only as much memory as they
     * announce, so a consumer may fail on content that exceeds them, while a used context reads it.
     */
    private boolean zstd(ByteBuffer in) {
        int start = in.position();
        if (in.getInt() != InflationGuard.ZSTD_MAGIC) {
            return false;
        }
        int descriptor = in.get() & 0xFF;
        boolean singleSegment = (descriptor & ZSTD_SINGLE_SEGMENT) != 0;
        int windowCode = singleSegment ? 0 : in.get() & 0xFF;
        long size = switch (descriptor >> 6) {
            case 0 -> singleSegment ? in.get() & 0xFF : -1;
            case 1 -> in.getChar() + 256;
            case 2 -> Integer.toUnsignedLong(in.getInt());
            default -> Long.MAX_VALUE; // Producers use eight bytes only for gigabytes.
        };
        long window = singleSegment ? size : (8L + (windowCode & 7)) << (7 + (windowCode >> 3));
        boolean hasDictionary = (descriptor & 3) != 0;
        return !hasDictionary
                && size <= MAX_BYTES
                && window <= ZSTD_MAX_WINDOW
                && zstdFrame(in.position(start))
                && out.position() <= window
                && (size < 0 || size == out.position());
    }

    private boolean zstdFrame(ByteBuffer in) {
        if (zstdContext == null) {
            zstdContext = new ZstdDecompressCtx();
        }
        zstdContext.reset();
        // The library checks less if the whole content fits the first read, so that read is as large as the consumer's.
        return zstdContext.decompressDirectByteBufferStream(out.limit(ZSTD_FIRST_READ), in)
                || zstdContext.decompressDirectByteBufferStream(out.limit(MAX_BYTES), in);
    }
}
