package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.IndexEntry;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.model.Check;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.util.List;

/**
 * Removes the end of a log from its files and from the stored index, durably (B22). {@link LogTruncation} lowers the
 * checkpoints before that, and the offsets in memory afterwards.
 */
final class FileTruncation {
    private final PartitionId id;
    private final SegmentList segments;
    private final OffsetIndex index;

    FileTruncation(PartitionId id, SegmentList segments, OffsetIndex index) {
        this.id = id;
        this.segments = segments;
        this.index = index;
    }

    /** A place between two batches: the segment that becomes the last one, its new size, and the new log end offset. */
    record Cut(Segment last, int size, long end) {}

    /**
     * Finds the start of the batch that contains {@code target} (S36), which must be in a segment and below
     * {@code logEnd}.
     */
    Cut at(long target, long logEnd) throws IOException {
        Segment last = segments.holding(target);
        IndexEntry from = LogScan.batchAtOrBefore(id, last, index, target);
        BatchScanner scanner =
                last.scanner(from.position(), BatchScanner.NEAR, 0).inOrderFrom(from.offset());
        BatchHeader header = scanner.next();
        while (header != null && header.nextOffset() <= target) {
            header = scanner.next();
        }
        if (scanner.damage() != null) {
            List<Gap> known = last.gaps();
            LogScan.findGaps(last, segments.endOf(last, logEnd));
            if (!last.gaps().equals(known)) {
                return at(target, logEnd);
            }
        }
        if (header == null || header.baseOffset() > target) {
            for (Gap gap : last.gaps()) {
                if (gap.offsets().to() > target) {
                    return new Cut(last, gap.start(), gap.offsets().from());
                }
            }
        }
        Check.that(header != null, "a batch holds the offset to truncate to", target, logEnd);
        return new Cut(last, scanner.batchPosition(), header.baseOffset());
    }

    void perform(Cut cut, LogSettings settings) throws IOException {
        Segment last = cut.last();
        index.truncate(id, last.base(), cut.end());
        index.deleteSnapshots(id, cut.end() + 1, Long.MAX_VALUE);
        index.flush();
        segments.deleteFrom(last.base() + 1);
        last.file().truncate(cut.size());
        last.sync();
        last.size = cut.size();
        last.gapsEndBefore(cut.size());
        reindex(last, cut.end(), settings);
    }

    /** Updates the memory index and the timestamps of the new active segment to its new end. */
    private void reindex(Segment segment, long newEnd, LogSettings settings) throws IOException {
        if (segment.index == null) {
            segment.index = new MemoryIndex();
            segment.index.addStored(LogScan.trustedEntries(id, segment, index, newEnd));
        }
        segment.index.truncate(segment.size);
        LogScan.tail(segment, settings, Long.MAX_VALUE, header -> true);
    }

    /** Deletes all segments and creates an empty one that starts at the base. */
    void fully(LogBase base, RemoteBase file) throws IOException {
        index.deleteLog(id);
        boolean tiered = segments.base != null || !base.equals(LogBase.empty(base.offset()));
        if (segments.first() != segments.active()) {
            // A power loss must not keep a later segment without the first, as if the log began there.
            segments.deleteFrom(segments.first().base() + 1);
        }
        segments.deleteFrom(0);
        if (tiered) {
            file.store(base);
        }
        segments.create(base.offset());
        segments.noteAll();
        segments.syncDirectory();
    }
}
