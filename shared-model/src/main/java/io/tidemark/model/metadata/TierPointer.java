package io.tidemark.model.metadata;

import io.tidemark.model.Settlement;

/**
 * Says which records of one partition are in the store of the cold tier, and names the manifest that lists them (H4).
 * The local start lies between the remote start and the remote end, so the two tiers have no gap.
 *
 * @param number counts the commits of this partition; 0 before the first
 * @param manifest the name of the manifest among the partition's files; empty if there is none
 * @param remoteStart the first offset in the store. No replica's log start stays below it
 * @param remoteEnd the offset after the last one in the store
 * @param localStart replicas may delete their segments below this offset
 * @param lastEpoch the leader epoch of the record before the remote end; -1 if there is none
 * @param sizeBytes the size of the batches in the store
 * @param oldestMs the time from which retention counts for the oldest object; -1 if there is none
 * @param newestMs the same for the newest records
 * @param settlement how far compaction has settled and purged the objects (H21)
 * @param compactedTo below this offset, compaction may have removed records from the objects (G1.37)
 * @param droppedTo the remote end when the tier was turned off; 0 if the pointer has a manifest (H14)
 */
public record TierPointer(
        long number,
        String manifest,
        long remoteStart,
        long remoteEnd,
        long localStart,
        int lastEpoch,
        long sizeBytes,
        long oldestMs,
        long newestMs,
        Settlement settlement,
        long compactedTo,
        long droppedTo) {

    /** The pointer of a partition before its first commit. */
    public static final TierPointer NONE = empty(0, 0, 0);

    /** The most characters in the name of a manifest, and in the id of a store. */
    public static final int MAX_NAME = 255;

    public TierPointer(
            long number,
            String manifest,
            long remoteStart,
            long remoteEnd,
            long localStart,
            int lastEpoch,
            long sizeBytes,
            long oldestMs,
            long newestMs,
            Settlement settlement,
            long compactedTo) {
        this(
                number,
                manifest,
                remoteStart,
                remoteEnd,
                localStart,
                lastEpoch,
                sizeBytes,
                oldestMs,
                newestMs,
                settlement,
                compactedTo,
                0);
    }

    private static TierPointer empty(long number, long offset, long droppedTo) {
        return new TierPointer(number, "", offset, offset, offset, -1, 0, -1, -1, Settlement.NONE, 0, droppedTo);
    }

    /** True if the pointer leads to no record. */
    public boolean isEmpty() {
        return remoteStart == remoteEnd;
    }

    /** Returns a pointer to the same manifest, for a commit with this number and local start. */
    public TierPointer with(long commit, long newLocalStart) {
        return new TierPointer(
                commit,
                manifest,
                remoteStart,
                remoteEnd,
                newLocalStart,
                lastEpoch,
                sizeBytes,
                oldestMs,
                newestMs,
                settlement,
                compactedTo,
                droppedTo);
    }

    /**
     * Returns the pointer after the tier was turned off (H14). It takes the next number, so that a round in flight cannot
     * commit objects that are dead by then.
     */
    public TierPointer emptied() {
        return empty(number + 1, localStart, Math.max(droppedTo, remoteEnd));
    }
}
