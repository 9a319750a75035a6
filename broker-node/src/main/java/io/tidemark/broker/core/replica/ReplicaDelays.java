package io.tidemark.broker.core.replica;

/**
 * Adds up the delays of one replica for the leader's {@link SlowWatch}, and says whether they make it slow (B24). The
 * sum falls by a quarter of the time in which the replica keeps up. Noise is the longest recent delay of the other
 * replicas. Times are monotonic milliseconds.
 */
final class ReplicaDelays {
    enum Verdict {
        NONE,
        /** The replica has stood still once, for long. */
        ONCE,
        /** It is late with one record after the other. */
        STEADILY,
        /** It has several delays within a short time. */
        REPEATEDLY
    }

    private final SlowLimits limits;
    private final Lateness lateness;
    private final Peak peak;
    /** The sum of the delays that have ended, as of the time {@link #summedMs}. */
    private long sumMs;

    private long summedMs;

    ReplicaDelays(SlowLimits limits) {
        this.limits = limits;
        this.lateness = new Lateness(limits.repeatedMs());
        this.peak = limits.newPeak();
    }

    /** The present delay. */
    Lateness lateness() {
        return lateness;
    }

    /** The longest recent delay, which is noise for the other replicas. */
    Peak peak() {
        return peak;
    }

    /** Counts the delay that has ended, if there is one. Called on a tick, when the leader knows of its own pauses. */
    void count(long noiseMs, long nowMs) {
        long endedMs = lateness.takeEndedMs();
        peak.add(endedMs, nowMs);
        if (endedMs > limits.harmlessMs(noiseMs)) {
            sumMs = Math.min(limits.repeatedMs(), earlierMs(nowMs - endedMs) + Math.min(endedMs, limits.shareMs()));
            summedMs = nowMs;
        }
    }

    /** Returns the rest of the sum when a delay begins at {@code beganMs}. */
    private long earlierMs(long beganMs) {
        return Math.max(0, sumMs - Math.max(0, beganMs - summedMs) / 4);
    }

    /** The present delay together with the earlier ones; 0 if the present one is harmless. */
    long totalMs(long toleranceMs, long noiseMs, long nowMs) {
        long presentMs = lateness.totalMs(nowMs);
        return presentMs > Math.max(toleranceMs, limits.harmlessMs(noiseMs))
                ? earlierMs(nowMs - presentMs) + presentMs
                : 0;
    }

    Verdict verdict(long toleranceMs, long noiseMs, long nowMs) {
        boolean steady = lateness.steady(nowMs);
        if (!steady && lateness.openMs(nowMs) <= toleranceMs) {
            // The stall is over, so leaving would not help the producers.
            return Verdict.NONE;
        }
        long presentMs = lateness.totalMs(nowMs);
        long totalMs = totalMs(toleranceMs, noiseMs, nowMs);
        // A small rest of the sum must not take away what the noise allows for a single delay.
        if (totalMs - presentMs > limits.harmlessMs(noiseMs) / 2 && totalMs > limits.repeatedMs()) {
            return Verdict.REPEATEDLY;
        }
        if (presentMs <= limits.singleMs(noiseMs, lateness.row())) {
            return Verdict.NONE;
        }
        return steady ? Verdict.STEADILY : Verdict.ONCE;
    }

    /** The replica leaves the ISR. The earlier delays are paid for with that, and do not prolong its probation. */
    void leaves() {
        sumMs = 0;
    }

    /** Drops the present delay and the sum. */
    void forgive(long nowMs) {
        lateness.forgive(nowMs);
        sumMs = 0;
    }
}
