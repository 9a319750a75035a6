package io.tidemark.broker.core.replica;

/**
 * Decides when a follower sends further fetches to a far leader (RK11). With one fetch in flight, a record that arrives
 * just after an answer waits a whole round trip for the next fetch. So while records flow, a fetch leaves five times in each
 * round trip. Times are monotonic milliseconds.
 */
public final class FetchOverlap {
    /** A shorter wait is not worth the further requests. */
    static final long LEAST_ROUND_TRIP_MS = 10;

    private static final int IN_A_ROUND_TRIP = 5;

    /** Fetches overlap for this many round trips after the last records. */
    private static final int ROUND_TRIPS = 10;

    private long endsMs = Long.MIN_VALUE;
    private long gapMs;
    private long sentMs;

    /** Called when records arrive for a partition whose leader is so far away. */
    public void recordsCame(long roundTripMs, long nowMs) {
        if (roundTripMs >= LEAST_ROUND_TRIP_MS) {
            endsMs = nowMs + ROUND_TRIPS * roundTripMs;
            gapMs = roundTripMs / IN_A_ROUND_TRIP;
        }
    }

    public void sent(long nowMs) {
        sentMs = nowMs;
    }

    public boolean isOn(long nowMs) {
        return nowMs < endsMs;
    }

    /** Returns when the next fetch is due, even if no position has moved. */
    public long nextMs() {
        return sentMs + gapMs;
    }
}
