package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.LogChangedException;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.broker.storage.io.SegmentSummary;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** A segment that is no longer written to, as another thread than the partition loop may read it. */
public final class SealedSegment implements SealedFile {
    final Segment segment;
    private final PartitionId log;
    private final OffsetIndex index;
    private final long end;
    private final int size;
    private long agesFromMs;

    /** Called on the partition loop. */
    SealedSegment(PartitionId log, OffsetIndex index, Segment segment, long end) {
        this.log = log;
        this.index = index;
        this.segment = segment;
        this.end = end;
        this.size = segment.size;
        this.agesFromMs = Math.max(segment.maxTimestamp, segment.agesFromMs);
    }

    public long base() {
        return segment.base();
    }

    @Override
    public long end() {
        return end;
    }

    @Override
    public int size() {
        return size;
    }

    /** True if the segment has known damage. */
    public boolean damaged() {
        return !segment.gaps().isEmpty();
    }

    /** The damage that is known now, in order. */
    public List<Gap> gaps() {
        return segment.gaps();
    }

    /** Makes all further reads of this segment cold ones, which are verified. Called on the partition loop only. */
    public void cool() {
        segment.index = null;
    }

    /** Blocking: see {@link SegmentSummary#checkedMs}. */
    public long checkedMs() throws IOException {
        if (segment.checkedMs < 0) {
            segment.checkedMs = LogScan.storedSummary(log, segment, index)
                    .map(SegmentSummary::checkedMs)
                    .orElse(-1L);
        }
        return segment.checkedMs;
    }

    /** Notes the time of a check in memory, so that the segment is not read again before it is stored. */
    public void noteCheck(long nowMs) {
        segment.checkedMs = nowMs;
    }

    /** Blocking: stores the time of a check. Nothing may add or remove segments meanwhile (G1.50). */
    public void checkedAt(long nowMs, LogSettings settings) throws IOException {

        // A crash right after a repair loses the summary and the index entries, which this rebuilds.
        index.putSummary(
                log,
                base(),
                LogScan.summaryOf(log, segment, index, end, settings).checkedAt(nowMs));
    }

    /** Blocking: the time from which the age of the segment counts (G2.1), ms; -1 if its records have no timestamps. */
    @Override
    public long agesFromMs() throws IOException {
        if (agesFromMs < 0) {
            Optional<SegmentSummary> summary = LogScan.storedSummary(log, segment, index);
            agesFromMs = summary.isPresent() ? summary.get().agesFromMs() : timestamp(false);
        }
        return agesFromMs;
    }

    /** Blocking: see {@link Segment#arrivedMs}. */
    long arrivedMs() throws IOException {
        return segment.arrivedMs();
    }

    @Override
    public long firstTimestamp() throws IOException {
        return timestamp(true);
    }

    private long timestamp(boolean first) throws IOException {
        retain();
        try {
            BatchScanner scanner =
                    new BatchScanner(segment.file(), 0, size, first ? BatchScanner.NEAR : BatchScanner.BULK, false);
            long largest = -1;
            for (BatchHeader header = scanner.next();
                    header != null && !(first && largest >= 0);
                    header = scanner.next()) {
                largest = Math.max(largest, header.maxTimestamp());
            }
            return largest;
        } finally {
            segment.release();
        }
    }

    void retain() throws LogChangedException {
        if (!segment.retain()) {
            throw new LogChangedException(segment.path());
        }
    }
}
