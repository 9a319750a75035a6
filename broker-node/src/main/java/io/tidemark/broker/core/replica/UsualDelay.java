package io.tidemark.broker.core.replica;

/**
 * Learns how long the ISR without its slowest member needs for a record (B24). Times are milliseconds. {@link
 * SlowWatch} takes from it how far a replica may lag before it counts as late.
 */
final class UsualDelay {
    /** The mean follows about this many samples, and no replica is judged before they were taken. */
    static final int SAMPLES = 16;

    private final SlowLimits limits;
    private int samples;
    private double meanMs;

    UsualDelay(SlowLimits limits) {
        this.limits = limits;
    }

    void add(long sampleMs) {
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
        return Math.max(limits.leastToleranceMs(), (long) (4 * meanMs));
    }
}
