package io.tidemark.broker.api.records;

import com.github.luben.zstd.RecyclingBufferPool;
import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

/**
 * Compresses with a high level of zstd in about 20 MB. A stream does not tell zstd how small a batch is, so Kafka's
 * compressor clears tables for a huge file for each one: over 600 MB at level 22, which ends a node with little memory.
 */
record BoundedZstd(int level) implements Compression {
    /** Up to this level, zstd's own tables are no larger than ours. */
    private static final int LAST_SMALL_LEVEL = 9;
    /** The window has 2 to this power of bytes, and each table as many entries. That is twice the largest usual batch. */
    private static final int SIZE_LOG = 21;

    private static final int BUFFER_BYTES = 16 << 10;
    private static final Compression READER = Compression.zstd().build();

    static Compression of(int level) {
        return level > LAST_SMALL_LEVEL
                ? new BoundedZstd(level)
                : Compression.zstd().level(level).build();
    }

    @Override
    public CompressionType type() {
        return CompressionType.ZSTD;
    }

    @Override
    public OutputStream wrapForOutput(ByteBufferOutputStream out, byte magic) {
        try {
            return new BufferedOutputStream(
                    new ZstdOutputStreamNoFinalizer(out, RecyclingBufferPool.INSTANCE, level)
                            .setWindowLog(SIZE_LOG)
                            .setHashLog(SIZE_LOG)
                            .setChainLog(SIZE_LOG),
                    BUFFER_BYTES);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public InputStream wrapForInput(ByteBuffer in, byte magic, BufferSupplier buffers) {
        return READER.wrapForInput(in, magic, buffers);
    }
}
