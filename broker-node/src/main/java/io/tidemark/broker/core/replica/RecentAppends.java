package io.tidemark.broker.core.replica;

/**
 * Remembers since when a leader has had its newest records. A queue hands these out without asking its coordinator
 * whether another broker leads (Q3.12).
 */
final class RecentAppends {
    /** Appends within this time share the time of the first. It must be well below the lease of a queue. */
    private static final long GROUP_MS = 200;

    private long firstOffset = Long.MAX_VALUE;
    private long firstMs = Long.MIN_VALUE;

    void note(long offset, long nowMs) {
        if (nowMs - GROUP_MS >= firstMs) {
            firstOffset = offset;
            firstMs = nowMs;
        }
    }

    /** No record from that offset on was appended before the result, which is {@link Long#MIN_VALUE} for older ones. */
    long appendedMs(long offset) {
        return offset >= firstOffset ? firstMs : Long.MIN_VALUE;
    }
}
