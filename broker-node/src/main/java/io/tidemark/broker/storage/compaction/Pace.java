package io.tidemark.broker.storage.compaction;

/** Sets the pause between two slices of compaction, so that it takes what the partition loops leave (G1.56). */
public final class Pace {
    /** Pauses of 19 times the work leave the cleaner 5 % of a core. */
    private static final double SLOWEST = 19;

    private static final double FASTEST = 1.0 / 16;
    private static final long WINDOW_NANOS = 100_000_000;

    private double pausePerWork = 1;
    private long windowNanos;
    private boolean lateInWindow;

    /**
     * Returns the pause after a slice, in nanoseconds.
     *
     * @param late true if a partition loop was late since the last slice
     * @param urgent true if the cleaner needs at least half of a core
     * @param leastNanos the time that the slice and its pause must take, by the limit for bytes per second
     */
    public long pauseAfter(long workNanos, boolean late, boolean urgent, long leastNanos) {
        if (late && !lateInWindow) {
            pausePerWork = Math.min(SLOWEST, 2 * pausePerWork);
            lateInWindow = true;
        }
        long pause =
                Math.max((long) (workNanos * Math.min(pausePerWork, urgent ? 1 : SLOWEST)), leastNanos - workNanos);
        windowNanos += workNanos + pause;
        if (windowNanos >= WINDOW_NANOS) {
            pausePerWork = lateInWindow ? pausePerWork : Math.max(FASTEST, pausePerWork / 2);
            windowNanos = 0;
            lateInWindow = false;
        }
        return pause;
    }
}
