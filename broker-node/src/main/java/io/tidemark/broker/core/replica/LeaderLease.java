package io.tidemark.broker.core.replica;

import io.tidemark.model.MonoTime;

/**
 * The time until which this broker may assume that the controllers have not replaced it as a leader (B6). It counts
 * from the moment at which an answered heartbeat was sent, and is shorter than the broker session that this heartbeat
 * renewed.
 *
 * <p>All replicas of a broker share one lease, so that renewing it for thousands of them costs nothing. One thread
 * renews it and the partition loops read it; a loop that reads an old value only errs on the side of refusing.
 *
 * <p>No safety rule depends on the lease: it bounds how long a leader that was replaced without its knowledge answers
 * clients.
 */
public final class LeaderLease {
    private final long lengthMs;
    private volatile long untilMs;

    private LeaderLease(long lengthMs, long untilMs) {
        this.lengthMs = lengthMs;
        this.untilMs = untilMs;
    }

    /**
     * Creates a lease that is not granted yet. {@code lengthMs}: session timeout less heartbeat interval, milliseconds,
     * above 0.
     */
    public static LeaderLease of(long lengthMs) {
        return new LeaderLease(lengthMs, FollowerProgress.NEVER);
    }

    /** Creates a lease that never runs out, for replicas without controllers. */
    public static LeaderLease endless() {
        return new LeaderLease(Long.MAX_VALUE / 4, Long.MAX_VALUE);
    }

    /**
     * Renews the lease: the active controller answered a heartbeat that was sent at {@code sent}. Called on one thread
     * only.
     */
    public void answered(MonoTime sent) {
        untilMs = Math.max(untilMs, sent.ms() + lengthMs);
    }

    /** True if the lease has not run out. */
    public boolean runs(MonoTime now) {
        return runs(now.ms());
    }

    boolean runs(long nowMs) {
        return nowMs < untilMs;
    }

    /** When the lease runs out or has run out, monotonic milliseconds. */
    long untilMs() {
        return untilMs;
    }

    long lengthMs() {
        return lengthMs;
    }
}
