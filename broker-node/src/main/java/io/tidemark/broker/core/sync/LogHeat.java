package io.tidemark.broker.core.sync;

/**
 * Decides whether a log is <em>hot</em>, and so syncs its own segment instead of using the journal (J12). A few logs with large
 * batches then write their bytes once. The share of the disk's bytes bounds their number. Times are monotonic milliseconds.
 *
 * <p>The rule looks only at what was written. The bytes that wait for a sync would depend on its last decision.
 */
public final class LogHeat {
    private static final long WINDOW_MS = 1_000;

    /** A log becomes hot with this part of its directory's bytes. */
    private static final int SHARE = 8;

    /** On a disk with slower frames, seeks cost more than bytes. */
    private static final long SLOW_FRAME_MICROS = 5_000;

    private long begunMs;
    private long directoryBytesBefore = -1;
    private long bytes;
    private long batches;
    private boolean hot;

    public boolean hot() {
        return hot;
    }

    /** Counts a write. Returns true if {@link #judge} is due. */
    public boolean wrote(int written, int count, long nowMs) {
        bytes += written;
        batches += count;
        return directoryBytesBefore < 0 || nowMs - begunMs >= WINDOW_MS;
    }

    /**
     * Ends a window. A hot log cools at half of the bytes that have made it hot.
     *
     * @param directoryBytes the bytes that all logs of the directory have written so far
     * @param leastBytes the bytes a second that make a log hot, if its batches have {@code leastBatchBytes} on average
     */
    public void judge(long nowMs, long directoryBytes, long frameMicros, long leastBytes, int leastBatchBytes) {
        long weighed = hot ? 2 * bytes : bytes;
        hot = directoryBytesBefore >= 0
                && frameMicros <= SLOW_FRAME_MICROS
                && bytes >= batches * leastBatchBytes
                && weighed * WINDOW_MS >= leastBytes * (nowMs - begunMs)
                && weighed * SHARE >= directoryBytes - directoryBytesBefore;
        begunMs = nowMs;
        directoryBytesBefore = directoryBytes;
        bytes = 0;
        batches = 0;
    }
}
