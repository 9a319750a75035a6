package io.tidemark.broker.storage.io;

import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Stores what can be rebuilt from the segments and may be lost at any time: positions of batches, segment summaries,
 * producer snapshots and aborted transactions. A data directory has one index, which its logs and threads share. Writes
 * reach the disk in the order in which they were made, but are certain to be there only after {@link #flush}: a process
 * that dies before loses the newest ones. All methods may block.
 */
public interface OffsetIndex extends AutoCloseable {
    /** Adds entries of the segment with the base offset {@code segmentBase}. */
    void put(PartitionId log, long segmentBase, List<IndexEntry> entries) throws IOException;

    /** The entry with the largest offset at or below {@code offset} in that segment. */
    Optional<IndexEntry> floor(PartitionId log, long segmentBase, long offset) throws IOException;

    /** All entries of a segment in ascending order. */
    List<IndexEntry> entries(PartitionId log, long segmentBase) throws IOException;

    void putSummary(PartitionId log, long segmentBase, SegmentSummary summary) throws IOException;

    Optional<SegmentSummary> summary(PartitionId log, long segmentBase) throws IOException;

    /** Stores the serialized producer states that the log had at the log end offset {@code offset}. */
    void putSnapshot(PartitionId log, long offset, byte[] states) throws IOException;

    /** The snapshot with the largest offset at or below {@code offset}. */
    Optional<Snapshot> newestSnapshot(PartitionId log, long offset) throws IOException;

    /** Drops the snapshots whose offset lies in [from, to). */
    void deleteSnapshots(PartitionId log, long from, long to) throws IOException;

    void putAborted(PartitionId log, List<AbortedTransaction> aborted) throws IOException;

    /** The first {@code most} aborted transactions whose marker offset lies in [from, to), in ascending order. */
    List<AbortedTransaction> aborted(PartitionId log, long from, long to, int most) throws IOException;

    /** Drops the aborted transactions whose marker offset lies in [from, to). */
    void deleteAborted(PartitionId log, long from, long to) throws IOException;

    /**
     * Deletes the entries at or above {@code offset}, and the summaries of all segments from {@code activeBase} on, the
     * segment that contains that offset.
     */
    void truncate(PartitionId log, long activeBase, long offset) throws IOException;

    /** Deletes everything about a segment that retention has deleted. */
    void deleteSegment(PartitionId log, long segmentBase) throws IOException;

    /** Deletes everything about a log; durable on return. */
    void deleteLog(PartitionId log) throws IOException;

    /** Like {@link #deleteLog} for each. An index on a disk writes once for all. */
    default void deleteLogs(Set<PartitionId> logs) throws IOException {
        for (PartitionId log : logs) {
            deleteLog(log);
        }
    }

    /** Deletes everything about logs that are not in {@code logs}; durable on return. */
    void keepOnly(Set<PartitionId> logs) throws IOException;

    /** Makes all earlier writes durable. */
    void flush() throws IOException;

    /** Closes the index. Writes that were not flushed are lost. */
    @Override
    void close();

    /** Serialized producer states at an offset. */
    record Snapshot(long offset, byte[] states) {}
}
