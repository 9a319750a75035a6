package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.journal.JournalContent;
import io.tidemark.model.OffsetRange;
import io.tidemark.model.PartitionId;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Shows a tool the log that {@link JournalReplay} will make, and writes nothing. The batches that the segments lack become a last
 * segment in memory. That is small, because a log is flushed after a few megabytes in the journal (J9). All methods block.
 */
public final class JournalTail {
    /** The offsets of the log in the checkpoints of its data directory; 0 for those that are missing. */
    public record Stored(long logStart, long recoveryPoint, long highWatermark) {}

    private final JournalContent journal;
    private final Path folder;
    private final PartitionId id;
    private final long stamp;
    private final Stored stored;

    private final ByteArrayOutputStream batches = new ByteArrayOutputStream();
    private long end;
    private OffsetRange appended;
    private OffsetRange lost;

    /** @param folder the folder of the journal, which becomes the name of the segment */
    public JournalTail(JournalContent journal, Path folder, PartitionId id, long stamp, Stored stored) {
        this.journal = journal;
        this.folder = folder;
        this.id = id;
        this.stamp = stamp;
        this.stored = stored;
    }

    /** Returns the offsets that only the journal has. */
    Optional<OffsetRange> appended() {
        return Optional.ofNullable(appended);
    }

    /** J8: returns the offsets up to the log's last entry that no start can append. */
    Optional<PartitionFiles.Damage> lost() {
        return Optional.ofNullable(lost).map(offsets -> new PartitionFiles.Damage(folder, 0, 0, offsets));
    }

    /** Ends the segments before their first missing or torn batch above the recovery point, and continues them from there. */
    void appendTo(SegmentList segments) throws IOException {
        long journaledEnd = stamp == StampNote.NONE ? journal.end(id) : journal.end(id, stamp);
        if (journaledEnd <= Math.max(stored.recoveryPoint(), stored.logStart())) {
            return;
        }
        Break first = firstBreak(segments);
        end = first.offset();
        journal.visit(id, stamp, end, this::take);
        if (first.endsLog() && end < journaledEnd) {
            lost = new OffsetRange(end, journaledEnd);
        }
        // Committed batches behind a break are no torn write. They stay in view, and so the break is damage.
        if (end > first.offset() && (first.endsLog() || end >= stored.highWatermark())) {
            appended = new OffsetRange(first.offset(), end);
            if (first.segment() != null) {
                segments.endAt(first.segment(), first.position());
            }
            segments.add(
                    new CachedBlock(folder, first.offset(), end, ByteBuffer.wrap(batches.toByteArray())).segment());
        }
    }

    /**
     * The place at which a segment lacks the batch with this offset.
     *
     * @param segment null if the folder has none
     * @param endsLog true if no whole batch follows
     */
    private record Break(Segment segment, int position, long offset, boolean endsLog) {}

    private Break firstBreak(SegmentList segments) throws IOException {
        if (!segments.isEmpty()) {
            for (Segment segment : segments.from(stored.recoveryPoint())) {
                for (Gap gap : GapSearch.of(segment, segment.size, segments.endOf(segment, Long.MAX_VALUE))) {
                    boolean endsLog = gap.offsets().to() == Long.MAX_VALUE;
                    if (gap.offsets().from() >= stored.recoveryPoint() || endsLog) {
                        return new Break(segment, gap.start(), gap.offsets().from(), endsLog);
                    }
                }
            }
        }
        return new Break(null, 0, stored.logStart(), true);
    }

    private boolean take(JournalContent.Entry entry) {
        ByteBuffer bytes = entry.batches();
        if (entry.from() > end || !BatchHeader.cover(bytes, entry.from(), entry.to())) {
            return false;
        }
        for (int at = 0; at < bytes.limit(); ) {
            BatchHeader header = BatchHeader.read(bytes, at);
            if (header.baseOffset() == end && BatchHeader.sizeIfWhole(bytes, at, end) > 0) {
                batches.write(bytes.array(), at, header.sizeInBytes());
                end = header.nextOffset();
            }
            at += header.sizeInBytes();
        }
        return end == entry.to();
    }
}
