package io.tidemark.broker.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledDirectByteBuf;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ForkJoinPool;
import java.util.function.BooleanSupplier;

/**
 * Keeps the free frame buffers of one event loop for reuse: direct memory in size classes of quarter powers of two. New
 * direct buffers are zeroed, which costs more than all parsing. Buffers are taken on the event loop and may be released
 * on any thread.
 */
public final class FramePool {
    /** Larger buffers are allocated and freed one by one. */
    static final int MAX_POOLED_BYTES = 8 << 20;

    private static final int MIN_BYTES = 1 << 10;
    /** Marks a buffer that belongs to no size class. */
    private static final int UNPOOLED = -1;
    /**
     * Limit of the free list: enough for some rounds of reads of busy connections, little compared with a small heap.
     */
    private static final long MAX_FREE_BYTES = 32L << 20;

    private final BooleanSupplier onLoop;
    private final List<ArrayDeque<Memory>> free = new ArrayList<>();
    private final Queue<Memory> foreign = new ConcurrentLinkedQueue<>();
    private long freeBytes;
    private volatile boolean closed;

    /** {@code onLoop} returns true if the calling thread is the one that takes buffers. */
    FramePool(BooleanSupplier onLoop) {
        this.onLoop = onLoop;
        for (int i = 0; i <= classOf(MAX_POOLED_BYTES); i++) {
            free.add(new ArrayDeque<>());
        }
    }

    /**
     * Returns an empty buffer with a capacity of exactly that many bytes (1 or more) and one reference. Called on the
     * event loop only.
     */
    ByteBuf take(int bytes) {
        return overdraw(bytes, FrameBudget.UNLIMITED);
    }

    /**
     * Like {@link #take}, but reserves the bytes in a budget until the last reference is released. Returns null if the
     * budget is used up.
     */
    ByteBuf tryTake(int bytes, FrameBudget budget) {
        return budget.tryReserve(bytes) ? reserved(bytes, budget) : null;
    }

    /** Like {@link #tryTake}, but succeeds even if the budget is used up. */
    ByteBuf overdraw(int bytes, FrameBudget budget) {
        budget.overdraw(bytes);
        return reserved(bytes, budget);
    }

    /**
     * Like {@link #take}, for bytes that the caller has reserved in the budget. May be called on any thread for more than
     * {@link #MAX_POOLED_BYTES}.
     */
    ByteBuf reserved(int bytes, FrameBudget budget) {
        Memory memory = null;
        try {
            memory = bytes > MAX_POOLED_BYTES ? memory(bytes, UNPOOLED) : pooled(bytes);
            return new Buffer(this, memory, bytes, budget);
        } finally {
            if (memory == null) {
                budget.release(bytes);
            }
        }
    }

    private static Memory memory(int size, int sizeClass) {
        ByteBuf backing = UnpooledByteBufAllocator.DEFAULT.directBuffer(size, size);
        return new Memory(backing, backing.nioBuffer(0, size), sizeClass);
    }

    private Memory pooled(int bytes) {
        for (Memory returned = foreign.poll(); returned != null; returned = foreign.poll()) {
            keep(returned);
        }
        int sizeClass = classOf(bytes);
        Memory memory = free.get(sizeClass).pollLast();
        if (memory == null) {
            return memory(sizeOf(sizeClass), sizeClass);
        }
        freeBytes -= memory.bytes.capacity();
        return memory;
    }

    /** Frees the pooled buffers, and from now on each buffer that is released. Called on the event loop only. */
    void close() {
        closed = true;
        for (ArrayDeque<Memory> list : free) {
            list.forEach(Memory::free);
            list.clear();
        }
        for (Memory returned = foreign.poll(); returned != null; returned = foreign.poll()) {
            returned.free();
        }
    }

    private void giveBack(Memory memory) {
        if (closed) {
            memory.free();
        } else if (memory.sizeClass == UNPOOLED) {
            ForkJoinPool.commonPool().execute(memory::free); // X22: the kernel takes back each page
        } else if (onLoop.getAsBoolean()) {
            keep(memory);
        } else {
            foreign.add(memory);
        }
    }

    private void keep(Memory memory) {
        if (freeBytes + memory.bytes.capacity() > MAX_FREE_BYTES) {
            memory.free();
            return;
        }
        freeBytes += memory.bytes.capacity();
        free.get(memory.sizeClass).addLast(memory);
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

    private record Memory(ByteBuf backing, ByteBuffer bytes, int sizeClass) {
        void free() {
            backing.release();
        }
    }

    /** One use of a piece of memory. Each use is a new object, so that a late release cannot affect the next use. */
    private static final class Buffer extends UnpooledDirectByteBuf {
        private final FramePool pool;
        private final Memory memory;
        private final FrameBudget budget;

        Buffer(FramePool pool, Memory memory, int bytes, FrameBudget budget) {
            super(UnpooledByteBufAllocator.DEFAULT, memory.bytes.slice(0, bytes), bytes);
            this.pool = pool;
            this.memory = memory;
            this.budget = budget;
            clear();
        }

        @Override
        protected void deallocate() {
            int bytes = capacity();
            super.deallocate();
            budget.release(bytes);
            pool.giveBack(memory);
        }
    }
}
