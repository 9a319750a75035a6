package io.tidemark.broker.replica;

/**
 * Adds up the pauses of a leader, and finds out whether it stands still for more than a quarter of the time (B25). A
 * single pause is never enough, because it is over when the leader notices it. Times are monotonic milliseconds.
 */
final class Pauses {
    private final long leastBoundMs;

    /** The pauses before the last one, less a third of the time in which the leader ran between them. */
    private long earlierMs;

    private long lastMs;
    private long lastEndedMs;

    /** The time from the end of the pause before the last one to the end of the last one. */
    private long spanMs;

    Pauses(long leastBoundMs, long nowMs) {
        this.leastBoundMs = leastBoundMs;
        this.lastEndedMs = nowMs;
    }

    /**
     * Adds a pause that has just ended, and returns true if the pauses are too long together. Several ticks may report
     * the same pause, or a part of it such as one write; the longest report counts.
     */
    boolean add(long pauseMs, long nowMs) {
        if (nowMs - lastEndedMs > leastBoundMs / 2) {
            earlierMs = totalMs();
            spanMs = nowMs - lastEndedMs;
            lastEndedMs = nowMs;
            lastMs = 0;
        }
        lastMs = Math.max(lastMs, Math.min(pauseMs, spanMs));
        return totalMs() > 10 * leastBoundMs;
    }

    private long totalMs() {
        return Math.max(0, earlierMs - (spanMs - lastMs) / 3) + Math.min(lastMs, 9 * leastBoundMs);
    }
}
