package io.tidemark.broker.core.mirror;

import io.tidemark.model.metadata.MirroredTopic;

/**
 * The facts about a topic and its mirror that a {@link MirrorCopy} needs. They change without a change of the partition.
 *
 * @param protectedTopic true if the copy must keep the records that the source deletes
 * @param switching true during a planned switch between twins; the copy then adopts the source's log start offset at
 *     once
 * @param caughtUpMs the wall-clock time at which the topic last had all records of the source
 * @param caughtUpEnd the offset that the partition had reached by that time
 * @param tombstonesMs the delete.retention.ms of a compacted topic; {@link #NOT_COMPACTED} for any other
 * @param earlier the losses that earlier leaders of the partition have found
 * @param takeoverEpoch the leader epoch in which the source took over from this partition; -1 without a rejoin
 */
public record CopyTerms(
        boolean protectedTopic,
        boolean switching,
        long caughtUpMs,
        long caughtUpEnd,
        long tombstonesMs,
        MirroredTopic.Finding earlier,
        int takeoverEpoch) {
    public static final long NOT_COMPACTED = -1;

    boolean compacted() {
        return tombstonesMs != NOT_COMPACTED;
    }

    /** True if the source may have removed a tombstone or a marker that the copy has not seen (M20). */
    boolean late(long wallMs) {
        return compacted() && (caughtUpMs == MirroredTopic.LATE || wallMs - caughtUpMs > tombstonesMs);
    }

    /** True if the copy has lost the records from that offset on, so that their tombstones and markers may be of any age (M20). */
    boolean hasLost(long offset) {
        return compacted() && offset < caughtUpEnd;
    }
}
