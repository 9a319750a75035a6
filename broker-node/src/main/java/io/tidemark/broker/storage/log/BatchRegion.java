package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.DamagedLogException;
import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.IndexEntry;
import io.tidemark.model.EpochHistory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Position of the whole batches that answer a read: from {@code start} to {@code end}, exclusive, in their segment.
 *
 * @param holes the runs of empty batches in between that are left out, in order
 */
record BatchRegion(int start, int end, long firstBatchBase, long nextOffset, List<FileSlice.Hole> holes) {
    /** Each hole costs a system call when the answer is sent, so a region ends before it gets more. */
    static final int MOST_HOLES = 256;

    /** Bytes that stay in the cache of the processor between the read and the checksum. */
    private static final int VERIFIED_AT_ONCE = 64 << 10;

    /** Java would copy each byte a second time for a buffer on the heap. */
    static final ThreadLocal<ByteBuffer> BUFFER =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(VERIFIED_AT_ONCE));

    /** For the headers near the end of a log, which every read of small batches needs. */
    private static final ThreadLocal<ByteBuffer> NEAR_BUFFER =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(BatchScanner.NEAR));

    /**
     * A read in a segment that has {@code size} bytes and ends at offset {@code segmentEnd}: batches from the one that
     * contains {@code offset} on, which end at or below {@code bound} and have at most {@code maxBytes} together; with
     * {@code atLeastOne}, the first batch may be larger. With {@code skipEmpty}, a read that begins with empty batches
     * gets a region without bytes, which ends behind them; the last batch below the bound is not skipped. Any other
     * read gets an empty batch only alone between two with records (G1.23).
     */
    record Query(
            int size, long segmentEnd, long offset, long bound, int maxBytes, boolean atLeastOne, boolean skipEmpty) {}

    BatchRegion(int start, int end, long firstBatchBase, long nextOffset) {
        this(start, end, firstBatchBase, nextOffset, List.of());
    }

    /** Returns the region if it consists of the last appended batches and reaches the bound, else null. Reads no file. */
    static BatchRegion amongNewest(MemoryIndex index, Query query) {
        long next = Math.min(query.bound(), query.segmentEnd());
        int start = index.positionOfNew(query.offset());
        int end = next == query.segmentEnd() ? query.size() : index.positionOfNew(next);
        return start >= 0 && end > start && end - start <= query.maxBytes()
                ? new BatchRegion(start, end, query.offset(), next)
                : null;
    }

    /**
     * Finds the region by reading headers, starting at {@code from}, a batch boundary at or before the first batch. The
     * {@code index} shortens the scan, so the query must not skip empty batches. Returns null if no batch may be
     * returned. Throws DamagedLogException if it meets damage that was not known before.
     */
    static BatchRegion find(Path segment, Disk.File file, int from, MemoryIndex index, Query query) throws IOException {
        int entryAt = index.floorOffset(query.offset());
        boolean toTheEnd = query.segmentEnd() <= query.bound() && query.size() - from <= query.maxBytes();
        if (toTheEnd && entryAt >= 0 && index.get(entryAt).offset() == query.offset()) {
            // The index has the whole answer.
            return new BatchRegion(from, query.size(), query.offset(), query.segmentEnd());
        }
        // Reads little at a time: only headers are needed, and with large batches most bytes lie between them.
        BatchScanner scanner = new BatchScanner(file, from, query.size(), NEAR_BUFFER.get(), Long.MAX_VALUE, List.of());
        BatchHeader first = scanner.next();
        while (first != null && first.nextOffset() <= query.offset()) {
            first = scanner.next();
        }
        if (first == null) {
            throw new DamagedLogException(segment, "no batch holds offset " + query.offset() + ", " + scanner.damage());
        }
        if (first.nextOffset() > query.bound() || (first.sizeInBytes() > query.maxBytes() && !query.atLeastOne())) {
            return null;
        }
        int start = scanner.batchPosition();
        int end = scanner.position();
        long limit = Math.min(query.size(), (long) start + query.maxBytes());
        if (limit == query.size() && query.segmentEnd() <= query.bound()) {
            return new BatchRegion(start, query.size(), first.baseOffset(), query.segmentEnd());
        }
        long next = first.nextOffset();
        if (limit > end) {
            int entry = Math.min(index.floorPosition((int) limit), index.floorOffset(query.bound()));
            if (entry >= 0 && index.get(entry).position() > end) {
                end = index.get(entry).position();
                next = index.get(entry).offset();
                scanner = new BatchScanner(file, end, query.size(), NEAR_BUFFER.get(), Long.MAX_VALUE, List.of());
            }
        }
        BatchHeader header = end < limit ? scanner.next() : null;
        while (header != null && scanner.position() <= limit && header.nextOffset() <= query.bound()) {
            end = scanner.position();
            next = header.nextOffset();
            header = end < limit ? scanner.next() : null;
        }
        return new BatchRegion(start, end, first.baseOffset(), next);
    }

    /**
     * Like {@link #find}, but reads the batches whole. The region ends before the first one whose offset, leader epoch or
     * checksum is wrong (G3.2). Throws DamagedLogException if that leaves nothing.
     */
    static BatchRegion findVerified(Path segment, Disk.File file, IndexEntry from, Query query, EpochHistory epochs)
            throws IOException {
        BatchScanner scanner =
                new BatchScanner(file, from.position(), query.size(), BUFFER.get(), query.offset(), List.of());
        return scan(segment, scanner, from.offset(), query, epochs);
    }

    /** Like {@link #findVerified}, for a file in memory that was checked as a whole. It begins at the offset {@code base}. */
    static BatchRegion findInChecked(Path name, Disk.File file, long base, Query query) throws IOException {
        BatchScanner scanner = new BatchScanner(file, 0, query.size(), NEAR_BUFFER.get(), Long.MAX_VALUE, List.of());
        return scan(name, scanner, base, query, EpochHistory.EMPTY);
    }

    private static BatchRegion scan(Path segment, BatchScanner scanner, long from, Query query, EpochHistory epochs)
            throws IOException {
        long next = from;
        BatchHeader header = scanner.next();
        while (follows(header, next, epochs)
                && (header.nextOffset() <= query.offset() || query.skipEmpty() && isSkipped(header, query))) {
            next = header.nextOffset();
            header = scanner.next();
        }
        if (next > query.offset()) {
            return new BatchRegion(0, 0, next, next);
        }
        if (!follows(header, next, epochs)) {
            throw new DamagedLogException(segment, "no whole batch begins at offset " + next);
        }
        return collect(header, scanner, query, epochs);
    }

    /** Takes batches from {@code first} on, which the scanner has just returned. */
    private static BatchRegion collect(BatchHeader first, BatchScanner scanner, Query query, EpochHistory epochs)
            throws IOException {
        BatchHeader header = first;
        long next = first.baseOffset();
        long endOffset = next;
        List<FileSlice.Hole> holes = new ArrayList<>();
        int start = scanner.batchPosition();
        int end = start;
        scanner.endAt((long) start + query.maxBytes());
        while (follows(header, next, epochs)
                && header.nextOffset() <= query.bound()
                && (scanner.position() - start <= query.maxBytes() || end == start && query.atLeastOne())) {
            if (end == start || !query.skipEmpty() || !isEmpty(header)) {
                if (scanner.batchPosition() - end > BatchHeader.SIZE) {
                    if (holes.size() == MOST_HOLES) {
                        break;
                    }
                    holes.add(new FileSlice.Hole(end, scanner.batchPosition()));
                }
                end = scanner.position();
                endOffset = header.nextOffset();
            }
            next = header.nextOffset();
            header = scanner.next();
        }
        return end == start ? null : new BatchRegion(start, end, first.baseOffset(), endOffset, holes);
    }

    private static boolean follows(BatchHeader header, long offset, EpochHistory epochs) {
        return header != null && header.baseOffset() == offset && header.agreesWith(epochs);
    }

    private static boolean isSkipped(BatchHeader header, Query query) {
        return isEmpty(header) && header.nextOffset() < query.bound();
    }

    private static boolean isEmpty(BatchHeader header) {
        return header.count() == 0 && header.sizeInBytes() == BatchHeader.SIZE;
    }
}
