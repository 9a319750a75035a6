package io.tidemark.broker.storage.log;

import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Keeps copies of the newest writes of many logs in one ring, so that a reader that keeps up costs no read of the file.
 * The files stay the truth: each write overwrites the oldest copies, and a reader that comes too late reads the file.
 * One thread writes at a time. Any thread may read, without a lock, because it checks afterwards that its bytes were not
 * overwritten meanwhile.
 */
public final class RecentWrites {
    /** A write may take at most this part of the ring, or a few large ones would push out all others. */
    private static final int LEAST_WRITES = 8;

    /** A segment remembers at most so many of its writes. */
    private static final int MOST_OF_A_SEGMENT = 4;

    private final int capacity;

    /** Null until the first copy. */
    private byte[] ring;

    /** The bytes that the ring has taken or skipped since its start, including those of a copy in progress. */
    private volatile long taken;

    public RecentWrites(int capacity) {
        this.capacity = capacity;
    }

    /**
     * The copy of one write to a segment.
     *
     * @param position where the write began in the file
     * @param at the ring's count of bytes at which the copy begins
     * @param earlier the write that ends at {@code position}; null if it is not remembered
     * @param count the number of writes in this chain
     */
    record Kept(RecentWrites in, int position, int length, long at, Kept earlier, int count) {
        /** Fills {@code target} with the file's bytes from {@code from} on. Returns false, and moves nothing, if it cannot. */
        boolean copyTo(ByteBuffer target, long from) {
            long to = from + target.remaining();
            if (to > position + length) {
                return false;
            }
            for (Kept write = this; write != null; write = write.earlier) {
                long start = Math.max(from, write.position);
                int bytes = (int) (Math.min(to, write.position + write.length) - start);
                int into = target.position() + (int) (start - from);
                if (bytes > 0 && !write.in.copy(write.at + start - write.position, bytes, target, into)) {
                    return false;
                }
                if (write.position <= from) {
                    target.position(target.limit());
                    return true;
                }
            }
            return false;
        }
    }

    /**
     * Copies a write that is about to be made, and returns the segment's new chain; null if the write is too large.
     *
     * @param last the segment's chain so far, or null
     */
    Kept keep(List<ByteBuffer> buffers, int position, int length, Kept last) {
        if (length > capacity / LEAST_WRITES) {
            return null;
        }
        if (ring == null) {
            ring = new byte[capacity];
        }
        long used = taken % capacity;
        long at = used + length <= capacity ? taken : taken - used + capacity;
        taken = at + length;
        VarHandle.storeStoreFence();
        int into = (int) (at % capacity);
        for (int i = 0; i < buffers.size(); i++) {
            ByteBuffer buffer = buffers.get(i);
            buffer.get(buffer.position(), ring, into, buffer.remaining());
            into += buffer.remaining();
        }
        // After a truncation, the remembered writes may have other bytes for these positions.
        Kept earlier = last == null || last.position + last.length != position ? null : last;
        if (earlier != null && earlier.count == MOST_OF_A_SEGMENT) {
            earlier = new Kept(earlier.in, earlier.position, earlier.length, earlier.at, null, 1);
        }
        return new Kept(this, position, length, at, earlier, earlier == null ? 1 : earlier.count + 1);
    }

    private boolean copy(long at, int bytes, ByteBuffer target, int into) {
        target.put(into, ring, (int) (at % capacity), bytes);
        VarHandle.loadLoadFence();
        return taken - at <= capacity;
    }
}
