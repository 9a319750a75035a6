package io.tidemark.broker.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledDirectByteBuf;
import io.tidemark.broker.net.FreeBuffers.Memory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ForkJoinPool;
import java.util.function.BooleanSupplier;

/**
 * Supplies the frame buffers of one event loop. It reuses memory, because new direct buffers are zeroed, which costs
 * more than all parsing. The loop keeps a few small pieces for itself, and all others come from the {@link FreeBuffers}
 * of the broker. Buffers are taken on the event loop and may be released on any thread.
 */
public final class FramePool {
    private final NetworkMemory shared;
    private final BooleanSupplier onLoop;

    /** The loop's own free pieces, by size class. */
    private final List<ArrayDeque<Memory>> own = new ArrayList<>();

    /** The bytes that {@link #own} may still take. */
    private long room;

    /** {@code onLoop} returns true if the calling thread is the one that takes buffers. */
    FramePool(NetworkMemory shared, BooleanSupplier onLoop) {
        this.shared = shared;
        this.onLoop = onLoop;
        this.room = shared.idleBytesOfLoop();
        for (int i = 0; i <= FreeBuffers.classOf(NetworkMemory.SMALL_BYTES); i++) {
            own.add(new ArrayDeque<>());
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
     * {@link FreeBuffers#MAX_POOLED_BYTES}.
     */
    ByteBuf reserved(int bytes, FrameBudget budget) {
        Memory memory = null;
        try {
            memory = bytes > FreeBuffers.MAX_POOLED_BYTES ? shared.allocate(bytes) : pooled(bytes);
            return new Buffer(this, memory, bytes, budget);
        } finally {
            if (memory == null) {
                budget.release(bytes);
            }
        }
    }

    private Memory pooled(int bytes) {
        int sizeClass = FreeBuffers.classOf(bytes);
        Memory memory = sizeClass < own.size() ? own.get(sizeClass).pollLast() : null;
        if (memory != null) {
            room += memory.size();
            return memory;
        }
        memory = shared.free().take(sizeClass);
        return memory != null ? memory : shared.allocate(FreeBuffers.sizeOf(sizeClass));
    }

    long keptBytes() {
        return own.stream().flatMap(ArrayDeque::stream).mapToLong(Memory::size).sum();
    }

    /** Frees the loop's own pieces, and keeps none from now on. Called on the event loop only. */
    void close() {
        room = 0;
        for (ArrayDeque<Memory> list : own) {
            list.forEach(Memory::free);
            list.clear();
        }
    }

    private void giveBack(Memory memory) {
        if (memory.size() > FreeBuffers.MAX_POOLED_BYTES) {
            ForkJoinPool.commonPool().execute(memory::free); // X22: the kernel takes back each page
        } else if (memory.size() <= NetworkMemory.SMALL_BYTES && onLoop.getAsBoolean() && memory.size() <= room) {
            room -= memory.size();
            own.get(FreeBuffers.classOf(memory.size())).addLast(memory);
        } else {
            shared.free().keep(memory);
        }
    }

    /** One use of a piece of memory. Each use is a new object, so that a late release cannot affect the next use. */
    private static final class Buffer extends UnpooledDirectByteBuf {
        private final FramePool pool;
        private final Memory memory;
        private final FrameBudget budget;

        Buffer(FramePool pool, Memory memory, int bytes, FrameBudget budget) {
            super(UnpooledByteBufAllocator.DEFAULT, memory.bytes().slice(0, bytes), bytes);
            this.pool = pool;
            this.memory = memory;
            this.budget = budget;
            clear();
        }

        @Override
        protected void deallocate() {
            int bytes = capacity();
            super.deallocate();
            pool.giveBack(memory);
            budget.release(bytes);
        }
    }
}
