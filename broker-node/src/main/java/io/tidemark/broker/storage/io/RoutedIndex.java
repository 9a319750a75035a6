package io.tidemark.broker.storage.io;

import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * An offset index that forwards calls through a {@link Gate} to the index that is current at that moment. It lets a
 * {@link DiskGuard} watch the index, and lets an open log change its index when it moves to another disk.
 */
public record RoutedIndex(Gate gate, Supplier<OffsetIndex> current) implements OffsetIndex {
    @Override
    public void put(PartitionId log, long segmentBase, List<IndexEntry> entries) throws IOException {
        gate.run(() -> current.get().put(log, segmentBase, entries));
    }

    @Override
    public Optional<IndexEntry> floor(PartitionId log, long segmentBase, long offset) throws IOException {
        return gate.get(() -> current.get().floor(log, segmentBase, offset));
    }

    @Override
    public List<IndexEntry> entries(PartitionId log, long segmentBase) throws IOException {
        return gate.get(() -> current.get().entries(log, segmentBase));
    }

    @Override
    public void putSummary(PartitionId log, long segmentBase, SegmentSummary summary) throws IOException {
        gate.run(() -> current.get().putSummary(log, segmentBase, summary));
    }

    @Override
    public Optional<SegmentSummary> summary(PartitionId log, long segmentBase) throws IOException {
        return gate.get(() -> current.get().summary(log, segmentBase));
    }

    @Override
    public void putSnapshot(PartitionId log, long offset, byte[] states) throws IOException {
        gate.run(() -> current.get().putSnapshot(log, offset, states));
    }

    @Override
    public Optional<OffsetIndex.Snapshot> newestSnapshot(PartitionId log, long offset) throws IOException {
        return gate.get(() -> current.get().newestSnapshot(log, offset));
    }

    @Override
    public void deleteSnapshots(PartitionId log, long from, long to) throws IOException {
        gate.run(() -> current.get().deleteSnapshots(log, from, to));
    }

    @Override
    public void putAborted(PartitionId log, List<AbortedTransaction> aborted) throws IOException {
        gate.run(() -> current.get().putAborted(log, aborted));
    }

    @Override
    public List<AbortedTransaction> aborted(PartitionId log, long from, long to, int most) throws IOException {
        return gate.get(() -> current.get().aborted(log, from, to, most));
    }

    @Override
    public void deleteAborted(PartitionId log, long from, long to) throws IOException {
        gate.run(() -> current.get().deleteAborted(log, from, to));
    }

    @Override
    public void truncate(PartitionId log, long activeBase, long offset) throws IOException {
        gate.run(() -> current.get().truncate(log, activeBase, offset));
    }

    @Override
    public void deleteSegment(PartitionId log, long segmentBase) throws IOException {
        gate.run(() -> current.get().deleteSegment(log, segmentBase));
    }

    @Override
    public void deleteLog(PartitionId log) throws IOException {
        gate.run(() -> current.get().deleteLog(log));
    }

    @Override
    public void deleteLogs(Set<PartitionId> logs) throws IOException {
        gate.run(() -> current.get().deleteLogs(logs));
    }

    @Override
    public void keepOnly(Set<PartitionId> logs) throws IOException {
        gate.run(() -> current.get().keepOnly(logs));
    }

    @Override
    public void flush() throws IOException {
        gate.run(() -> current.get().flush());
    }

    @Override
    public void close() {
        current.get().close();
    }
}
