package io.tidemark.broker.coordinator.share;

import io.tidemark.broker.core.share.Demand;
import io.tidemark.broker.core.share.Run;
import io.tidemark.broker.core.share.ShareEvent;
import io.tidemark.broker.core.share.Span;
import io.tidemark.broker.storage.log.AbortedInSlice;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.FileSlice;
import io.tidemark.broker.storage.log.RecordCursor;
import io.tidemark.broker.storage.log.SliceBatches;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The batches of one read, and the offsets in them that have records for a share group: not markers, not aborted
 * records (Q5.6), and not those that compaction has removed (Q4.13). Checksums are verified here, because Kafka's
 * client rejects the records of a damaged batch for good.
 */
final class ReadBatches {
    private final FileSlice slice;
    private final AbortedInSlice aborted;
    private final long from;
    private final List<SliceBatches.Placed> batches = new ArrayList<>();
    private final List<Span> spans = new ArrayList<>();
    private long records;
    private long bytes;

    /** Null until a batch must be unpacked. */
    private RecordCursor cursor;

    /** @param from the offset that was asked for */
    ReadBatches(SharePlace.Chunk chunk, long from) {
        this.slice = chunk.slice();
        this.aborted = new AbortedInSlice(chunk.aborted());
        this.from = from;
    }

    /**
     * Reads batches until {@code wanted} records lie at or above {@code newFrom}. Returns false if the first is
     * damaged.
     *
     * @param thinnedBelow only below this offset may a read begin later than it was asked to
     */
    boolean scan(long newFrom, long wanted, long thinnedBelow) {
        SliceBatches walk = new SliceBatches(slice);
        try {
            long found = 0;
            SliceBatches.Placed batch = walk.next();
            // No checksum covers the offset of a batch, and a wrong one would pass for a gap.
            if (batch == null
                    || batch.header().baseOffset() > Math.max(from, thinnedBelow)
                    || batch.header().lastOffset() < from) {
                return false;
            }
            while (batch != null) {
                int known = spans.size();
                add(batch);
                for (Span span : spans.subList(known, spans.size())) {
                    found += Math.max(0, span.last() + 1 - Math.max(span.first(), newFrom));
                }
                batch = found < wanted ? walk.next() : null;
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private void add(SliceBatches.Placed batch) throws IOException {
        BatchHeader header = batch.header();
        batches.add(batch);
        records += header.count();
        bytes += header.sizeInBytes();
        if (!aborted.leavesRecordsIn(header)) {
            return;
        }
        if (!header.isThinned() || !addSurvivors(batch)) {
            spans.add(new Span(header.baseOffset(), header.lastOffset()));
        }
    }

    /** Returns false if the batch is too large to be unpacked. The member then acknowledges its gaps. */
    private boolean addSurvivors(SliceBatches.Placed batch) throws IOException {
        cursor = cursor == null ? new RecordCursor() : cursor;
        if (!cursor.open(batch.header(), SliceBatches.bytes(slice, batch), 0) || !cursor.next()) {
            return false;
        }
        long first = cursor.offset();
        long last = first;
        while (cursor.next()) {
            if (cursor.offset() != last + 1) {
                spans.add(new Span(first, last));
                first = cursor.offset();
            }
            last = cursor.offset();
        }
        spans.add(new Span(first, last));
        return true;
    }

    ShareEvent.Acquire event(String member, Demand demand) {
        return new ShareEvent.Acquire(
                member, demand, new Span(from, batches.getLast().header().lastOffset()), spans);
    }

    long bytesPerRecord() {
        return bytes / Math.max(1, records) + 1;
    }

    /** Returns new slices with the batches that have acquired records (Q5.7). A marker between them saves a slice. */
    List<FileSlice> cut(List<Run> acquired) {
        List<SliceBatches.Placed> sent = new ArrayList<>();
        int range = 0;
        boolean sends = false;
        for (SliceBatches.Placed batch : batches) {
            while (range < acquired.size()
                    && acquired.get(range).last() < batch.header().baseOffset()) {
                range++;
            }
            sends = range < acquired.size()
                    && (acquired.get(range).first() <= batch.header().lastOffset()
                            || sends && batch.header().isControl());
            if (sends) {
                sent.add(batch);
            }
        }
        return SliceBatches.cut(slice, sent);
    }
}
