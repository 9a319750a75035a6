package io.tidemark.broker.storage.log;

import io.tidemark.model.OffsetRange;

/** The result of {@link SegmentLog#read}. */
public sealed interface ReadResult {
    /**
     * Whole batches of one segment. The first one contains the requested offset and starts at {@code firstBatchBase};
     * the last one ends at {@code nextOffset}, exclusive. The receiver releases the slice.
     *
     * @param settled true if later appends cannot add to this read, because it is in a sealed segment, before damage or
     *     in compacted batches
     */
    record Slice(FileSlice slice, long firstBatchBase, long nextOffset, boolean settled) implements ReadResult {}

    /** Compaction has removed all records from the requested offset up to {@code nextOffset}: repeat the read there. */
    record Skipped(long nextOffset) implements ReadResult {}

    /** No batch can be returned now: none ends at or below the limit, or the first one is larger than allowed. */
    record Empty() implements ReadResult {
        static final Empty INSTANCE = new Empty();
    }

    /**
     * The batches are not in memory. Run {@code warm} on a thread that may block, then repeat the read on the partition
     * loop.
     */
    record Cold(Runnable warm) implements ReadResult {}

    /**
     * The offset is damaged on disk. {@code offsets} cannot be read; a read at their end continues behind the damage.
     */
    record Damaged(OffsetRange offsets) implements ReadResult {}

    /** The offset is below the log start offset or above the log end offset. */
    record OutOfRange(long logStart, long logEnd) implements ReadResult {}
}
