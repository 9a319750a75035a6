package io.tidemark.model;

import java.util.OptionalLong;

/**
 * The lag of a group in one partition, in records and in time.
 *
 * @param records the offsets from the first unread record to the high watermark. This is an upper bound where markers,
 *     aborted records or compacted ones lie behind that record
 * @param lost the offsets that were deleted before the group had committed them
 * @param ageMs the age of the first unread record; 0 if there is none
 * @param held true if an open transaction keeps read_committed consumers from that record
 */
public record Lag(long records, long lost, long ageMs, boolean held) {
    /** The log start offset, the last stable offset and the high watermark of a partition. */
    public record Bounds(long start, long stable, long end) {}

    /**
     * The first record at or behind a committed offset that is no marker and was not aborted.
     *
     * @param timestampMs negative if the record has none
     */
    public record Unread(long offset, long timestampMs) {
        public static final Unread NONE = new Unread(Long.MAX_VALUE, -1);
    }

    public static Lag of(long committed, Bounds log, Unread first, long nowMs) {
        long lost = Math.max(0, log.start() - committed);
        if (first.offset() >= log.end()) {
            return new Lag(0, lost, 0, false);
        }
        long ageMs = first.timestampMs() < 0 ? 0 : Math.max(0, nowMs - first.timestampMs());
        return new Lag(log.end() - first.offset(), lost, ageMs, first.offset() >= log.stable());
    }

    /** Returns this lag for a share group, which may be done with records behind its first unfinished one. */
    public Lag atMost(long unfinished) {
        return unfinished >= records ? this : new Lag(unfinished, lost, unfinished == 0 ? 0 : ageMs, held);
    }

    /** The time until retention may delete the first unread record; empty if records do not expire. */
    public OptionalLong marginMs(long retentionMs) {
        return retentionMs < 0 ? OptionalLong.empty() : OptionalLong.of(Math.max(0, retentionMs - ageMs));
    }
}
