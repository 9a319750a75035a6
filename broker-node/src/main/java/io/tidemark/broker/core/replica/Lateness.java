package io.tidemark.broker.core.replica;

/**
 * Measures how long one offset needs to reach a place where another offset has been, such as the log end offset of a
 * follower behind those of the other replicas. It takes one sample at a time. Late samples in a row make one
 * <em>delay</em>, which ends with a sample that is in time. Times are monotonic milliseconds.
 */
final class Lateness {
    static final long NO_SAMPLE = -1;

    private final long idleMs;

    /** The offset that ends the open sample; -1 if none is open. */
    private long target = -1;

    private long openedMs;
    private long closedMs;
    /** The value of the measured offset at the last call. */
    private long reached;
    /** The total length of the late samples in a row; {@link #row} is their number. */
    private long rowMs;

    private int row;
    private long longestMs;

    /** The longest delay that has ended since the last call of {@link #takeEndedMs}. */
    private long endedMs;

    /** @param idleMs a delay is dropped if no sample follows within this time */
    Lateness(long idleMs) {
        this.idleMs = idleMs;
    }

    /**
     * Ends the open sample if {@code own} has got there, and opens the next one if it is below {@code ahead}. An offset
     * that rises without having been behind gives a sample of 0.
     *
     * @param toleranceMs a longer sample is late
     * @return the sample that has ended, or {@link #NO_SAMPLE}
     */
    long follow(long own, long ahead, long toleranceMs, long nowMs) {
        if (!open() && row > 0 && nowMs - closedMs > idleMs) {
            forgive(nowMs);
        }
        long sample = NO_SAMPLE;
        if (open() ? own >= target : own > reached) {
            sample = openMs(nowMs);
            target = -1;
            closedMs = nowMs;
            if (sample > toleranceMs) {
                longestMs = row == 0 ? sample : Math.max(longestMs, sample);
                rowMs += sample;
                row++;
            } else {
                endDelay();
            }
        }
        reached = own;
        if (!open() && own < ahead) {
            target = ahead;
            openedMs = nowMs;
        }
        return sample;
    }

    boolean open() {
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

    /** The length of the present delay: the late samples in a row, together with the open one. */
    long totalMs(long nowMs) {
        return rowMs + openMs(nowMs);
    }

    /** True if no single sample makes up half of the present delay, so that the delay is not one stall. */
    boolean steady(long nowMs) {
        return row > 0 && 2 * Math.max(longestMs, openMs(nowMs)) < totalMs(nowMs);
    }

    void endDelay() {
        endedMs = Math.max(endedMs, rowMs);
        rowMs = 0;
        row = 0;
    }

    /** Returns the longest delay that has ended since the last call; 0 if none has. */
    long takeEndedMs() {
        long taken = endedMs;
        endedMs = 0;
        return taken;
    }

    /**
     * Takes back the time that has just passed, because another replica has caused that part of the delay.
     *
     * @param earlierMs how much earlier that time may have begun; only samples that have ended get this allowance
     */
    void excuse(long ms, long earlierMs, long nowMs) {
        long ofOpenMs = Math.min(ms, openMs(nowMs));
        openedMs += ofOpenMs;
        if (ms > ofOpenMs) {
            long leftMs = ms - ofOpenMs + earlierMs;
            rowMs = Math.max(0, rowMs - leftMs);
            row = rowMs == 0 ? 0 : row;
            endedMs = Math.max(0, endedMs - leftMs);
        }
    }

    /** Drops all lateness up to now. */
    void forgive(long nowMs) {
        openedMs = nowMs;
        rowMs = 0;
        row = 0;
        endedMs = 0;
    }
}
