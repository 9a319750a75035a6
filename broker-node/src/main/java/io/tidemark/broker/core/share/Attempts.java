package io.tidemark.broker.core.share;

import io.tidemark.model.Check;

/**
 * Paces the retries of one job of a share partition, such as the write of its state: one attempt runs at a time, and
 * the backoff grows with each failure in a row. The caller passes the time, in monotonic milliseconds.
 */
final class Attempts {
    private static final long FIRST_WAIT_MS = 20;

    private final long longestWaitMs;
    private boolean underWay;
    /** The current backoff; 0 after a success. */
    private long waitMs;

    private long notBeforeMs = Long.MIN_VALUE;

    Attempts(long longestWaitMs) {
        this.longestWaitMs = longestWaitMs;
    }

    /** Returns true if an attempt begins now; {@link #ended} must follow then. */
    boolean begin(long nowMs) {
        boolean due = nowMs >= dueMs();
        underWay |= due;
        return due;
    }

    void ended(boolean success, long nowMs) {
        Check.that(underWay, "only an attempt that has begun ends");
        underWay = false;
        waitMs = success ? 0 : Math.min(longestWaitMs, Math.max(FIRST_WAIT_MS, waitMs + waitMs / 2));
        notBeforeMs = nowMs + waitMs;
    }

    /** The earliest time of the next attempt; {@link Long#MAX_VALUE} while one is under way. */
    long dueMs() {
        return underWay ? Long.MAX_VALUE : notBeforeMs;
    }
}
