package io.tidemark.broker.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Keeps free direct memory for all event loops, up to one limit, in size classes of quarter powers of two. When it is
 * full, older pieces make room, so that it follows the sizes that are in use. Thread-safe, without a lock.
 */
final class FreeBuffers {
    /** Larger pieces are allocated and freed one by one. */
    static final int MAX_POOLED_BYTES = 8 << 20;

    private static final int MIN_BYTES = 1 << 10;

    /** A piece of direct memory. */
    record Memory(ByteBuf backing, ByteBuffer bytes) {
        static Memory allocate(int size) {
            ByteBuf backing = UnpooledByteBufAllocator.DEFAULT.directBuffer(size, size);
            return new Memory(backing, backing.nioBuffer(0, size));
        }

        int size() {
            return bytes.capacity();
        }

        void free() {
            backing.release();
        }
    }

    private final List<Deque<Memory>> classes = Stream.<Deque<Memory>>generate(ConcurrentLinkedDeque::new)
            .limit(classOf(MAX_POOLED_BYTES) + 1L)
            .toList();
    private final AtomicLong keptBytes = new AtomicLong();

    /** The class that makes room next. */
    private volatile int turn;

    private volatile long limitBytes;

    FreeBuffers(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** Returns the piece of that class that was used last, or null if there is none. */
    Memory take(int sizeClass) {
        return taken(classes.get(sizeClass).pollLast());
    }

    private Memory taken(Memory memory) {
        if (memory != null) {
            keptBytes.addAndGet(-memory.size());
        }
        return memory;
    }

    /** Takes over a piece that has the size of a class. */
    void keep(Memory memory) {
        if (memory.size() > limitBytes) {
            memory.free();
            return;
        }
        keptBytes.addAndGet(memory.size());
        classes.get(classOf(memory.size())).addLast(memory);
        shrinkTo(limitBytes);
    }

    long keptBytes() {
        return keptBytes.get();
    }

    /** Frees all pieces. */
    void clear() {
        shrinkTo(0);
    }

    /** Frees all pieces, and from now on each that is returned. */
    void close() {
        limitBytes = 0;
        clear();
    }

    private void shrinkTo(long bytes) {
        int emptyInARow = 0;
        int next = turn;
        while (keptBytes.get() > bytes && emptyInARow < classes.size()) {
            Memory oldest = taken(classes.get(next).pollFirst());
            next = (next + 1) % classes.size();
            if (oldest == null) {
                emptyInARow++;
            } else {
                emptyInARow = 0;
                turn = next;
                oldest.free();
            }
        }
    }

    /** Classes 0, 1, 2, ... are 1024, 1280, 1536, 1792, 2048, 2560, ... bytes. */
    static int classOf(int bytes) {
        if (bytes <= MIN_BYTES) {
            return 0;
        }
        int below = Integer.highestOneBit(bytes - 1);
        int quarter = below / 4;
        int quarters = (bytes - below + quarter - 1) / quarter;
        return 4 * (Integer.numberOfTrailingZeros(below) - Integer.numberOfTrailingZeros(MIN_BYTES)) + quarters;
    }

    static int sizeOf(int sizeClass) {
        int power = MIN_BYTES << (sizeClass / 4);
        return power + (sizeClass % 4) * (power / 4);
    }
}
