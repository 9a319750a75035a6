package io.tidemark.broker.core.mirror;

/**
 * Follows the last offsets of a compacted copy, since its end was last outside all transactions (M20). The source had
 * those records when they were fetched, and it keeps their markers for at least {@code delete.retention.ms} longer. So a
 * gap can hide such a marker only after that time.
 */
final class OpenStretch {
    /** The first of these offsets. A new leader does not know it, and takes the whole log. */
    private long from;
    /** The wall-clock time of the response before the one that brought that offset. */
    private long sinceMs;
    /** The lowest delete.retention.ms since then; 0 at a new leader, which does not know the time either. */
    private long keptMs;

    private long lastResponseMs;
    private boolean overdue;

    OpenStretch(long wallMs) {
        this.lastResponseMs = wallMs;
    }

    /** Notes a response whose batches will follow {@code end}, at which a transaction is {@code open} or not. */
    void beforeAppend(long end, boolean open, long tombstonesMs, long wallMs) {
        if (open) {
            keptMs = Math.min(keptMs, tombstonesMs);
        } else {
            from = end;
            sinceMs = lastResponseMs;
            keptMs = tombstonesMs;
        }
        lastResponseMs = wallMs;
        overdue = open && wallMs - sinceMs >= keptMs;
    }

    /** Returns the first offset whose marker a gap in that response may hide, or {@link Doubt#NEVER}. */
    long markersMayLackFrom() {
        return overdue ? from : Doubt.NEVER;
    }
}
