package io.tidemark.broker.storage.io;

/**
 * The summary of a whole segment. It is valid only if the segment's file has exactly {@code size} bytes.
 *
 * @param endOffset exclusive
 * @param maxTimestamp largest record timestamp, ms; -1 if there is none
 * @param lastEpoch leader epoch of the last batch at or before the end of the segment; -1 if the log is empty up to
 *     there
 * @param sealedMs the clock when retention found the segment sealed, if its records have no timestamps; the first
 *     timestamp of the next segment, if damage hides the end of this one (G3.13); else -1
 * @param checkedMs the clock when the scrubber last found it whole (G3.1); -1 if it never has, 0 if it is damaged
 */
public record SegmentSummary(
        int size, long endOffset, long maxTimestamp, int lastEpoch, long sealedMs, long checkedMs) {
    public SegmentSummary(int size, long endOffset, long maxTimestamp, int lastEpoch) {
        this(size, endOffset, maxTimestamp, lastEpoch, -1, -1);
    }

    public SegmentSummary sealedAt(long nowMs) {
        return new SegmentSummary(size, endOffset, maxTimestamp, lastEpoch, nowMs, checkedMs);
    }

    public SegmentSummary checkedAt(long nowMs) {
        return new SegmentSummary(size, endOffset, maxTimestamp, lastEpoch, sealedMs, nowMs);
    }

    /** The time from which the age of the segment counts (G2.1), ms; -1 if unknown. */
    public long agesFromMs() {
        return Math.max(maxTimestamp, sealedMs);
    }
}
