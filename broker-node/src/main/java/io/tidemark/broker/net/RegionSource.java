package io.tidemark.broker.net;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import org.apache.kafka.common.utils.Utils;

/** A region of a file. It stays readable until it is released, which happens once. */
public interface RegionSource {
    /**
     * Returns the file, which then stays open until the release; null if no descriptor can be spared. The sender neither
     * moves its position nor closes it.
     */
    FileChannel channel();

    /** Fills {@code target} with the bytes that begin {@code from} bytes into the region. Throws if the file is shorter. */
    default void read(ByteBuffer target, int from) throws IOException {
        Utils.readFullyOrFail(channel(), target, position() + from, "records");
    }

    /** Like {@link #read}, and appends that many bytes to {@code target}. */
    default void appendTo(ByteBuf target, int from, int bytes) throws IOException {
        int at = target.ensureWritable(bytes).writerIndex();
        read(target.internalNioBuffer(at, bytes), from);
        target.writerIndex(at + bytes);
    }

    /** Offset of the first byte in the file, 0 or more. */
    long position();

    /** Length in bytes, more than 0. */
    int length();

    /**
     * Called exactly once by the owner of the region, after it has been sent or when it will not be sent. May be called
     * on any thread.
     */
    void release();
}
