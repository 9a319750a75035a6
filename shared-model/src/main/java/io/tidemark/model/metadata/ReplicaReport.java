package io.tidemark.model.metadata;

import io.tidemark.model.EpochHistory;
import io.tidemark.model.PartitionId;

/**
 * Describes the log of one partition on a broker that has returned, as it was after recovery and before any append,
 * truncation or fetch (B1, rule 5). The controllers decide with it whether the broker stays eligible, which is the
 * replica's place in the ELR. An <em>outsider</em>, a replica that was not eligible, describes its log in the same way when
 * an unclean election is due (R7.73).
 *
 * @param epochs at least the newest epochs in the log; the log is not known to hold records before the first of them
 * @param highWatermark of an outsider; -1 in the report of a replica that is or was eligible
 * @param unwritten true if the log's files prove that it has never had a record. An empty log alone does not, because
 *     a loss of power can take all its records (R7.74)
 * @param outdated true if the replica may have followed a leader since this report, and so has to report again (R7.76)
 * @param olderCopy true if the broker has returned with an older copy of its directory. The log may then end with
 *     records that the replica had truncated since, and others may have been committed at their offsets (R7.74)
 */
public record ReplicaReport(
        int brokerId,
        PartitionId partition,
        long logStart,
        long logEnd,
        EpochHistory epochs,
        long highWatermark,
        boolean unwritten,
        boolean outdated,
        boolean olderCopy) {

    /** Describes a log as it is now. */
    public ReplicaReport(
            int brokerId,
            PartitionId partition,
            long logStart,
            long logEnd,
            EpochHistory epochs,
            long highWatermark,
            boolean unwritten) {
        this(brokerId, partition, logStart, logEnd, epochs, highWatermark, unwritten, false, false);
    }

    /** Describes a log that may have had records. */
    public ReplicaReport(
            int brokerId, PartitionId partition, long logStart, long logEnd, EpochHistory epochs, long highWatermark) {
        this(brokerId, partition, logStart, logEnd, epochs, highWatermark, false);
    }

    /** Describes the log of a replica that is or was eligible. */
    public ReplicaReport(int brokerId, PartitionId partition, long logStart, long logEnd, EpochHistory epochs) {
        this(brokerId, partition, logStart, logEnd, epochs, -1);
    }

    /** Returns this report as that of an outsider, which knows its records below that offset to be committed. */
    public ReplicaReport asOutsider(long committed) {
        return new ReplicaReport(brokerId, partition, logStart, logEnd, epochs, Math.min(committed, logEnd), unwritten);
    }

    /** Returns this report in place of an earlier one: a member stays a member, and an outsider an outsider. */
    public ReplicaReport replacing(ReplicaReport earlier) {
        return earlier.isOfOutsider()
                ? asOutsider(earlier.highWatermark)
                : new ReplicaReport(
                        brokerId,
                        partition,
                        logStart,
                        logEnd,
                        epochs,
                        -1,
                        unwritten,
                        false,
                        olderCopy || earlier.olderCopy);
    }

    public ReplicaReport asOutdated() {
        return new ReplicaReport(
                brokerId, partition, logStart, logEnd, epochs, highWatermark, unwritten, true, olderCopy);
    }

    public ReplicaReport ofOlderCopy() {
        return new ReplicaReport(
                brokerId, partition, logStart, logEnd, epochs, highWatermark, unwritten, outdated, true);
    }

    /** Returns this report without the claim that the log has never had a record. */
    public ReplicaReport maybeWritten() {
        return unwritten
                ? new ReplicaReport(
                        brokerId, partition, logStart, logEnd, epochs, highWatermark, false, outdated, olderCopy)
                : this;
    }

    public boolean isOfOutsider() {
        return highWatermark >= 0;
    }

    /** Reports that the broker has no log of the partition. */
    public static ReplicaReport nothing(int brokerId, PartitionId partition) {
        return new ReplicaReport(brokerId, partition, 0, 0, EpochHistory.EMPTY);
    }

    /**
     * True if the broker has no log of the partition. An existing log, even an empty one, knows at least one leader
     * epoch.
     */
    public boolean isNothing() {
        return logEnd == 0 && epochs.entries().isEmpty();
    }

    /**
     * True if the log has everything below the floor. It is not enough that the log ends high enough, or that it has
     * the epoch: a truncation that was undone leaves other records there (trap C6). The record before the floor must be
     * the one that the leader had when it reported the floor; by log matching, everything below is then the same too
     * (I9). Records below the start of the log were deleted by a leader.
     */
    public boolean holds(Floor floor) {
        if (floor.kind() != Floor.Kind.KNOWN) {
            return false;
        }
        long before = floor.offset() - 1;
        return before < 0
                || logStart > before
                || (logEnd > before && floor.epoch() >= 0 && epochs.epochAt(before) == floor.epoch());
    }

    /**
     * True if the log certainly misses records below the floor: it ends too early, or it has a different record before
     * the floor. Returns false if the report has too few epochs to tell.
     */
    public boolean lacks(Floor floor) {
        long before = floor.offset() - 1;
        if (floor.kind() != Floor.Kind.KNOWN || before < 0 || logStart > before) {
            return false;
        }
        int epoch = epochs.epochAt(before);
        return logEnd <= before || (floor.epoch() >= 0 && epoch >= 0 && epoch != floor.epoch());
    }

    /**
     * The epoch of the last record. If the log has no record, the last leader epoch that has begun by its end; -1 if it
     * knows none. An incomplete compacted log reports an earlier end than it has (G1.37), so it may know later epochs.
     */
    public int lastEpoch() {
        return epochs.epochAt(logEnd > logStart ? logEnd - 1 : logEnd);
    }
}
