package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.DamagedLogException;
import io.tidemark.broker.storage.io.IndexEntry;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.broker.storage.io.SegmentSummary;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the batch headers of a log, for recovery and truncation. All methods block, and only the log's writer calls
 * them.
 */
final class LogScan {
    private static final Logger LOG = LoggerFactory.getLogger(LogScan.class);

    private LogScan() {}

    /** Receives a batch and its marker, which is null if it has none. */
    interface Visitor {
        void accept(BatchHeader header, EndMarker marker) throws IOException;
    }

    /** Passes all batches that end above {@code from} and start below {@code to} to {@code consumer}, in order. */
    static void headers(
            PartitionId log,
            SegmentList segments,
            OffsetIndex index,
            long from,
            long to,
            boolean checkSums,
            Visitor consumer)
            throws IOException {
        if (from >= to) {
            return;
        }
        for (Segment segment : segments.from(from)) {
            if (segment.base() >= to) {
                return;
            }
            IndexEntry start = batchAtOrBefore(log, segment, index, from);
            BatchScanner scanner = segment.scanner(start.position(), BatchScanner.BULK, checkSums ? 0 : Long.MAX_VALUE)
                    .inOrderFrom(start.offset());
            while (scanner != null) {
                BatchHeader header = scanner.next();
                while (header != null && header.baseOffset() < to) {
                    if (header.nextOffset() > from) {
                        consumer.accept(header, scanner.marker(header));
                    }
                    header = scanner.next();
                }
                if (header != null) {
                    return;
                }
                scanner = behindDamage(segment, scanner, segments.endOf(segment, to));
            }
        }
    }

    /**
     * Continues a scan behind the damage that stopped it. Returns null if {@code stopped} met no damage. Records all
     * damage of the segment, so that later scans skip it.
     */
    static BatchScanner behindDamage(Segment segment, BatchScanner stopped, long endOffset) throws IOException {
        if (stopped.damage() == null) {
            return null;
        }
        List<Gap> known = segment.gaps();
        findGaps(segment, endOffset);
        if (segment.gaps().equals(known)) {
            throw new DamagedLogException(segment.path(), stopped.damage());
        }
        int resume = segment.size;
        for (Gap gap : segment.gaps()) {
            if (gap.start() <= stopped.position()) {
                resume = gap.end();
            }
        }
        return segment.scanner(resume, BatchScanner.BULK, Long.MAX_VALUE);
    }

    /** Finds and records all damage of the segment. */
    static void findGaps(Segment segment, long endOffset) throws IOException {
        segment.gaps(GapSearch.of(segment, segment.size, endOffset));
        for (Gap gap : segment.gaps()) {
            LOG.warn("{} is damaged: {} cannot be read", segment.path(), gap.offsets());
        }
    }

    /** A batch at or before {@code offset}: a near one if the index is valid, else the first. */
    static IndexEntry batchAtOrBefore(PartitionId log, Segment segment, OffsetIndex index, long offset)
            throws IOException {
        IndexEntry first = new IndexEntry(segment.base(), 0, -1);
        if (segment.index != null) {
            int entry = segment.index.floorOffset(offset);
            return entry < 0 ? first : segment.index.get(entry);
        }
        Optional<IndexEntry> entry =
                offset <= segment.base() ? Optional.empty() : index.floor(log, segment.base(), offset);
        return entry.isPresent() && pointsAtBatch(segment, entry.get(), false) ? entry.get() : first;
    }

    /** True if there is a batch where the index entry says. With {@code checkSum} its checksum must be right, too. */
    static boolean pointsAtBatch(Segment segment, IndexEntry entry, boolean checkSum) throws IOException {
        if (entry.position() >= segment.size) {
            return false;
        }
        BatchHeader header =
                new BatchScanner(segment.file(), entry.position(), segment.size, BatchScanner.NEAR, checkSum).next();
        return header != null && header.baseOffset() == entry.offset();
    }

