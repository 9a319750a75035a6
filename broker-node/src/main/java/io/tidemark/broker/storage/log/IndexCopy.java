package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.AbortedTransaction;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.broker.storage.io.SegmentSummary;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Copies the index entries, segment summaries, producer snapshots and aborted transactions of one log to the index of
 * another data directory, for {@link LogCopy}. All methods block.
 */
final class IndexCopy {
    private static final int PAGE = 10_000;

    private final PartitionId id;
    private final OffsetIndex source;
    private final OffsetIndex target;
    private final SourceReads reads;
    /** The aborted transactions whose markers are below this offset have been copied. */
    private long abortedTo;

    IndexCopy(PartitionId id, OffsetIndex source, OffsetIndex target, SourceReads reads) {
        this.id = id;
        this.source = source;
        this.target = target;
        this.reads = reads;
    }

    /** May be repeated for a segment that grows. */
    void segment(long base, long end) throws IOException {
        // Read first, because a summary vouches for the entries.
        Optional<SegmentSummary> summary = reads.run(() -> source.summary(id, base));
        target.put(id, base, reads.run(() -> source.entries(id, base)));
        if (summary.isPresent()) {
            target.putSummary(id, base, summary.get());
        }
        aborted();
        target.deleteSnapshots(id, base + 1, end);
        for (OffsetIndex.Snapshot one = snapshot(end);
                one != null && one.offset() >= base;
                one = snapshot(one.offset() - 1)) {
            target.putSnapshot(id, one.offset(), one.states());
        }
    }

    private OffsetIndex.Snapshot snapshot(long most) throws IOException {
        return most < 0
                ? null
                : reads.run(() -> source.newestSnapshot(id, most)).orElse(null);
    }

    private void aborted() throws IOException {
        while (true) {
            List<AbortedTransaction> page = reads.run(() -> source.aborted(id, abortedTo, Long.MAX_VALUE, PAGE));
            if (page.isEmpty()) {
                return;
            }
            target.putAborted(id, page);
            abortedTo = page.getLast().markerOffset() + 1;
        }
    }

    void drop(long base) throws IOException {
        target.deleteSegment(id, base);
    }
}
