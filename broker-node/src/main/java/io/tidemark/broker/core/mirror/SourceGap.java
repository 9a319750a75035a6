package io.tidemark.broker.core.mirror;

/**
 * Measures for how long the source's log has had no batch between the copy's end and its high watermark, as when Kafka has compacted its
 * last records away (M12). No single response proves that.
 */
final class SourceGap {
    private long from = -1;
    private long to = -1;
    private long sinceMs;
    private int epoch;

    /** Notes a response that had room for any batch of these offsets, and brought none. Returns the time since the first. */
    long seenForMs(long offset, long highWatermark, int leaderEpoch, long nowMs) {
        if (offset != from || highWatermark != to || leaderEpoch != epoch) {
            from = offset;
            to = highWatermark;
            epoch = leaderEpoch;
            sinceMs = nowMs;
        }
        return nowMs - sinceMs;
    }
}
