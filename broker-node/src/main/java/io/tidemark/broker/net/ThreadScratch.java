package io.tidemark.broker.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledDirectByteBuf;
import io.netty.util.concurrent.FastThreadLocal;
import java.nio.ByteBuffer;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Gives each thread its own tool, such as a decoder, with a buffer outside the heap. Both are created at the first use,
 * and freed when an event loop or a thread of {@link RequestWorkers} ends. Workers end whenever they are idle, and the
 * garbage collector would free their native memory late or never.
 */
public final class ThreadScratch<T> {
    private record Held<T>(ByteBuf memory, T tool) {}

    private final FastThreadLocal<Held<T>> held;

    /**
     * @param create makes the tool of a thread from its buffer
     * @param free frees what the tool holds besides the buffer
     */
    public ThreadScratch(int bytes, Function<ByteBuffer, T> create, Consumer<T> free) {
        this.held = new FastThreadLocal<>() {
            @Override
            protected Held<T> initialValue() {
                ByteBuf memory = new UnpooledDirectByteBuf(UnpooledByteBufAllocator.DEFAULT, bytes, bytes);
                return new Held<>(memory, create.apply(memory.nioBuffer(0, bytes)));
            }

            @Override
            protected void onRemoval(Held<T> ended) {
                free.accept(ended.tool());
                ended.memory().release();
            }
        };
    }

    /** Returns the tool of the current thread. */
    public T get() {
        return held.get().tool();
    }

    /** Makes the threads of a pool free their tools when they end, as Netty's own threads do. */
    static ThreadFactory freeing(ThreadFactory threads) {
        return worker -> threads.newThread(() -> {
            try {
                worker.run();
            } finally {
                FastThreadLocal.removeAll();
            }
        });
    }
}
