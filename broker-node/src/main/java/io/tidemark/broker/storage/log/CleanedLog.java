package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Knows how far a log is compacted, and takes in the results of rounds, repairs and the scrubber. Called on the
 * partition loop only, except for methods marked "Blocking" and those that any thread may call.
 */
public final class CleanedLog {
    final Completeness completeness;
    private final PartitionId id;
    private final SegmentList segments;
    private final OffsetIndex index;
    private final LogReader reader;
    private final FlushProgress flushes;
    private volatile long firstDirty;
    /** The number of repairs, each of which may bring records that a running round has not seen. */
    private int repairs;

    CleanedLog(
            PartitionId id,
            SegmentList segments,
            OffsetIndex index,
            LogReader reader,
            FlushProgress flushes,
            Completeness completeness) {
        this.flushes = flushes;
        this.id = id;
        this.segments = segments;
        this.index = index;
        this.reader = reader;
        this.completeness = completeness;
    }

    /** The offset at which the last round ended (G1.3); 0 before the first. Any thread may call this. */
    public long firstDirty() {
        return firstDirty;
    }

    public void firstDirty(long offset) {
        firstDirty = offset;
    }

    /**
     * The log is complete if it ends at or above this offset (G1.37), below which all records were committed. 0 if nothing
     * was compacted. Any thread may call this.
     */
    public long completeFrom() {
        return completeness.completeFrom();
    }

    /** Returns the highest offset at or below {@code end} at which the log is complete; 0 if there is none. */
    public long completeEnd(long end) {
        return completeness.completeEnd(end);
    }

    /**
     * Blocking: records that the log, which ends at {@code end}, is complete from {@code offset} on. A higher offset
     * announces compacted batches of the leader. The same offset accepts the log as it is.
     */
    public void completeFrom(long end, long offset) throws IOException {
        if (offset > end) {
            completeness.copies(end, offset);
        } else {
            completeness.reset(end);
        }
    }

    /**
     * Returns the task that puts a finished segment in the place of its originals. Returns nothing if the log was cut
     * since the round began (G1.55), or if one of the originals has left it.
     *
     * @param cleanedTo the records that replace the removed ones are below this offset, and so are their markers
     */
    public Optional<SegmentSwap> swap(NewSegment replacement, long cleanedTo) {
        boolean current = replacement.generation == reader.generation()
                && replacement.originals.stream().allMatch(original -> segments.holding(original.base()) == original);
        long synced = flushes.recoveryPoint();
        List<Segment> unsynced = cleanedTo > synced ? List.copyOf(segments.from(synced)) : List.of();
        return current
                ? Optional.of(new SegmentSwap(id, segments, index, completeness, replacement, cleanedTo, unsynced))
                : Optional.empty();
    }

    /**
     * Takes back a swap that has succeeded.
     *
     * @param beside closes the originals: that frees their blocks, which takes long for a large file
     */
    public void completed(SegmentSwap swap, Executor beside) {
        segments.replace(swap.replacement.originals, swap.replacement.summary(), swap.replacement.gaps, beside);
    }

    /** G1.54: called when all swaps of a round are completed. */
    public void roundEnded(SealedLog began, long end) {
        if (began.generation == reader.generation() && began.repairs == repairs) {
            firstDirty = end;
        }
    }

    /** G3.5: called after a repair from {@code offset} on, whose source may have kept records that are superseded. */
    public void dirtyFrom(long offset) {
        repairs++;
        firstDirty = Math.min(firstDirty, offset);
    }

    /** The number of segments that were repaired since the log was opened. */
    public int repairs() {
        return repairs;
    }

    /** True if the segment is still in the log, which was not cut since {@code seen} was taken. */
    public boolean stillHas(SealedLog seen, SealedSegment sealed) {
        return seen.generation == reader.generation() && segments.holding(sealed.base()) == sealed.segment;
    }
}