    /** The stored index entries up to {@code offset}; none if the newest of them does not match the file. */
    static List<IndexEntry> trustedEntries(PartitionId log, Segment segment, OffsetIndex index, long offset)
            throws IOException {
        List<IndexEntry> entries = index.entries(log, segment.base()).stream()
                .filter(entry -> entry.offset() <= offset)
                .toList();
        return entries.isEmpty() || pointsAtBatch(segment, entries.getLast(), true) ? entries : List.of();
    }

    /** How far a scan got: the position behind the last valid batch, and the damage there (null if none). */
    record Tail(int position, String damage) {}

    /**
     * Scans from the last entry of the segment's memory index to the end of the file, adds index entries, and sets the
     * segment's timestamps. A batch is damaged if {@code good} refuses it, or if it ends above {@code checkedAbove} and
     * its checksum is wrong.
     */
    static Tail tail(Segment segment, LogSettings settings, long checkedAbove, Predicate<BatchHeader> good)
            throws IOException {
        int from = 0;
        segment.firstTimestamp = -1;
        segment.maxTimestamp = -1;
        if (!segment.index.isEmpty()) {
            IndexEntry last = segment.index.last();
            from = last.position();
            segment.maxTimestamp = last.maxTimestampBefore();
        }
        if (from > 0) {
            segment.firstTimestamp = firstTimestamp(segment);
        }
        BatchScanner scanner = segment.scanner(from, BatchScanner.BULK, checkedAbove);
        for (BatchHeader header = scanner.next(); header != null; header = scanner.next()) {
            int position = scanner.batchPosition();
            if (!good.test(header)) {
                return new Tail(position, "offset or epoch out of order at position " + position);
            }
            segment.indexBatch(header, position, settings.index().memoryBytes());
        }
        return new Tail(scanner.position(), scanner.damage());
    }

    /** The largest timestamp of the first batch behind any fillers (M12), ms; -1 if unknown. */
    static long firstTimestamp(Segment segment) throws IOException {
        BatchScanner scanner = segment.scanner(0, BatchScanner.NEAR, Long.MAX_VALUE);
        BatchHeader first = scanner.next();
        while (first != null && first.count() == 0 && first.maxTimestamp() < 0) {
            first = scanner.next();
        }
        return first == null ? -1 : first.maxTimestamp();
    }

    /** The stored summary, if it matches the size of the file. */
    static Optional<SegmentSummary> storedSummary(PartitionId log, Segment segment, OffsetIndex index)
            throws IOException {
        return index.summary(log, segment.base()).filter(summary -> summary.size() == segment.size);
    }

    /**
     * The summary of a segment that is no longer written to. If none is stored, the segment is scanned, and its summary
     * and missing index entries are stored.
     */
    static SegmentSummary summaryOf(PartitionId log, Segment segment, OffsetIndex index, long end, LogSettings settings)
            throws IOException {
        Optional<SegmentSummary> stored = storedSummary(log, segment, index);
        if (stored.isPresent()) {
            return stored.get();
        }
        List<IndexEntry> trusted = trustedEntries(log, segment, index, Long.MAX_VALUE);
        if (trusted.isEmpty()) {
            index.deleteSegment(log, segment.base());
        }
        Segment copy = segment.withIndex(trusted);
        int[] lastEpoch = {-1};
        Predicate<BatchHeader> all = header -> {
            lastEpoch[0] = header.leaderEpoch();
            return true;
        };
        long[] next = {trusted.isEmpty() ? segment.base() : trusted.getLast().offset()};
        Predicate<BatchHeader> follows = header -> {
            boolean right = header.baseOffset() == next[0];
            next[0] = header.nextOffset();
            return right;
        };
        try {
            if (tail(copy, settings, 0, follows.and(all)).damage() != null) {
                findGaps(segment, end);
                copy.release();
                copy = segment.withIndex(List.of());
                tail(copy, settings, Long.MAX_VALUE, all);
            }
        } finally {
            copy.release();
        }
        index.put(
                log,
                segment.base(),
                copy.index.takeUnstored(copy.size, settings.index().storedBytes()));
        SegmentSummary summary = new SegmentSummary(segment.size, end, copy.maxTimestamp, lastEpoch[0]);
        index.putSummary(log, segment.base(), summary);
        return summary;
    }
}
