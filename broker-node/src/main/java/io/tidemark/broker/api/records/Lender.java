package io.tidemark.broker.api.records;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;

/**
 * Lends costly tools to any number of threads. It creates only as many as are in use at the same time, up to a limit,
 * and keeps them. Thread-safe, without a lock.
 */
final class Lender<T> {
    private final Supplier<T> create;
    private final AtomicReferenceArray<T> shelf;
    private final AtomicInteger created = new AtomicInteger();

    /** The place where a thread has put its last tool, whose memory is probably in the cache of its processor. */
    private final ThreadLocal<int[]> place = ThreadLocal.withInitial(() -> new int[1]);

    Lender(int most, Supplier<T> create) {
        this.create = create;
        this.shelf = new AtomicReferenceArray<>(most);
    }

    /** Returns null if all tools are in use, or if there is no memory for another. */
    T borrow() {
        int first = place.get()[0];
        for (int i = 0; i < shelf.length(); i++) {
            int at = (first + i) % shelf.length();
            T tool = shelf.get(at);
            if (tool != null && shelf.compareAndSet(at, tool, null)) {
                return tool;
            }
        }
        T tool = null;
        try {
            tool = created.incrementAndGet() <= shelf.length() ? create.get() : null;
        } catch (OutOfMemoryError e) {
            // The caller can do without a tool.
        } finally {
            if (tool == null) {
                created.decrementAndGet();
            }
        }
        return tool;
    }

    /** Takes back a borrowed tool. The shelf has a place for each. */
    void giveBack(T tool) {
        int[] at = place.get();
        while (!shelf.compareAndSet(at[0], null, tool)) {
            at[0] = (at[0] + 1) % shelf.length();
        }
    }
}
