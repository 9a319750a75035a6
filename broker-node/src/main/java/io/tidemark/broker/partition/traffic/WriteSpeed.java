package io.tidemark.broker.partition.traffic;

/**
 * Judges whether a broker's disks are slow, for the balancer (R7.115). A write goes to the page cache and usually takes
 * some microseconds. If most writes take a millisecond, they hold up the loops, and a leader with many requests cannot
 * keep up. A periodic job derives each value from the last with {@link #next}.
 *
 * @param writes the count of all writes at the last verdict; {@code slowWrites} is that of the slow ones
 */
public record WriteSpeed(boolean slow, long writes, long slowWrites) {
    public static final WriteSpeed FIRST = new WriteSpeed(false, 0, 0);

    /** A verdict needs this many new writes. */
    private static final int SAMPLES = 50;

    private static final long BYTES_PER_MS = 128 << 10;

    /** @param tookMs the difference of two readings of a clock with whole milliseconds */
    public static boolean isSlow(long bytes, long tookMs) {
        return tookMs > bytes / BYTES_PER_MS;
    }

    /** Takes the counts since the start. A broker becomes slow above three slow writes in four, and stays so above one. */
    public WriteSpeed next(long allWrites, long allSlowWrites) {
        long added = allWrites - writes;
        return added < SAMPLES
                ? this
                : new WriteSpeed(4 * (allSlowWrites - slowWrites) > (slow ? 1 : 3) * added, allWrites, allSlowWrites);
    }
}
