package io.tidemark.broker.partition.traffic;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the rate of throttled replication (R4.23). All loops of a broker share one quota. At most one second of unused
 * rate is saved up. A single transfer may exceed what is left; the next one then waits until the excess is paid off by
 * time. May be called on any thread.
 */
public final class ReplicationQuota {
    /** The rate of a quota that limits nothing. */
    public static final long UNLIMITED = Long.MAX_VALUE;

    private static final long NANOS_PER_MS = 1_000_000;
    private static final long NANOS_PER_SECOND = 1_000_000_000;
    /** The longest time before a throttled replica tries again, because the rate may have changed. */
    private static final long LONGEST_WAIT_MS = 500;

    private static final double LONGEST_DEBT_NANOS = 3_600e9;

    /** A follower fetches the bytes of this time at once, but not less than {@link #LEAST_PORTION}. */
    private static final long PORTION_MS = 10;

    private static final long LEAST_PORTION = 64 << 10;

    private volatile long bytesPerSecond = UNLIMITED;
    /**
     * The time at which everything transferred so far is paid off, monotonic nanoseconds. Transfers are allowed from
     * then on.
     */
    private final AtomicLong paidUntil = new AtomicLong(Long.MIN_VALUE);

    private final long savedNanos;

    public ReplicationQuota() {
        this(1_000);
    }

    /** @param savedMs how much unused rate is saved up, in place of one second */
    ReplicationQuota(long savedMs) {
        this.savedNanos = savedMs * NANOS_PER_MS;
    }

    /** Like {@link #rate}, for a rate that changes all the time: what is to be paid off stays. */
    void adjust(long bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
    }

    /** @param bytesPerSecond zero or more; a changed rate cancels what is still to be paid off */
    public void rate(long bytesPerSecond) {
        if (this.bytesPerSecond != bytesPerSecond) {
            this.bytesPerSecond = bytesPerSecond;
            paidUntil.set(Long.MIN_VALUE);
        }
    }

    public long rate() {
        return bytesPerSecond;
    }

    /** True if another transfer may start now; {@code nowMs} is monotonic. */
    public boolean open(long nowMs) {
        return bytesPerSecond == UNLIMITED || bytesPerSecond > 0 && paidUntil.get() <= nowMs * NANOS_PER_MS;
    }

    /**
     * How much one partition should fetch. The portion grows with the unused rate, so that a follower with long round
     * trips reaches the rate too.
     */
    public int portion(int mostBytes, long nowMs) {
        long unusedMs = Math.min(savedNanos / NANOS_PER_MS, nowMs - paidUntil.get() / NANOS_PER_MS);
        double bytes = bytesPerSecond / 1e3 * Math.max(PORTION_MS, unusedMs);
        return (int) Math.min(mostBytes, Math.max(LEAST_PORTION, bytes));
    }

    /** The least time between two fetches: half that of a portion, because some fetches bring less. */
    public long spacingMs(int mostBytes) {
        return Math.min(PORTION_MS, 1_000L * mostBytes / Math.max(1, bytesPerSecond)) / 2;
    }

    /** When to try again after a refusal: after {@code nowMs}, and soon enough to notice a changed rate. */
    public long askAgainMs(long nowMs) {
        long paidMs = bytesPerSecond == 0 ? Long.MAX_VALUE : paidUntil.get() / NANOS_PER_MS + 1;
        return Math.min(Math.max(paidMs, nowMs + 1), nowMs + LONGEST_WAIT_MS);
    }

    /** Charges a transfer of {@code bytes} to the quota. */
    public void moved(long bytes, long nowMs) {
        long rate = bytesPerSecond;
        if (rate == UNLIMITED || rate == 0) {
            return;
        }
        long cost = (long) Math.min(LONGEST_DEBT_NANOS, (double) bytes / rate * NANOS_PER_SECOND);
        long kept = nowMs * NANOS_PER_MS - savedNanos;
        paidUntil.updateAndGet(until -> Math.max(until, kept) + cost);
    }
}
