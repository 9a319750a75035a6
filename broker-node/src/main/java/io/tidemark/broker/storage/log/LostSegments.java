package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.IndexEntry;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.broker.storage.io.SegmentSummary;
import io.tidemark.broker.storage.io.UnreadableException;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.OffsetRange;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the segment files that a log has lost, during its recovery (G3.13). The {@link SegmentNote} shows the loss of
 * the first and the last segment. Any other loss shows as a segment that ends before the next one begins.
 *
 * <p>An empty file takes the place of each lost segment but the last, and all its offsets count as damaged. So the log
 * keeps its start, no reader passes these offsets, and a repair copies them from another replica. All methods block.
 */
final class LostSegments {
    private static final Logger LOG = LoggerFactory.getLogger(LostSegments.class);

    private final PartitionId id;
    private final SegmentList segments;
    private final OffsetIndex index;
    private final LogSettings settings;
    private final CheckpointGuard guard;
    /** The note as the last run has left it. */
    private final SegmentNote.Bases noted;

    private long end;

    LostSegments(PartitionId id, SegmentList segments, OffsetIndex index, LogSettings settings, CheckpointGuard guard) {
        this.id = id;
        this.segments = segments;
        this.index = index;
        this.settings = settings;
        this.guard = guard;
        this.noted = segments.note.bases();
    }

    /** The end offset of the last lost segment that was replaced; 0 if there is none. */
    long end() {
        return end;
    }

    /** True if the log was synced into a later segment than this one. */
    boolean wasSyncedBehind(Segment segment) {
        return segment.base() < noted.synced();
    }

    /** Returns true if the last segment is lost. The log then just ends earlier. */
    boolean missesLast(LogRecovery.Known known) throws IOException {
        long last = known.asWritten() ? noted.last() : noted.synced();
        if (last <= (segments.isEmpty() ? -1 : segments.active().base())) {
            return false;
        }
        guard.beforeLoss();
        LOG.warn(
                "{} has lost its last segment file, {}. The broker copies those records from the leader, if another"
                        + " replica has them; check the disk",
                segments.directory(),
                Segment.fileName(last));
        return true;
    }

    /** Gives the log its first segment back, so that nothing takes a later one for the start of the log. */
    void replaceFirst() throws IOException {
        if (!segments.isEmpty() && noted.first() < segments.first().base()) {
            end = segments.first().base();
            segments.addEmpty(noted.first());
        }
    }

    /**
     * Replaces the other lost segments, and marks the offsets of all as damaged. After a loss of power it looks only at
     * what was synced: the scan truncates the log at a later hole, which the power may have left.
     */
    void markAll(LogRecovery.Known known, EpochHistory epochs) throws IOException {
        long durableTo =
                known.asWritten() ? Long.MAX_VALUE : Math.max(end, Math.max(known.recoveryPoint(), noted.synced()));
        List<Gap> news = new ArrayList<>();
        Segment segment = segments.first();
        while (segment != segments.active() && segments.endOf(segment, 0) <= durableTo) {
            long next = segments.endOf(segment, 0);
            Optional<SegmentSummary> summary = index.summary(id, segment.base());
            long to = segment.size == 0
                    ? formerEnd(segment, summary, next)
                    : endOfBatches(segment, summary, next, known.logStart());
            if (to < next) {
                segments.addEmpty(to);
            }
            if (segment.size == 0 && mark(segment, to, summary, epochs, known.logStart())) {
                news.addAll(segment.gaps());
            }
            segment = segments.holding(to);
        }
        if (!news.isEmpty()) {
            index.flush();
            LOG.warn(
                    "{} has lost segment files: {}. The broker copies these records from another replica. If none has"
                            + " them, their consumers fail until you give them up; see docs/operating/storage.md",
                    segments.directory(),
                    Gap.words(news));
        }
    }

    /** The index tells lost neighbours apart, which together may be too large for one file. */
    private static long formerEnd(Segment empty, Optional<SegmentSummary> summary, long next) {
        return summary.map(SegmentSummary::endOffset)
                .filter(offset -> offset > empty.base() && offset < next)
                .orElse(next);
    }

