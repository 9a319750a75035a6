package io.tidemark.broker.replica;

/**
 * Finds out that a leader itself is slow, from its own pauses or from the delay of its fastest follower (B25). A change
 * of leader costs more than one of the ISR, so it takes more evidence. Times are monotonic milliseconds.
 */
final class LeaderPace {
    private static final int LATE_IN_A_ROW = 8;

    private final long leastBoundMs;
    private final Lateness fastest = new Lateness();
    private final Pauses pauses;

    private int inTime;
    private double usualMs;

    /** The first and the last sample that was in time: when it ended, and the log end offset then. */
    private long firstMs;

    private long firstEnd;
    private long lastMs;
    private long lastEnd;

    LeaderPace(long leastBoundMs, long nowMs) {
        this.leastBoundMs = leastBoundMs;
        this.pauses = new Pauses(leastBoundMs, nowMs);
    }

    void observe(long fastestFollower, long end, long nowMs) {
        long sample = fastest.follow(fastestFollower, end, Math.max(2 * leastBoundMs / 5, (long) (8 * usualMs)), nowMs);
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
     */
    String verdict(long lateMs, long end, long nowMs) {
        if (lateMs > leastBoundMs / 2 && pauses.add(lateMs, nowMs)) {
            return "it stood still repeatedly, last for " + lateMs + " ms";
        }
        // Followers that were never fast, or that have much more to fetch now, would be no faster with another leader.
        boolean surge = (double) (end - lastEnd) * (lastMs - firstMs) > 4.0 * (lastEnd - firstEnd) * (nowMs - lastMs);
        if (inTime < UsualDelay.SAMPLES
                || surge
                || fastest.row() < LATE_IN_A_ROW
                || fastest.totalMs(nowMs) < 20 * leastBoundMs) {
            return null;
        }
        return "all followers need " + fastest.totalMs(nowMs) / fastest.row() + " ms for its records instead of "
                + Math.round(usualMs) + " ms";
    }
}
