package io.tidemark.broker.core.replica;

/**
 * Finds out that a leader itself is slow, from its own pauses or from the delay of its fastest follower (B25). A change
 * of leader costs more than one of the ISR, so it takes more evidence. Times are monotonic milliseconds.
 */
final class LeaderPace {
    private static final int LATE_IN_A_ROW = 8;

    private final SlowLimits limits;
    private final Lateness fastest = new Lateness(Long.MAX_VALUE);
    private final Pauses pauses;

    private int inTime;
    private double usualMs;

    /** The first and the last sample that was in time: when it ended, and the log end offset then. */
    private long firstMs;

    private long firstEnd;
    private long lastMs;
    private long lastEnd;

    LeaderPace(SlowLimits limits, long nowMs) {
        this.limits = limits;
        this.pauses = new Pauses(limits, nowMs);
    }

    /** @param distanceMs the allowance of the farthest follower, which is the fastest once the near ones have left */
    void observe(long fastestFollower, long end, long distanceMs, long nowMs) {
        long toleranceMs = Math.max(2 * limits.leastToleranceMs(), (long) (8 * usualMs)) + distanceMs;
        long sample = fastest.follow(fastestFollower, end, toleranceMs, nowMs);
        if (sample != Lateness.NO_SAMPLE && fastest.row() == 0) {
            if (inTime == 0) {
                firstMs = nowMs;
                firstEnd = end;
            }
            inTime = Math.min(UsualDelay.SAMPLES, inTime + 1);
            usualMs += (sample - usualMs) / inTime;
            lastMs = nowMs;
            lastEnd = end;
        }
    }

    /**
     * Returns the reason to give up the leadership, or null.
     *
     * @param lateMs by how much the present tick is late
     * @param seenMs the longest recent delay of a single follower; a follower with such pauses is no better leader
     * @param reportedMs the longest recent pause that the calmest follower has reported
     * @param commonMs the longest recent delay of all followers together, or of this leader
     */
    String verdict(long lateMs, long seenMs, long reportedMs, long commonMs, long end, long nowMs) {
        long followersMs = Math.max(seenMs, reportedMs);
        if (lateMs > Math.max(limits.pauseMs(), limits.harmlessMs(followersMs))
                && pauses.add(lateMs, nowMs) > limits.handOverMs(followersMs)) {
            return "it stood still repeatedly, last for " + lateMs + " ms";
        }
        if (lateMs > limits.leastToleranceMs()) {
            // The followers have waited for this loop, and the pauses count that already.
            fastest.forgive(nowMs);
        }
        // Followers that were never fast, or that have much more to fetch now, would be no faster with another leader.
        boolean surge = (double) (end - lastEnd) * (lastMs - firstMs) > 4.0 * (lastEnd - firstEnd) * (nowMs - lastMs);
        if (inTime < UsualDelay.SAMPLES
                || surge
                || fastest.row() < LATE_IN_A_ROW
                || fastest.totalMs(nowMs) < limits.handOverMs(Math.max(followersMs, commonMs))) {
            return null;
        }
        long neededMs = fastest.totalMs(nowMs) / fastest.row();
        // Followers whose own pauses explain the delay are slow themselves.
        return neededMs <= limits.harmlessMs(reportedMs)
                ? null
                : "all followers need " + neededMs + " ms for its records instead of " + Math.round(usualMs) + " ms";
    }
}
