package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.model.OffsetRange;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Finds records by their exact timestamps: the index limits the search to a region, whose records are then read. Markers
 * count as records, as in the index (R4.51). An object serves one search, and all its methods block.
 */
public final class TimestampLookup {
    private final SegmentLog log;
    private final PartitionId id;
    private final SegmentList segments;
    private final OffsetIndex index;
    private final LogSettings settings;
    private final long end;

    TimestampLookup(SegmentLog log, OffsetIndex index) {
        this.log = log;
        this.id = log.id();
        this.segments = log.segments();
        this.index = index;
        this.settings = log.settings();
        this.end = log.logEndOffset();
    }

    /** A record: its offset, its timestamp in ms, and the leader epoch of its batch. */
    public record Found(long offset, long timestamp, int epoch) {}

    /**
     * Finds the first record with this or a later timestamp, from the local start offset up to
     * {@code maxOffset}, exclusive.
     */
    public Optional<Found> offsetForTimestamp(long timestamp, long maxOffset) throws IOException {
        return firstAtOrAfter(timestamp, log.localStartOffset(), maxOffset);
    }

    /**
     * Finds the first record with the largest timestamp of the segments; empty if it is at or above
     * {@code maxOffset}.
     */
    public Optional<Found> offsetOfMaxTimestamp(long maxOffset) throws IOException {
        return largest(log.localStartOffset(), maxOffset);
    }

    /** True if a lost segment that begins below {@code maxOffset} may have had this or a later timestamp. */
    public boolean mayHaveLost(long timestamp, long maxOffset) throws IOException {
        for (OffsetRange range : log.damage().lost()) {
            Segment segment = segments.holding(range.from());
            long newest = segment.size == 0 ? maxTimestampOf(segment) : -1;
            if (range.from() < maxOffset && (newest < 0 || newest >= timestamp)) {
                return true;
            }
        }
        return false;
    }

    /** The first record with this or a later timestamp whose offset is at least {@code from} and below {@code to}. */
    Optional<Found> firstAtOrAfter(long timestamp, long from, long to) throws IOException {
        for (Segment segment : segments.from(from)) {
            if (segment.base() >= to) {
                break;
            }
            if (maxTimestampOf(segment) >= timestamp) {
                Optional<Found> found = find(segment, indexOf(segment), timestamp, from, to);
                if (found.isPresent()) {
                    return found;
                }
            }
        }
        return Optional.empty();
    }

    /**
     * The first record with the largest timestamp from offset {@code from} on, if its offset is below {@code to}.
     */
    private Optional<Found> largest(long from, long to) throws IOException {
        Segment first = segments.holding(from);
        long ofLater = -1;
        for (Segment segment : segments.from(from)) {
            ofLater = segment == first ? -1 : Math.max(ofLater, maxTimestampOf(segment));
        }
        Optional<Found> found = firstWith(Math.max(ofLater, maxTimestampOf(first)), from);
        if (found.isEmpty() && first.base() < from) {
            // The largest timestamp of the first segment is that of a deleted record.
            found = firstWith(Math.max(ofLater, maxTimestampFrom(first, from)), from);
        }
        return found.filter(record -> record.offset() < to);
    }

    private Optional<Found> firstWith(long largest, long from) throws IOException {
        return largest < 0 ? Optional.empty() : firstAtOrAfter(largest, from, end);
    }

    private long maxTimestampFrom(Segment segment, long from) throws IOException {
        MemoryIndex memory = indexOf(segment);
        int entry = memory.floorOffset(from);
        BatchScanner scanner =
                segment.scanner(entry < 0 ? 0 : memory.get(entry).position(), BatchScanner.BULK, Long.MAX_VALUE);
        long largest = -1;
        for (; scanner != null; scanner = LogScan.behindDamage(segment, scanner, segments.endOf(segment, end))) {
            for (BatchHeader header = scanner.next(); header != null; header = scanner.next()) {
                if (header.baseOffset() >= from) {
                    largest = Math.max(largest, header.newestRecordMs());
                } else if (header.nextOffset() > from) {
                    largest = findInBatch(segment, scanner.batchPosition(), header, largest, from, true)
                            .map(Found::timestamp)
                            .orElse(largest);
                }
            }
        }
        return largest;
    }

