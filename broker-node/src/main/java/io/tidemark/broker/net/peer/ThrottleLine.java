package io.tidemark.broker.net.peer;

import io.tidemark.broker.partition.traffic.ReplicationQuota;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Lets the throttled partitions of one loop fetch one after the other (R4.23). A quota is charged only when the records
 * arrive. If all partitions fetched whenever it is open, their records would come in one burst, and the replicas in
 * sync would wait behind them. Called on the partition loop only.
 *
 * @param <P> a partition
 */
final class ThrottleLine<P> {
    /** How often the line looks for partitions that its quota no longer limits. */
    private static final long SWEEP_MS = 500;

    private final ReplicationQuota quota;
    private final int mostBytes;
    private final Predicate<P> limited;
    private final Consumer<P> wake;

    /** In the order of their arrival. */
    private final Set<P> waiting = new LinkedHashSet<>();

    /** Partitions whose turn has come, and that have not fetched yet. */
    private final Set<P> called = new HashSet<>();

    private long nextTurnMs = Long.MIN_VALUE;
    private long nextSweepMs = Long.MIN_VALUE;

    /**
     * @param mostBytes the largest fetch of one partition
     * @param limited true while the quota applies to a partition
     * @param wake makes a partition try to fetch again
     */
    ThrottleLine(ReplicationQuota quota, int mostBytes, Predicate<P> limited, Consumer<P> wake) {
        this.quota = quota;
        this.mostBytes = mostBytes;
        this.limited = limited;
        this.wake = wake;
    }

    /** True if the partition may fetch one portion now. Otherwise it waits in the line. */
    boolean admits(P partition, long nowMs) {
        if (called.remove(partition) || waiting.isEmpty() && takeTurn(nowMs)) {
            return true;
        }
        waiting.add(partition);
        return false;
    }

    void remove(P partition) {
        waiting.remove(partition);
        called.remove(partition);
    }

    /** Wakes the partitions whose wait is over. */
    void advance(long nowMs) {
        if (!waiting.isEmpty() && nowMs >= nextSweepMs) {
            nextSweepMs = nowMs + SWEEP_MS;
            for (P free : waiting.stream().filter(limited.negate()).toList()) {
                waiting.remove(free);
                wake.accept(free);
            }
        }
        while (!waiting.isEmpty() && takeTurn(nowMs)) {
            P first = waiting.iterator().next();
            waiting.remove(first);
            called.add(first);
            wake.accept(first);
        }
    }

    /** When to call {@link #advance} next; {@link Long#MAX_VALUE} if no partition waits. */
    long nextDeadlineMs(long nowMs) {
        return waiting.isEmpty() ? Long.MAX_VALUE : Math.max(nextTurnMs, quota.askAgainMs(nowMs));
    }

    private boolean takeTurn(long nowMs) {
        if (nowMs < nextTurnMs || !quota.open(nowMs)) {
            return false;
        }
        nextTurnMs = nowMs + quota.spacingMs(mostBytes);
        return true;
    }
}
