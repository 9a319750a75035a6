package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.IndexEntry;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.util.Optional;

/**
 * Reads from a log: finds batches near its end through the memory index, and returns a look-up task for older ones.
 * Called on the partition loop only.
 */
final class LogReader {
    private final SegmentList segments;
    private final ColdReads coldReads;
    private final StoredEpochs epochs;
    /** Number of truncations and moves. What was found out about the log before one is not valid after it. */
    private int generation;

    LogReader(PartitionId id, SegmentList segments, OffsetIndex index, StoredEpochs epochs) {
        this.epochs = epochs;
        this.segments = segments;
        this.coldReads = new ColdReads(id, index);
    }

    int generation() {
        return generation;
    }

    /** Call this while the partition pauses for its move to another disk. */
    void moved() {
        generation++;
    }

    /** Call this before bytes are cut off. */
    void truncated() {
        generation++;
    }

    /**
     * See {@link SegmentLog#read}; {@code offset} is below {@code bound}, and {@code bound} is at most {@code logEnd}.
     */
    ReadResult read(
            long offset,
            long bound,
            long logEnd,
            int maxBytes,
            boolean atLeastOneBatch,
            boolean skipEmpty,
            long hotBytes)
            throws IOException {
        Segment segment = segments.holding(offset);
        long readable = bound;
        int behindDamage = 0;
        long soundFrom = segment.base();
        if (!segment.gaps().isEmpty()) {
            for (Gap gap : segment.gaps()) {
                if (gap.offsets().to() <= offset) {
                    behindDamage = gap.end();
                    soundFrom = gap.offsets().to();
                } else if (gap.offsets().from() <= offset) {
                    return new ReadResult.Damaged(gap.offsets());
                } else {
                    readable = Math.min(readable, gap.offsets().from());
                }
            }
        }
        BatchRegion.Query query = new BatchRegion.Query(
                segment.size, segments.endOf(segment, logEnd), offset, readable, maxBytes, atLeastOneBatch, skipEmpty);
        boolean settled = skipEmpty || readable < bound || segment != segments.active() && query.segmentEnd() <= bound;
        BatchRegion newest = skipEmpty || segment.index == null ? null : BatchRegion.amongNewest(segment.index, query);
        if (newest != null && segments.bytesBehind(segment, newest.start()) <= hotBytes) {
            return slice(segment, newest, settled);
        }
        IndexEntry entry = entryFor(segment, offset);
        int near = entry == null ? -1 : entry.position();
        // Empty batches are found only by reading every header, which is no work for the partition loop.
        if (!skipEmpty && near >= 0 && segments.bytesBehind(segment, near) <= hotBytes) {
            near = Math.max(near, behindDamage);
            return slice(
                    segment, BatchRegion.find(segment.path(), segment.file(), near, segment.index, query), settled);
        }
        Optional<ColdReads.Finding> finding = coldReads.take(segment, generation, query);
        if (finding.isPresent()) {
            if (finding.get().failure() != null) {
                throw finding.get().failure();
            }
            return slice(segment, finding.get().region(), settled);
        }
        return new ReadResult.Cold(coldReads.lookUp(
                segment, generation, query, entry, new IndexEntry(soundFrom, behindDamage, -1), epochs.history()));
    }

    /** Returns a task that checks the batch at {@code offset}. */
    BatchCheck check(long offset, long logEnd) {
        Segment segment = segments.holding(offset);
        return new BatchCheck(
                segment,
                generation,
                segment.size,
                segments.endOf(segment, logEnd),
                entryFor(segment, offset),
                coldReads::floor,
                epochs.history(),
                offset);
    }

    /** Records the damage that the task found, unless the log was cut in the meantime. */
    void completed(BatchCheck check) {
        if (check.generation() == generation) {
            check.tell();
        }
    }

    /** A batch at or before the offset; null if the memory index has none. */
    private static IndexEntry entryFor(Segment segment, long offset) {
        int entry = segment.index == null ? -1 : segment.index.floorOffset(offset);
        return entry < 0 ? null : segment.index.get(entry);
    }

    static ReadResult slice(Segment segment, BatchRegion region, boolean settled) throws IOException {
        if (region == null) {
            return ReadResult.Empty.INSTANCE;
        }
        if (region.start() == region.end()) {
            return new ReadResult.Skipped(region.nextOffset());
        }
        FileSlice slice = FileSlice.of(segment, region);
        return new ReadResult.Slice(slice, region.firstBatchBase(), region.nextOffset(), settled);
    }
}
