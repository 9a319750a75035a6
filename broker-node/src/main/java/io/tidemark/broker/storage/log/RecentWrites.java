package io.tidemark.broker.storage.log;

import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Keeps copies of the newest writes of many logs in one ring, so that a reader that keeps up costs no read of the file.
 * Each write overwrites the oldest copies, and a reader that comes too late reads the file. A segment may leave its newest
 * writes here for a while ({@link HeldWrites}); the ring has them stored before it overwrites them.
 * One thread writes at a time. Any thread may read, without a lock, because it checks afterwards that its bytes were not
 * overwritten meanwhile.
 */
public final class RecentWrites {
    /** A write may take at most this part of the ring, or a few large ones would push out all others. */
    private static final int LEAST_WRITES = 8;

    /** A segment remembers at most so many of its writes. */
    private static final int MOST_OF_A_SEGMENT = 4;

    /** Held writes reach their files within twice this time, so that tools which read the files miss little. */
    private static final long HOLD_MS = 100;

    private final int capacity;

    /** Null until the first copy. */
    private byte[] ring;

    /** The bytes that the ring has taken or skipped since its start, including those of a copy in progress. */
    private volatile long taken;

    /** A segment that began to hold writes with this one. It may have stored them since. */
    private record Holder(HeldWrites writes, Kept first, Path directory) {}

    /** Oldest first. Only the writer uses this and the following fields. */
    private final ArrayDeque<Holder> holders = new ArrayDeque<>();

    /** The writes that began below this count of bytes are stored at {@link #storeAtMs}. */
    private long dueBelow;

    private long storeAtMs = Long.MAX_VALUE;
    private Path directory;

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
        /** Copies this write alone, which must be held: only then can nothing overwrite it. */
        void appendTo(ByteBuffer target) {
            target.put(in.ring, (int) (at % in.capacity), length);
        }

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
        storeBelow(at + length - capacity);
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

    void holds(HeldWrites writes, Kept first) {
        holders.add(new Holder(writes, first, directory));
    }

    /** Names the data directory of the writes that follow, so that a slow one can be blamed on its disk. */
    public void writeTo(Path dataDirectory) {
        directory = dataDirectory;
    }

    /**
     * Stores the writes of one segment that has held them long enough, and returns its data directory; null if there is none.
     * Called at least once in each turn.
     */
    public Path storeDue(long nowMs) {
        if (nowMs >= storeAtMs) {
            if (holdsBelow(dueBelow)) {
                return storeOldest();
            }
            storeAtMs = Long.MAX_VALUE;
        }
        if (storeAtMs == Long.MAX_VALUE && !holders.isEmpty()) {
            dueBelow = taken;
            storeAtMs = nowMs + HOLD_MS;
        }
        return null;
    }

    /** Returns when {@link #storeDue} has work, in monotonic milliseconds; {@link Long#MAX_VALUE} if no write is held. */
    public long nextDeadlineMs() {
        return storeAtMs;
    }

    /** Stores all held writes, because no turn may call {@link #storeDue} any more. */
    public void storeAll() {
        storeBelow(Long.MAX_VALUE);
        storeAtMs = Long.MAX_VALUE;
    }

    /** Stores the segments whose held writes begin below that count of bytes. */
    private void storeBelow(long count) {
        while (holdsBelow(count)) {
            storeOldest();
        }
    }

    private boolean holdsBelow(long count) {
        return !holders.isEmpty() && holders.element().first.at < count;
    }

    private Path storeOldest() {
        Holder oldest = holders.remove();
        oldest.writes.storeIfFirst(oldest.first);
        return oldest.directory;
    }

    private boolean copy(long at, int bytes, ByteBuffer target, int into) {
        target.put(into, ring, (int) (at % capacity), bytes);
        VarHandle.loadLoadFence();
        return taken - at <= capacity;
    }
}
