package io.tidemark.broker.core.mirror;

/**
 * Decides which log start offset of the source a copy adopts, or <i>believes</i>: the lowest that the source has named
 * during a whole period (M13). A Kafka with tiered storage can name one that is too high for a moment, and a deletion
 * cannot be undone.
 */
final class SourceStart {
    private final long periodMs;
    private long latest;
    private long believed;
    /** The lowest offset that the source has named since {@link #sinceMs}. */
    private long candidate;

    private long sinceMs;

    SourceStart(long periodMs) {
        this.periodMs = periodMs;
    }

    void named(long offset, long nowMs) {
        latest = Math.max(0, offset);
        believed = Math.min(believed, latest);
        candidate = Math.min(candidate, latest);
        heldUntil(nowMs);
    }

    /**
     * Notes that the source still had its last named log start offset at that time. Time without an answer does not
     * count.
     */
    void heldUntil(long contactMs) {
        if (candidate == believed || contactMs >= sinceMs + periodMs) {
            believed = candidate;
            candidate = latest;
            sinceMs = contactMs;
        }
    }

    long latest() {
        return latest;
    }

    long believed(CopyTerms terms) {
        return terms.switching() ? latest : believed;
    }
}