    /** The largest timestamp of a segment in ms; -1 if its records have none. */
    long maxTimestampOf(Segment segment) throws IOException {
        if (segment.index == null && segment.maxTimestamp < 0) {
            segment.maxTimestamp = LogScan.summaryOf(id, segment, index, segments.endOf(segment, end), settings)
                    .maxTimestamp();
        }
        return segment.maxTimestamp;
    }

    private MemoryIndex indexOf(Segment segment) throws IOException {
        if (segment.index != null) {
            return segment.index;
        }
        MemoryIndex stored = new MemoryIndex();
        stored.addStored(LogScan.trustedEntries(id, segment, index, Long.MAX_VALUE));
        return stored;
    }

    private Optional<Found> find(Segment segment, MemoryIndex memory, long timestamp, long from, long to)
            throws IOException {
        BatchScanner scanner = segment.scanner(startFor(memory, timestamp), BatchScanner.BULK, Long.MAX_VALUE);
        while (scanner != null) {
            BatchHeader header = scanner.next();
            while (header != null && header.baseOffset() < to) {
                if (header.maxTimestamp() >= timestamp && header.nextOffset() > from) {
                    Optional<Found> found =
                            findInBatch(segment, scanner.batchPosition(), header, timestamp, from, false);
                    if (found.isPresent()) {
                        return found.filter(record -> record.offset() < to);
                    }
                }
                header = scanner.next();
            }
            scanner = LogScan.behindDamage(segment, scanner, segments.endOf(segment, end));
        }
        return Optional.empty();
    }

    /**
     * The position to search from: the last index entry before which all timestamps are smaller. No earlier batch can
     * have the record.
     */
    private static int startFor(MemoryIndex index, long timestamp) {
        int low = 0;
        int high = index.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (index.get(middle).maxTimestampBefore() < timestamp) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low == 0 ? 0 : index.get(low - 1).position();
    }

    /** Finds nothing if the batch is damaged. */
    private Optional<Found> findInBatch(
            Segment segment, int position, BatchHeader header, long timestamp, long from, boolean largest)
            throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(header.sizeInBytes());
        if (segment.file().read(bytes, position) != header.sizeInBytes()) {
            throw new IOException(segment.path() + ": the file ends inside a batch");
        }
        if (!BatchHeader.checksumMatches(bytes, 0, header.sizeInBytes())) {
            LogScan.findGaps(segment, segments.endOf(segment, end));
            return Optional.empty();
        }
        return inBatches(bytes.flip(), timestamp, from, largest);
    }

    /**
     * Finds the first record from that offset on with this or a later timestamp, in whole batches.
     *
     * @param largest true to go on to the first record with the largest timestamp
     */
    static Optional<Found> inBatches(ByteBuffer batches, long timestamp, long from, boolean largest) {
        Found best = null;
        long toBeat = timestamp - 1;
        while (batches.hasRemaining()) {
            BatchHeader header = BatchHeader.read(batches, batches.position());
            if (header.maxTimestamp() > toBeat && header.nextOffset() > from) {
                try (RecordScanner records = new RecordScanner(header, batches, BufferSupplier.NO_CACHING)) {
                    while (records.begin()) {
                        if (records.timestamp() > toBeat && records.offset() >= from) {
                            best = new Found(records.offset(), records.timestamp(), header.leaderEpoch());
                            if (!largest) {
                                return Optional.of(best);
                            }
                            toBeat = best.timestamp();
                        }
                        records.finish();
                    }
                }
            }
            batches.position(batches.position() + header.sizeInBytes());
        }
        return Optional.ofNullable(best);
    }
}
