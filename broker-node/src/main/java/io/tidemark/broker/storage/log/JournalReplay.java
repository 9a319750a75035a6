package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.broker.storage.journal.JournalContent;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Predicate;

/**
 * Appends the entries of the journal that continue a recovered log. It changes no batch that the log has, so it can be ended at
 * any step and repeated (J7). All methods block.
 */
final class JournalReplay {
    private final PartitionId id;
    private final SegmentList segments;
    private final OffsetIndex index;
    private final LogSettings.IndexSpacing spacing;
    private final Predicate<BatchHeader> next;
    private long end;

    /** @param next takes the next batch of the log, and returns false if it cannot follow the last one */
    JournalReplay(
            PartitionId id,
            SegmentList segments,
            OffsetIndex index,
            LogSettings.IndexSpacing spacing,
            Predicate<BatchHeader> next) {
        this.id = id;
        this.segments = segments;
        this.index = index;
        this.spacing = spacing;
        this.next = next;
    }

    /** Continues a log that ends at {@code logEnd}, as far as the entries have no gap. */
    void run(JournalContent journal, long stamp, long logEnd) throws IOException {
        end = logEnd;
        journal.visit(id, stamp, logEnd, this::append);
    }

    private boolean append(JournalContent.Entry entry) throws IOException {
        ByteBuffer batches = entry.batches();
        if (entry.from() > end || !BatchHeader.cover(batches, entry.from(), entry.to())) {
            return false;
        }
        if (entry.segmentBase() == end && segments.active().base() < end) {
            roll();
        }
        Segment active = segments.active();
        int first = 0;
        while (BatchHeader.read(batches, first).nextOffset() <= end) {
            first += BatchHeader.read(batches, first).sizeInBytes();
        }
        int at = first;
        while (at < batches.limit() && BatchHeader.sizeIfWhole(batches, at, end) > 0) {
            BatchHeader header = BatchHeader.read(batches, at);
            if (!next.test(header)) {
                break;
            }
            active.indexBatch(header, active.size + at - first, spacing.memoryBytes());
            end = header.nextOffset();
            at += header.sizeInBytes();
        }
        active.file().write(new ByteBuffer[] {batches.slice(first, at - first)}, active.size);
        active.size += at - first;
        return end == entry.to();
    }

    private void roll() throws IOException {
        Segment old = segments.active();
        index.put(id, old.base(), old.index.takeUnstored(old.size, spacing.storedBytes()));
        old.index = null;
        segments.create(end);
    }
}
