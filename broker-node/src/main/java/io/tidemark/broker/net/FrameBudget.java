package io.tidemark.broker.net;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Limits the memory that the frames of many connections take together. Without a limit, many large frames at once would
 * use up the direct memory, and then reading and writing files would fail too. A connection that is refused memory
 * waits in a queue, and is notified when memory is released. To prevent a deadlock of connections that each hold a part
 * of their frame, one connection at a time may exceed the limit to complete its frame. Thread-safe.
 */
public final class FrameBudget {
    /** For connections to other brokers that get no records. Their frames are not kept. */
    static final FrameBudget UNLIMITED = new FrameBudget(Long.MAX_VALUE, 0, () -> {});

    /** See {@link #overtakeStuckFrames}. */
    static final long STUCK_MS = 500;

    /**
     * A connection that was refused {@code bytes}. {@code retry} is called once, on any thread, with the budget to take
     * them from.
     */
    record Waiter(int bytes, Consumer<FrameBudget> retry) {}

    private final long limit;
    private final int smallBytes;

    /** Counts the memory of the one connection that may exceed the limit. Null if this is that budget. */
    private volatile FrameBudget favour;

    /** The {@link System#nanoTime} at which a connection was last allowed to exceed the limit. */
    private final AtomicLong favouredNanos = new AtomicLong(System.nanoTime());

    private final AtomicInteger fetchers = new AtomicInteger();

    private final AtomicBoolean favoured = new AtomicBoolean();
    private final AtomicLong used = new AtomicLong();
    private final Queue<Waiter> waiting = new ConcurrentLinkedQueue<>();
    private final Runnable onRelease;

    FrameBudget(long limitBytes) {
        this(limitBytes, 0);
    }

    /** @param smallBytes the largest reservation that is never refused */
    FrameBudget(long limitBytes, int smallBytes) {
        this.limit = limitBytes;
        this.smallBytes = smallBytes;
        this.onRelease = this::wakeNext;
        this.favour = beyondLimit();
    }

    private FrameBudget(long limitBytes, int smallBytes, Runnable onRelease) {
        this.limit = limitBytes;
        this.smallBytes = smallBytes;
        this.onRelease = onRelease;
    }

    private FrameBudget beyondLimit() {
        return new FrameBudget(Long.MAX_VALUE - 1, 0, this::wakeNext);
    }

    /** Reserves the bytes. Returns false, and reserves nothing, if that would exceed the limit. */
    boolean tryReserve(int bytes) {
        if (limit != Long.MAX_VALUE && used.addAndGet(bytes) > limit && bytes > smallBytes) {
            used.addAndGet(-bytes);
            return false;
        }
        return true;
    }

    /** Reserves the bytes even beyond the limit. For small amounts only. */
    void overdraw(int bytes) {
        if (limit != Long.MAX_VALUE) {
            used.addAndGet(bytes);
        }
    }

    void release(int bytes) {
        if (limit != Long.MAX_VALUE) {
            used.addAndGet(-bytes);
            onRelease.run();
        }
    }

    /**
     * Queues the waiter, whose retry is called when enough memory may be free. A connection that then needs no more
     * calls {@link #wakeNext}.
     */
    void await(Waiter waiter) {
        waiting.add(waiter);
        wakeNext(); // a release before the waiter was queued has notified nobody
    }

    /** Removes a waiter whose connection is closed. */
    void forget(Waiter waiter) {
        waiting.remove(waiter);
        wakeNext();
    }

    /** Called when the connection that may exceed the limit has completed its frame or is closed. */
    void favourEnds() {
        favoured.set(false);
        wakeNext();
    }

    /**
     * Lets the longest waiting connection retry if enough memory is free, or if no other connection exceeds the limit.
     */
    void wakeNext() {
        Waiter next = waiting.peek();
        if (next == null) {
            return;
        }
        if (used.get() + next.bytes <= limit) {
            if (waiting.remove(next)) {
                next.retry.accept(this);
            }
        } else if (favour.used() == 0 && favoured.compareAndSet(false, true)) {
            if (favour.used() == 0 && waiting.remove(next)) {
                favouredNanos.set(System.nanoTime());
                next.retry.accept(favour);
            } else {
                favourEnds(); // Another thread may have found the favour taken meanwhile.
            }
        }
    }

    /**
     * Lets another connection exceed the limit if the last one has done so for {@link #STUCK_MS}. A disk that hangs may
     * hold a response for ever, and a leader may stop in the middle of one. Neither must stop all other partitions.
     */
    void overtakeStuckFrames(long nowNanos) {
        long since = favouredNanos.get();
        if (nowNanos - since >= TimeUnit.MILLISECONDS.toNanos(STUCK_MS)
                && favouredNanos.compareAndSet(since, nowNanos)) {
            favour = beyondLimit();
            favourEnds();
        }
    }

    long limit() {
        return limit;
    }

    /** Counts the connections that divide the limit among their fetches. */
    AtomicInteger fetchers() {
        return fetchers;
    }

    /** True if more than three quarters of the limit are reserved. */
    boolean tight() {
        return used.get() > limit - limit / 4;
    }

    /** True if a connection waits for memory. */
    boolean exhausted() {
        return !waiting.isEmpty();
    }

    /** True if more than the limit is reserved. */
    boolean overdrawn() {
        return used.get() > limit;
    }

    /** Reserved bytes, without those of the connection that may exceed the limit. */
    long used() {
        return used.get();
    }
}
