package io.tidemark.broker.core.mirror;

/**
 * Measures how far a copy is behind its source in time, without comparing the clocks of two clusters. It follows one high
 * watermark of the source at a time until the copy has committed it, so the result is an upper bound.
 */
final class SourceDelay {
    /** The source's last high watermark, or -1, and the time at which the source first named it. */
    private long latest = -1;

    private long latestMs;
    /** The high watermark that the copy is to reach next, and its time. */
    private long target = -1;

    private long targetMs;
    /** The copy has all records that the source had named before this time. */
    private long completeMs;

    void named(long sourceHighWatermark, long ownHighWatermark, long nowMs) {
        if (sourceHighWatermark != latest) {
            if (ownHighWatermark >= latest) {
                target = -1;
                targetMs = nowMs;
            }
            latest = sourceHighWatermark;
            latestMs = nowMs;
        }
        if (ownHighWatermark >= target) {
            completeMs = targetMs;
            target = latest;
            targetMs = latestMs;
        }
    }

    long sourceHighWatermark() {
        return latest;
    }

    long delayMs(long ownHighWatermark, long nowMs) {
        return ownHighWatermark >= latest ? 0 : nowMs - (ownHighWatermark >= target ? targetMs : completeMs);
    }
}
