package io.tidemark.broker.storage.log;

import io.tidemark.model.PartitionId;

/**
 * Decides when the active segment of a log is old enough for a new one to begin: at a batch by its timestamp, and
 * between batches by the clock (G2.2, G1.5).
 */
final class RollRule {
    private final PartitionId id;
    /** Base offset of the segment that {@link #beganMs} is about; -1 if none was looked at yet. */
    private long watched = -1;
    /** When the segment began, wall clock: at its first look, or with its first record if an earlier run wrote that. */
    private long beganMs;

    /** @param active the active segment that recovery has found */
    RollRule(PartitionId id, Segment active) {
        this.id = id;
        if (active.firstTimestamp >= 0) {
            watched = active.base();
            beganMs = active.firstTimestamp;
        }
    }

    /** True if a batch with this largest timestamp is too late for the segment. Never true without timestamps. */
    boolean tooLate(long timestamp, Segment active, LogSettings.Segments limits) {
        return active.firstTimestamp >= 0 && tooLong(timestamp - active.firstTimestamp, active, limits);
    }

    /**
     * True if the clock has left the segment behind, although no batch may come any more. The segment has the whole
     * time from its beginning on: otherwise a producer of records from last year would get a new one at every look.
     */
    boolean tooOld(long nowMs, Segment active, LogSettings.Segments limits) {
        if (active.size == 0 || active.base() != watched) {
            watched = active.base();
            beganMs = nowMs;
            return false;
        }
        return tooLong(nowMs - Math.max(beganMs, active.firstTimestamp), active, limits);
    }

    private boolean tooLong(long elapsedMs, Segment active, LogSettings.Segments limits) {
        return elapsedMs > limits.ms() - limits.jitterMs() && elapsedMs > limits.ms() - jitter(active, limits);
    }

    /** A part of the largest jitter that looks random but is always the same for the segment. */
    private long jitter(Segment active, LogSettings.Segments limits) {
        if (limits.jitterMs() == 0) {
            return 0;
        }
        long mixed = (id.hashCode() + active.base()) * 0x9E3779B97F4A7C15L;
        return ((mixed ^ mixed >>> 32) >>> 1) % limits.jitterMs();
    }
}
