package io.tidemark.broker.replica;

/**
 * Measures how long one offset needs to reach a place where another offset has been, such as the log end offset of a
 * follower behind those of the other replicas. It takes one sample at a time, and adds up late samples in a row. Times
 * are monotonic milliseconds.
 */
final class Lateness {
    static final long NO_SAMPLE = -1;

    /** The offset that ends the open sample; -1 if none is open. */
    private long target = -1;

    private long openedMs;
    private long reached;
    private long rowMs;
    private int row;

    /**
     * Ends the open sample if {@code own} has got there, and opens the next one if it is below {@code ahead}. An offset that rises without having been behind gives a sample of 0.
     *
     * @param toleranceMs a longer sample is late
     * @return the sample that has ended, or {@link #NO_SAMPLE}
     */
    long follow(long own, long ahead, long toleranceMs, long nowMs) {
        long sample = NO_SAMPLE;
        if (open() ? own >= target : own > reached) {
            sample = openMs(nowMs);
            target = -1;
            rowMs = sample > toleranceMs ? rowMs + sample : 0;
            row = sample > toleranceMs ? row + 1 : 0;
        }
        reached = own;
        if (!open() && own < ahead) {
            target = ahead;
            openedMs = nowMs;
        }
        return sample;
    }

    private boolean open() {
        return target >= 0;
    }

    /** The age of the open sample; 0 if there is none. */
    long openMs(long nowMs) {
        return open() ? nowMs - openedMs : 0;
    }

    /** The number of late samples in a row. */
    int row() {
        return row;
    }

    /** The time of the late samples in a row, together with the open one. */
    long totalMs(long nowMs) {
        return rowMs + openMs(nowMs);
    }

    /** When the open sample is late and the total is above the bound; {@link Long#MAX_VALUE} if no sample is open. */
    long exceedsAtMs(long toleranceMs, long boundMs) {
        return open() ? openedMs + Math.max(toleranceMs, boundMs - rowMs) + 1 : Long.MAX_VALUE;
    }

    /** Drops all lateness up to now. */
    void forgive(long nowMs) {
        openedMs = nowMs;
        rowMs = 0;
        row = 0;
    }
}
