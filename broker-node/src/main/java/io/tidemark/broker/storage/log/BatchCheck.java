package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.IndexEntry;
import io.tidemark.broker.storage.io.LogChangedException;
import io.tidemark.broker.storage.io.UnreadableException;
import io.tidemark.model.EpochHistory;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * A task that checks whether one batch is whole, and if not, finds all damage of its segment. Run it on a thread that
 * may block, then pass it to {@link LogDamage#completed}.
 */
public final class BatchCheck {
    /** Finds the nearest batch before an offset in the stored index. */
    interface Floor {
        Optional<IndexEntry> of(Segment segment, long offset) throws IOException;
    }

    private final Segment segment;
    private final int generation;
    private final int size;
    private final long endOffset;
    private final Floor stored;
    private final IndexEntry near;
    private final long offset;
    private final EpochHistory epochs;
    private volatile boolean emptyToTheEnd;
    private boolean wholeSegment;
    private volatile UnreadableException deviceError;
    /** The damage of the segment; null if the batch is whole. */
    private volatile List<Gap> gaps;

    /** @param near a batch at or before the one that contains {@code offset}; null to find one with {@code stored} */
    BatchCheck(
            Segment segment,
            int generation,
            int size,
            long endOffset,
            IndexEntry near,
            Floor stored,
            EpochHistory epochs,
            long offset) {
        this.epochs = epochs;
        this.segment = segment;
        this.generation = generation;
        this.size = size;
        this.endOffset = endOffset;
        this.near = near;
        this.stored = stored;
        this.offset = offset;
    }

    /** Makes this task read the whole segment, from the device and then from the page cache (G3.3). */
    public BatchCheck ofWholeSegment() {
        wholeSegment = true;
        return this;
    }

    /** Blocking. Throws IOException if the disk fails to read. */
    public void run() throws IOException {
        if (!segment.retain()) {
            return;
        }
        try {
            if (wholeSegment) {
                searchDevice();
                return;
            }
            IndexEntry from =
                    near != null ? near : stored.of(segment, offset).orElse(new IndexEntry(segment.base(), 0, -1));
            // Only the requested batch is read completely: the ones before it end at or below the offset.
            BatchScanner scanner = new BatchScanner(segment.file(), from.position(), size, BatchScanner.NEAR, offset);
            long next = from.offset();
            boolean empty = false;
            // G1.23: a consumer was given the first batch with records.
            while (next <= offset || empty && next < endOffset) {
                BatchHeader header = nextOf(scanner);
                if (header == null || header.baseOffset() != next || !header.agreesWith(epochs)) {
                    search(segment.file());
                    return;
                }
                next = header.nextOffset();
                empty = header.count() == 0;
            }
            emptyToTheEnd = empty;
        } finally {
            segment.release();
        }
    }

    private void searchDevice() throws IOException {
        try (Disk.File device = segment.pastCache()) {
            search(device);
        } catch (LogChangedException e) {
            search(segment.file());
            return;
        }
        if (gaps.isEmpty()) {
            search(segment.file());
        }
    }

    private void search(Disk.File file) throws IOException {
        PatientFile patient = new PatientFile(file);
        gaps = GapSearch.of(patient, segment.base(), size, endOffset, epochs);
        deviceError = segment.checkedMs == 0 || !segment.gaps().isEmpty() ? null : patient.failure();
    }

    /** The error of the device in a segment that was whole until now; null if there was none. */
    public UnreadableException deviceError() {
        return deviceError;
    }

    /** The end offset of the segment. */
    public long segmentEnd() {
        return endOffset;
    }

    /** Returns null for a batch that the device cannot read, as for any other damage. */
    private static BatchHeader nextOf(BatchScanner scanner) throws IOException {
        try {
            return scanner.next();
        } catch (UnreadableException e) {
            return null;
        }
    }

    /** The offset that must be checked next, because the segment ended with empty batches; -1 if there is none. */
    public long continuesAt() {
        return emptyToTheEnd ? endOffset : -1;
    }

    int generation() {
        return generation;
    }

    void tell() {
        if (gaps != null) {
            segment.gaps(gaps);
        }
    }
}
