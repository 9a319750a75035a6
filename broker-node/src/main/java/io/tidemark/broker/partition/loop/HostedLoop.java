package io.tidemark.broker.partition.loop;

import io.tidemark.model.MonoTime;

/**
 * A loop that another component drives, one thread at a time: a network event loop in production, or a test or the
 * simulation. This host calls {@link #runOnce} after it has read from its connections, after {@link Waker#wake()}, and
 * at the deadline. Then it flushes the connections that were written to.
 */
public interface HostedLoop {
    /** Does everything that is due at {@code now}. Must not block. */
    void runOnce(MonoTime now);

    /** The latest time for the next call of {@link #runOnce}; null if nothing waits for time. */
    MonoTime nextDeadline();

    /** Requests a call of {@link #runOnce}. Several requests between two calls count as one. */
    interface Waker {
        /** May be called on any thread. */
        void wake();

        /** True if the calling thread is the one that drives the loop. May be called on any thread. */
        boolean inLoop();
    }
}
