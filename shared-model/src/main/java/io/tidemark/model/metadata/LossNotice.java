package io.tidemark.model.metadata;

import io.tidemark.model.PartitionId;

/**
 * Says that an unclean election may have lost acknowledged records of a partition (R7.74). It stays in the metadata
 * until an operator dismisses it.
 *
 * @param leaderEpoch the epoch that the election began
 * @param index of the election's entry in the metadata log
 * @param timeMs the wall-clock time of that entry
 * @param fromOffset the election has lost no record below this offset
 * @param endOffset no record at or above this offset had been committed; {@link #NO_END} if that is unknown
 * @param provisional true while the winner has not reported its log, which can raise {@code fromOffset}
 */
public record LossNotice(
        PartitionId id,
        int leaderEpoch,
        long index,
        long timeMs,
        long fromOffset,
        long endOffset,
        boolean provisional) {
    public static final long NO_END = -1;

    /** True if the election may have lost the record that was at this offset before it. */
    public boolean covers(long offset) {
        return offset >= fromOffset && (endOffset == NO_END || offset < endOffset);
    }

    LossNotice narrowed(long offset) {
        return new LossNotice(id, leaderEpoch, index, timeMs, Math.max(fromOffset, offset), endOffset, false);
    }

    /** Returns one notice for this election and a later one. It has the time of this one, and the offsets of both. */
    LossNotice joined(LossNotice later) {
        return new LossNotice(
                id,
                later.leaderEpoch,
                later.index,
                timeMs,
                Math.min(fromOffset, later.fromOffset),
                endOffset == NO_END || later.endOffset == NO_END ? NO_END : Math.max(endOffset, later.endOffset),
                false);
    }
}
