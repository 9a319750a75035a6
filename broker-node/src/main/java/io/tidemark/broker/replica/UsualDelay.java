package io.tidemark.broker.replica;

/**
 * Learns how long the ISR without its slowest member needs for a record, and derives the limits for that member (B24).
 * The limits rise at once when all replicas are delayed, as on a cluster under full load, and fall slowly. Times are milliseconds.
 */
final class UsualDelay {
    /** The mean follows about this many samples, and no replica is judged before they were taken. */
    static final int SAMPLES = 16;

    /** The peak falls to a third within about this time. */
    private static final double PEAK_MEMORY_MS = 4_000;

    private final long leastBoundMs;
    private int samples;
    private double meanMs;
    private double peakMs;
    private long sampledMs;

    UsualDelay(long leastBoundMs) {
        this.leastBoundMs = leastBoundMs;
    }

    void add(long sampleMs, long nowMs) {
        double faded = samples == 0 ? 0 : peakMs / (1 + (nowMs - sampledMs) / PEAK_MEMORY_MS);
        peakMs = Math.max(faded, sampleMs);
        sampledMs = nowMs;
        samples = Math.min(SAMPLES, samples + 1);
        meanMs += (sampleMs - meanMs) / samples;
    }

    boolean learned() {
        return samples == SAMPLES;
    }

    long meanMs() {
        return Math.round(meanMs);
    }

    /** A replica is late with a record if it is further behind the others than this. */
    long toleranceMs() {
        return Math.max(leastBoundMs / 5, (long) (4 * meanMs));
    }

    /** A replica is slow if it was late for this long, with one record or with several in a row. */
    long boundMs() {
        return Math.max(leastBoundMs, (long) Math.max(3 * peakMs, 20 * meanMs));
    }
}
