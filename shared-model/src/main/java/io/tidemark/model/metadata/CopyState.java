package io.tidemark.model.metadata;

/**
 * Records in a partition's state whether its log is, or began as, a copy of another log. A mirror or a restore from a backup
 * fills a copied topic with unchanged batches, and then makes it writable. Each change of the mode begins a leader epoch in all
 * partitions of the topic, so a leader has one mode for life (M1).
 *
 * @param firstOwnEpoch the leader epoch in which the partition became writable; batches of lower epochs are copied
 *     (M23). 0 while the partition is copied, and if it never was
 * @param retentionFromMs the wall-clock time until which retention deletes nothing after the copy (W10)
 * @param foreign true if the log may have batches from the producers of another cluster (M21)
 * @param mirrored true if a mirror made the last copy, and not a restore; stays true after the switch
 * @param rewoundEpoch the leader epoch that the last rewind began, or 0 (M18)
 * @param cutAt the offset to which a leader must truncate its log before it declares itself recovered; else
 *     {@link #NO_TRUNCATION}
 * @param countedIds {@link BackupState#countedIds} once a mirror has switched; else 0
 */
public record CopyState(
        Mode mode,
        int firstOwnEpoch,
        long retentionFromMs,
        boolean foreign,
        boolean mirrored,
        int rewoundEpoch,
        long cutAt,
        long countedIds) {
    /** Says from whom a leader takes batches. Records store the ordinal. */
    public enum Mode {
        WRITABLE,
        /** The leader takes batches from a source, and none from producers. */
        COPIED,
        /** The leader takes only the markers of transactions (M27). */
        SEALED
    }

    public static final long NO_TRUNCATION = -1;

    /**
     * A copy's leader epoch is set this far above the source's, because consumers ignore a leader of a lower epoch
     * (M11).
     */
    public static final int EPOCH_LEAD = 1_000;

    /** The state of a partition that a mirror has created. */
    public static final CopyState MIRRORED = new CopyState(Mode.COPIED, 0, 0, true, true, 0, NO_TRUNCATION, 0);

    /** The state of a partition that has always been writable. */
    public static final CopyState NONE = new CopyState(Mode.WRITABLE, 0, 0, false, false, 0, NO_TRUNCATION, 0);

    /**
     * Producer ids from here on lie in a range that their cluster has drawn at random. Lower ones were counted from 0,
     * below {@link MetadataLevel#UNIQUE_PRODUCER_IDS}, so other clusters have given them out too (M21).
     */
    public static final long FIRST_UNIQUE_PRODUCER_ID = 1L << 40;

    /** Returns the state of a partition that a restore has created. */
    public static CopyState begun(boolean foreign) {
        return new CopyState(Mode.COPIED, 0, 0, foreign, false, 0, NO_TRUNCATION, 0);
    }

    /** Returns the state of this partition once it is writable. */
    public CopyState ended(int leaderEpoch, long restUntilMs) {
        return new CopyState(Mode.WRITABLE, leaderEpoch, restUntilMs, foreign, false, 0, NO_TRUNCATION, 0);
    }

    /** Returns the state after a mirror has set the mode, in that new leader epoch. */
    public CopyState in(Mode next, int leaderEpoch) {
        if (next == Mode.COPIED) {
            return MIRRORED.rewound(rewoundEpoch, cutAt);
        }
        return new CopyState(
                next,
                copied() ? leaderEpoch : firstOwnEpoch,
                retentionFromMs,
                foreign,
                mirrored,
                rewoundEpoch,
                NO_TRUNCATION,
                countedIds);
    }

    CopyState withCountedIds(long count) {
        return mirrored && !copied()
                ? new CopyState(mode, firstOwnEpoch, retentionFromMs, foreign, true, rewoundEpoch, cutAt, count)
                : this;
    }

    public CopyState rewound(int leaderEpoch, long offset) {
        return new CopyState(mode, firstOwnEpoch, retentionFromMs, foreign, mirrored, leaderEpoch, offset, countedIds);
    }

    public boolean copied() {
        return mode == Mode.COPIED;
    }

    public boolean sealed() {
        return mode == Mode.SEALED;
    }

    public boolean writable() {
        return mode == Mode.WRITABLE;
    }

    /** True if the partition is writable, and was never copied. */
    public boolean isNone() {
        return writable()
                && firstOwnEpoch == 0
                && retentionFromMs == 0
                && !foreign
                && !mirrored
                && rewoundEpoch == 0
                && cutAt == NO_TRUNCATION
                && countedIds == 0;
    }

    public boolean retentionRests(long wallMs) {
        return copied() || (retentionFromMs > 0 && wallMs < retentionFromMs);
    }

    /**
     * True if copied batches may have this id although another producer wrote them. The producers of a mirror's source go on
     * here, so after a switch that holds only for the ids that this cluster has given out too.
     */
    public boolean refusesProducer(long producerId) {
        return foreign && producerId >= 0 && producerId < (mirrored ? countedIds : FIRST_UNIQUE_PRODUCER_ID);
    }
}
