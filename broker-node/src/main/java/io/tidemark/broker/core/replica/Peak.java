package io.tidemark.broker.core.replica;

/**
 * Remembers the longest recent delay of a replica, or of the ISR as a whole. {@link SlowWatch} allows the other
 * replicas more time by it (B24). The value fades, and one delay can only double it, so that a single long pause does
 * not hide a slow replica afterwards. Times are monotonic milliseconds.
 */
final class Peak {
    /** The value falls to a half within this time, and to a quarter within three times as long. */
    private static final long HALVED_MS = 20_000;

    private final long firstCeilingMs;
    private long ceilingMs;
    private long peakMs;
    private long raisedMs = FollowerProgress.NEVER;

    /** @param firstCeilingMs the most that a single delay counts after a calm time */
    Peak(long firstCeilingMs) {
        this.firstCeilingMs = firstCeilingMs;
    }

    /** Adds a delay that has just ended. Delays that overlap are reports of the same one. */
    void add(long delayMs, long nowMs) {
        long fadedMs = ms(nowMs);
        if (delayMs > fadedMs) {
            if (nowMs - delayMs >= raisedMs) {
                ceilingMs = Math.max(firstCeilingMs, 2 * fadedMs);
            }
            peakMs = Math.min(delayMs, ceilingMs);
            raisedMs = nowMs;
        }
    }

    long ms(long nowMs) {
        return peakMs * HALVED_MS / (HALVED_MS + nowMs - raisedMs);
    }

    void clear() {
        peakMs = 0;
    }
}
