package io.tidemark.broker.net;

import com.google.common.base.Suppliers;
import com.google.common.util.concurrent.RateLimiter;
import io.tidemark.broker.net.FreeBuffers.Memory;
import io.tidemark.node.MemoryBudget;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Supplier;

/** Holds the shares of the {@link MemoryBudget} that the event loops of a broker use together. Thread-safe. */
public final class NetworkMemory {
    /** Buffers up to this size are too small to wait for. Each connection has only a few. */
    static final int SMALL_BYTES = 64 << 10;

    private static final Supplier<BufferPoolMXBean> DIRECT =
            Suppliers.memoize(() -> ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                    .filter(pool -> pool.getName().equals("direct"))
                    .findFirst()
                    .orElseThrow());

    private final MemoryBudget budget;
    private final int loops;
    private final FrameBudget requests;
    private final FrameBudget replication;
    private final FrameBudget mirrors;
    private final FrameBudget tls;
    private final FreeBuffers free;
    private final MemoryShortage shortage;

    /** Allows one garbage collection in a minute. */
    private final RateLimiter collections = RateLimiter.create(1.0 / 60);

    NetworkMemory(MemoryBudget budget, int loops) {
        this(budget, loops, budget.requests());
    }

    NetworkMemory(MemoryBudget budget, int loops, long requestBytes) {
        this.budget = budget;
        this.loops = loops;
        this.requests = new FrameBudget(requestBytes);
        this.replication = new FrameBudget(budget.replication(), SMALL_BYTES);
        this.mirrors = new FrameBudget(budget.mirrors(), SMALL_BYTES);
        this.tls = new FrameBudget(budget.tls());
        this.free = new FreeBuffers(budget.idle() - loops * idleBytesOfLoop());
        this.shortage = new MemoryShortage(budget.bytes(), LoopHost::now);
    }

    int loops() {
        return loops;
    }

    FrameBudget requests() {
        return requests;
    }

    public FrameBudget replication() {
        return replication;
    }

    public FrameBudget mirrors() {
        return mirrors;
    }

    FrameBudget tls() {
        return tls;
    }

    FreeBuffers free() {
        return free;
    }

    public MemoryShortage shortage() {
        return shortage;
    }

    /** The free buffers that each loop may keep for itself. All loops together get an eighth of the idle share. */
    long idleBytesOfLoop() {
        return budget.idle() / 8 / loops;
    }

    /**
     * The largest read of encrypted bytes. Every loop may have a few such buffers at once, and their decrypted copies.
     */
    long tlsReadBytes() {
        return budget.tls() / 4 / loops;
    }

    /**
     * Allocates new memory, and frees idle buffers first if it is scarce. Throws OutOfMemoryError if a large piece
     * would take the reserve. Java itself would refuse only at its limit, after it has blocked the thread for half a
     * second.
     */
    Memory allocate(int size) {
        if (size > SMALL_BYTES && !fits(size)) {
            free.clear();
            if (!fits(size)) {
                if (collections.tryAcquire()) {
                    // Only a collection frees the direct buffers of threads that have ended.
                    ForkJoinPool.commonPool().execute(System::gc);
                }
                throw new OutOfMemoryError("no room for a buffer of " + size + " bytes");
            }
        }
        return Memory.allocate(size);
    }

    private boolean fits(int size) {
        return DIRECT.get().getTotalCapacity() + size <= budget.bytes() - budget.reserve();
    }
}
