package io.tidemark.broker.partition.loop;

import io.tidemark.model.MonoTime;
import java.util.List;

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

    /**
     * Returns one loop that runs all of these in common turns, on the calling thread. This loop is the first of them,
     * and all are of its class.
     */
    default HostedLoop together(List<HostedLoop> all) {
        if (all.size() > 1) {
            throw new IllegalArgumentException(getClass() + " needs a thread of its own");
        }
        return this;
    }

    /** Undoes {@link #together}. The loops do not run until they are part of another such call, on any thread. */
    default void separate() {}

    /** Requests a call of {@link #runOnce}. Several requests between two calls count as one. */
    interface Waker {
        /** May be called on any thread. */
        void wake();

        /** True if the calling thread is the one that drives the loop. May be called on any thread. */
        boolean inLoop();
    }
}
