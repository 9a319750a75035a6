package io.tidemark.broker.core.replica;

/**
 * Holds the limits for slow replicas (B24, B25). Each grows with {@code replica.slow.time.min.ms} and with the
 * <em>noise</em>: the longest recent delay of the replicas other than the one that is judged. On machines at full load
 * all replicas are late now and then, and none is slow for that. Times are milliseconds.
 *
 * @param unitMs the value of the key, which is L in the rules
 */
record SlowLimits(long unitMs) {
    /** A replica may always be this far behind the others. */
    long leastToleranceMs() {
        return unitMs / 5;
    }

    /** The time between two ticks while records arrive or a replica is behind. */
    long lookMs() {
        return 1 + 2 * unitMs / 3;
    }

    /** A tick that is later than this shows a pause of the leader. */
    long pauseMs() {
        return unitMs / 2;
    }

    Peak newPeak() {
        return new Peak(4 * unitMs);
    }

    /** A delay up to this length is no evidence. One of about a second is, unless the others have such delays too. */
    long harmlessMs(long noiseMs) {
        return noiseMs + Math.min(noiseMs, 3 * unitMs);
    }

    /**
     * A single delay makes a replica slow if it is longer than this. A replica that still makes progress gets more
     * time, because under load one replica is often a little behind for a while.
     *
     * @param steps the number of late samples that have ended during the delay
     */
    long singleMs(long noiseMs, int steps) {
        return 11 * unitMs + noiseMs * Math.min(12, 3 + steps);
    }

    /** Several delays make a replica slow if they add up to more than this. */
    long repeatedMs() {
        return 12 * unitMs;
    }

    /**
     * The most that one delay adds to such a sum, so that a hiccup after a long delay does not count as a second one.
     */
    long shareMs() {
        return 9 * unitMs;
    }

    /** The probation of a replica starts again at this sum. It is below that for leaving, so that no replica flaps. */
    long relapseMs() {
        return 5 * unitMs;
    }

    /** The leader is slow if its pauses, or the delays of all its followers, add up to more than this. */
    long handOverMs(long noiseMs) {
        return 20 * unitMs + 8 * noiseMs;
    }
}
