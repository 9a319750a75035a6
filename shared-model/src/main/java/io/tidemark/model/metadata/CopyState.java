package io.tidemark.model.metadata;

/**
 * Records in a partition's state whether its log is, or began as, a copy of another log. A restore from a backup fills
 * a copied topic with unchanged batches, and then makes it writable. That change begins a leader epoch in all its
 * partitions, so a leader has one mode for life (M1).
 *
 * @param copied true while the leader takes batches from a source, and none from producers
 * @param firstOwnEpoch the leader epoch in which the partition became writable; batches of lower epochs are copied
 *     (M23). 0 while the partition is copied, and if it never was
 * @param retentionFromMs the wall-clock time until which retention rests after the copy (W10)
 * @param foreign true if the log may have batches from the producers of another cluster (M21)
 */
public record CopyState(boolean copied, int firstOwnEpoch, long retentionFromMs, boolean foreign) {
    /** The state of a partition that has always been writable. */
    public static final CopyState NONE = new CopyState(false, 0, 0, false);

    /**
     * Producer ids from here on lie in a range that their cluster has drawn at random. Lower ones were counted from 0,
     * below {@link MetadataLevel#BACKUPS}, so other clusters have given them out too (M21).
     */
    public static final long FIRST_UNIQUE_PRODUCER_ID = 1L << 40;

    /** Returns the lowest producer id that a cluster of that metadata level gives out. */
    public static long lowestProducerId(int level) {
        return level >= MetadataLevel.BACKUPS ? FIRST_UNIQUE_PRODUCER_ID : 0;
    }

    /** Returns the state of a new copied partition. */
    public static CopyState begun(boolean foreign) {
        return new CopyState(true, 0, 0, foreign);
    }

    /** Returns the state of this partition once it is writable. */
    public CopyState ended(int leaderEpoch, long restUntilMs) {
        return new CopyState(false, leaderEpoch, restUntilMs, foreign);
    }

    /** True if the partition has always been writable. */
    public boolean isNone() {
        return !copied && firstOwnEpoch == 0 && retentionFromMs == 0 && !foreign;
    }

    public boolean retentionRests(long wallMs) {
        return copied || (retentionFromMs > 0 && wallMs < retentionFromMs);
    }

    /** True if copied batches may have this id although another producer wrote them. */
    public boolean refusesProducer(long producerId) {
        return foreign && producerId >= 0 && producerId < FIRST_UNIQUE_PRODUCER_ID;
    }
}
