package io.tidemark.broker.net;

import java.util.concurrent.TimeUnit;

/**
 * Keeps the responses that a connection to another broker reads within a {@link FrameBudget}. Fetches ask for so little
 * that the responses of all connections fit. A single batch may exceed that, and the connection then waits in the queue
 * of the budget. Used on the event loop only.
 */
public final class ResponseMemory {
    /** A connection that has waited for this long is a sign of a shortage, and not of a burst. */
    private static final long SHORTAGE_MS = 5_000;

    private final LoopHost host;
    private final FrameBudget budget;
    private final FrameReader reader;
    private final Runnable resume;

    /** This connection's place in the queue; null if it does not wait. */
    private FrameBudget.Waiter waiter;

    private boolean fetches;
    private boolean closed;

    /**
     * @param budget null for a connection that gets no records
     * @param resume takes the next frames from the reader, when memory may be free
     */
    public ResponseMemory(LoopHost host, FrameBudget budget, int maxResponseBytes, Runnable resume) {
        this.host = host;
        this.budget = budget == null ? FrameBudget.UNLIMITED : budget;
        this.reader = new FrameReader(host.frames(), maxResponseBytes, this.budget);
        this.resume = resume;
    }

    public FrameReader reader() {
        return reader;
    }

    /** Returns the limit for the next fetch: at most {@code wanted}, and this connection's part of the budget. */
    public int portion(int wanted) {
        if (!fetches && !closed) {
            fetches = true;
            budget.fetchers().incrementAndGet();
        }
        // A frame that grows needs more than its size for a moment.
        long part = budget.tight()
                ? 0
                : budget.limit() / 2 / Math.max(1, budget.fetchers().get());
        return (int) Math.min(wanted, Math.max(NetworkMemory.SMALL_BYTES / 2, part));
    }

    /** True if the budget is nearly used up. */
    public boolean tight() {
        return budget.tight();
    }

    /** Returns the receive allocator for a connection with TLS. */
    public TlsReads tlsReads() {
        return new TlsReads(host.memory(), budget);
    }

    /** True while the channel must not read. */
    public boolean awaited() {
        return waiter != null;
    }

    /** Enters the queue if the budget has refused the reader. */
    public void awaitIfRefused() {
        if (waiter == null && !closed && reader.missing() > 0) {
            waiter = new FrameBudget.Waiter(reader.missing(), source -> host.execute(() -> retry(source)));
            watch(waiter, 0);
            budget.await(waiter);
        }
    }

    private void retry(FrameBudget source) {
        waiter = null;
        if (!closed) {
            reader.feedFrom(source);
            resume.run();
        } else if (source != budget) {
            budget.favourEnds();
        }
        if (waiter == null) {
            budget.wakeNext();
        }
    }

    private void watch(FrameBudget.Waiter watched, long waitedMs) {
        if (waiter != watched) {
            return;
        }
        if (waitedMs > 0) {
            budget.overtakeStuckFrames(System.nanoTime());
        }
        if (waitedMs >= SHORTAGE_MS) {
            host.memory().shortage().occurred("the records that it fetches wait for buffers");
        }
        host.eventLoop()
                .schedule(
                        () -> watch(watched, waitedMs + FrameBudget.STUCK_MS),
                        FrameBudget.STUCK_MS,
                        TimeUnit.MILLISECONDS);
    }

    /** Leaves the queue, and the connections that divide the budget. The reader is closed with its channel. */
    public void close() {
        closed = true;
        if (fetches) {
            fetches = false;
            budget.fetchers().decrementAndGet();
        }
        if (waiter != null) {
            budget.forget(waiter);
            waiter = null;
        }
    }
}
