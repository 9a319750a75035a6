package io.tidemark.broker.storage.log;

import io.tidemark.model.Check;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The end of a log: its log end offset, and the batches that are staged behind it until one gathering write appends
 * them to the active segment. {@code end <= stagedEnd}; the two are equal if nothing is staged.
 */
final class LogTail {
    /** After so many writes in a row without a reader, no more copies are kept in the {@link RecentWrites}. */
    private static final int MOST_UNREAD = 2;

    private final List<ByteBuffer> staged = new ArrayList<>();
    private int stagedBytes;
    private int stagedBatches;
    private long end;
    private long stagedEnd;
    /** The writes since a reader last copied bytes. */
    private int unread;

    LogTail(long end) {
        this.end = end;
        this.stagedEnd = end;
    }

    /** The log end offset: the end of what was written. */
    long end() {
        return end;
    }

    /** The offset that the next staged batch must have. */
    long stagedEnd() {
        return stagedEnd;
    }

    int stagedBytes() {
        return stagedBytes;
    }

    int stagedBatches() {
        return stagedBatches;
    }

    boolean nothingStaged() {
        return staged.isEmpty();
    }

    /** The size of the active segment, including staged batches. */
    long sizeOf(Segment active) {
        return (long) active.size + stagedBytes;
    }

    /**
     * See {@link SegmentLog#stage}. Adds the batches to the active segment's index and to the transactions at once.
     */
    void stage(ByteBuffer batches, int epoch, Segment active, LogTransactions transactions, int memoryIndexBytes) {
        int at = batches.position();
        Check.that(sizeOf(active) + batches.remaining() <= Integer.MAX_VALUE, "a segment stays below 2 GiB");
        while (at < batches.limit()) {
            Check.that(batches.limit() - at >= BatchHeader.SIZE, "a staged batch has a whole header");
            BatchHeader header = BatchHeader.read(batches, at);
            Check.that(header.isPlausible(), "a staged batch is a v2 batch");
            Check.that(batches.limit() - at >= header.sizeInBytes(), "a staged batch is whole");
            Check.that(header.baseOffset() == stagedEnd, "a staged batch starts at the end", header.baseOffset(), end);
            Check.that(header.leaderEpoch() == epoch, "a staged batch has the epoch", header.leaderEpoch(), epoch);
            int position = active.size + stagedBytes;
            active.indexBatch(header, position, memoryIndexBytes);
            active.index.appended(header.baseOffset(), position);
            transactions.append(header, EndMarker.of(header, batches, at));
            stagedEnd = header.nextOffset();
            stagedBytes += header.sizeInBytes();
            stagedBatches++;
            at += header.sizeInBytes();
        }
        staged.add(batches.duplicate());
    }

    /**
     * Writes all staged batches and returns their size in bytes. After an IOException this object must not be used.
     *
     * @param recent null if no copy is to be kept
     * @param journaled true if the journal is likely to read this write, so that the file can wait
     */
    int write(Segment active, RecentWrites recent, boolean journaled) throws IOException {
        RecentWrites.Kept kept =
                recent != null && (journaled || active.copiedLately || active.newest != null && unread < MOST_UNREAD)
                        ? recent.keep(staged, active.size, stagedBytes, active.newest)
                        : null;
        unread = active.copiedLately ? 0 : unread + 1;
        active.copiedLately = false;
        active.newest = null;
        if (journaled && kept != null && stagedBytes <= HeldWrites.LARGEST_BYTES) {
            active.file().hold(kept);
        } else {
            active.file().write(staged.toArray(ByteBuffer[]::new), active.size);
        }
        active.newest = kept;
        int written = stagedBytes;
        active.size += written;
        end = stagedEnd;
        staged.clear();
        stagedBytes = 0;
        stagedBatches = 0;
        return written;
    }

    /** Called after the log was cut at {@code offset} or restarted there. */
    void moveTo(long offset) {
        end = offset;
        stagedEnd = offset;
    }
}
