package io.tidemark.broker.core.replica;

/**
 * Adds up the pauses of a partition's leader, so that {@link LeaderPace} can tell when it should hand over its
 * leadership. The sum grows if the leader is blocked for more than a quarter of the time (B25). A single pause is never
 * enough, because it is over when the leader notices it. Times are monotonic milliseconds.
 */
final class Pauses {
    private final SlowLimits limits;

    /** The pauses before the last one, less a third of the time in which the leader ran between them. */
    private long earlierMs;

    private long lastMs;
    private long lastEndedMs;

    /** The time from the end of the pause before the last one to the end of the last one. */
    private long spanMs;

    Pauses(SlowLimits limits, long nowMs) {
        this.limits = limits;
        this.lastEndedMs = nowMs;
    }

    /**
     * Adds a pause that has just ended, and returns the sum. Several ticks may report the same pause, or a part of it
     * such as one write; the longest report counts.
     */
    long add(long pauseMs, long nowMs) {
        if (nowMs - lastEndedMs > limits.pauseMs()) {
            earlierMs = totalMs();
            spanMs = nowMs - lastEndedMs;
            lastEndedMs = nowMs;
            lastMs = 0;
        }
        lastMs = Math.max(lastMs, Math.min(pauseMs, spanMs));
        return totalMs();
    }

    private long totalMs() {
        return Math.max(0, earlierMs - (spanMs - lastMs) / 3) + Math.min(lastMs, limits.shareMs());
    }
}