    /**
     * Returns the offset at which the file ends, and rebuilds its summary if that is missing. If damage hides the end,
     * the segment counts as damaged up to {@code next}, and the log as one that has lost records.
     */
    private long endOfBatches(Segment segment, Optional<SegmentSummary> stored, long next, long logStart)
            throws IOException {
        Optional<SegmentSummary> summary = stored.filter(found -> found.size() == segment.size);
        // A segment that is known to be damaged may be the beginning of a lost one, whose rest no replica had.
        if (summary.isPresent()
                && summary.get().endOffset() == next
                && summary.get().checkedMs() != 0) {
            return next;
        }
        Optional<Long> found = readToEnd(segment).or(() -> summary.map(SegmentSummary::endOffset));
        if (found.isEmpty()) {
            found = endBehindDamage(segment, next);
        }
        if (found.isEmpty() && next > logStart) {
            // First, because the new summary tells the next start that the loss is known.
            guard.beforeLoss();
            LOG.warn(
                    "{} is damaged at its end, which may hide the loss of further segment files below offset {}. The"
                            + " broker copies these records from another replica; check the disk",
                    segment.path(),
                    next);
        }
        long to = Math.min(next, found.orElse(next));
        if (summary.isEmpty()) {
            summarize(segment, to, found.isEmpty());
        }
        return to;
    }

    /** Reads the whole file. Returns nothing if its last batch is damaged. */
    private static Optional<Long> endBehindDamage(Segment segment, long next) throws IOException {
        for (Gap gap : GapSearch.of(segment, segment.size, next)) {
            if (gap.offsets().to() == next) {
                return gap.hasNoBytes() ? Optional.of(gap.offsets().from()) : Optional.empty();
            }
        }
        return Optional.of(next);
    }

    private void summarize(Segment segment, long to, boolean endIsHidden) throws IOException {
        try {
            SegmentSummary summary = LogScan.summaryOf(id, segment, index, to, settings);
            if (endIsHidden) {
                // The hidden records may be far younger than the readable ones, and must not expire with them.
                index.putSummary(id, segment.base(), summary.sealedAt(LogScan.firstTimestamp(segments.holding(to))));
            }
        } catch (UnreadableException e) {
            // The first read of those bytes reports the damage.
        }
    }

    /** Reads the file from its last index entry on. Returns nothing if that part is damaged or unreadable. */
    private Optional<Long> readToEnd(Segment segment) throws IOException {
        try {
            List<IndexEntry> entries = LogScan.trustedEntries(id, segment, index, Long.MAX_VALUE);
            IndexEntry from = entries.isEmpty() ? new IndexEntry(segment.base(), 0, -1) : entries.getLast();
            BatchScanner scanner =
                    segment.scanner(from.position(), BatchScanner.BULK, 0).inOrderFrom(from.offset());
            long offset = from.offset();
            for (BatchHeader header = scanner.next(); header != null; header = scanner.next()) {
                offset = header.nextOffset();
            }
            return scanner.damage() == null ? Optional.of(offset) : Optional.empty();
        } catch (UnreadableException e) {
            return Optional.empty();
        }
    }

    /** Marks an empty segment as damaged. Returns true if it stands for readable records whose loss was not known. */
    private boolean mark(Segment empty, long to, Optional<SegmentSummary> stored, EpochHistory epochs, long logStart)
            throws IOException {
        end = Math.max(end, to);
        empty.gaps(List.of(new Gap(new OffsetRange(empty.base(), to), 0, 0, -1, -1)));
        Optional<SegmentSummary> former = stored.filter(summary -> summary.endOffset() == to);
        if (former.isPresent() && former.get().size() == 0) {
            return false;
        }
        if (to > logStart) {
            // First, because the new summary tells the next start that the loss is known.
            guard.beforeLoss();
        }
        // Retention and searches by time need the largest timestamp of the lost records.
        long newest = former.map(SegmentSummary::maxTimestamp).orElse(-1L);
        int lastEpoch = Math.max(
                epochs.epochAt(to - 1), former.map(SegmentSummary::lastEpoch).orElse(-1));
        index.deleteSegment(id, empty.base());
        index.putSummary(id, empty.base(), new SegmentSummary(0, to, newest, lastEpoch));
        return to > logStart;
    }
}
