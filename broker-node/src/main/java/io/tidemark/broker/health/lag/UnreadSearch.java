package io.tidemark.broker.health.lag;

import io.tidemark.broker.core.replica.Fetch;
import io.tidemark.broker.core.replica.OffsetQuery;
import io.tidemark.broker.health.StableOffsetHold;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.ReadSink;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.storage.io.AbortedTransaction;
import io.tidemark.broker.storage.log.AbortedInSlice;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.FileSlice;
import io.tidemark.broker.storage.log.SliceBatches;
import io.tidemark.model.Lag;
import io.tidemark.model.metadata.ErrorCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Finds the first record that a group has not read in one partition, for {@link LeaderAnswer}. It skips transaction
 * markers and aborted batches, which are no lag. Runs on the leader's loop; only the reader pool waits for the disk.
 */
final class UnreadSearch implements ReadSink {
    /** A marker or one aborted batch is usual, so the first reads take one batch each. */
    private static final int SHORT_READS = 3;

    private static final int MOST_READS = 64;
    private static final int LONG_READ_BYTES = 1 << 20;

    private final PartitionLoop loop;
    private final PartitionHost host;
    private final UnreadQuery.Row asked;
    private final Consumer<UnreadQuery.Finding> then;
    private final Predicate<UnreadQuery.Finding> meanwhile;
    private Lag.Bounds log;
    /** The progress of compaction when the search began. An earlier finding with the same stamp is still valid. */
    private long stamp;
    /** The offset that the search has reached. */
    private long offset;

    private int reads;

    /** True if the last read has found its block missing. */
    private boolean awaitsStore;

    /**
     * @param meanwhile receives a provisional finding while the search waits for the store; returns false to end it
     * @param then is called once otherwise, on the loop; with null if the partition cannot be read here
     */
    UnreadSearch(
            PartitionLoop loop,
            PartitionHost host,
            UnreadQuery.Row asked,
            Predicate<UnreadQuery.Finding> meanwhile,
            Consumer<UnreadQuery.Finding> then) {
        this.loop = loop;
        this.host = host;
        this.asked = asked;
        this.meanwhile = meanwhile;
        this.then = then;
    }

    void begin() {
        host.reads().offset(new OffsetQuery(-1, OffsetQuery.Bound.LATEST, true), end -> {
            if (end.error() != ErrorCode.NONE) {
                then.accept(null);
                return;
            }
            log = new Lag.Bounds(host.log().logStartOffset(), host.stableOffset(), end.offset());
            stamp = Math.max(host.log().cleaned().completeFrom(), host.pointer().compactedTo());
            offset = Math.max(asked.from(), log.start());
            if (offset == asked.from() && stamp == asked.stamp()) {
                found(asked.timestampMs());
            } else {
                readOn();
            }
        });
    }

    private void readOn() {
        if (offset >= log.end() || reads == MOST_READS) {
            then.accept(finding(-1, offset >= log.end(), UnreadQuery.NO_STAMP));
            return;
        }
        awaitsStore = false;
        Fetch fetch = new Fetch.OfConsumer(-1, offset, -1, offset < log.stable(), "", false, false);
        host.reads().read(fetch, reads++ < SHORT_READS ? 1 : LONG_READ_BYTES, true, this);
    }

    /** A record of an open transaction may still be aborted. */
    private void found(long timestampMs) {
        then.accept(finding(timestampMs, true, offset < log.stable() ? stamp : UnreadQuery.NO_STAMP));
    }

    private UnreadQuery.Finding finding(long timestampMs, boolean complete, long validFor) {
        StableOffsetHold hold = StableOffsetHold.byTransaction(host);
        return new UnreadQuery.Finding(
                log.start(),
                log.stable(),
                log.end(),
                offset,
                timestampMs,
                complete,
                validFor,
                host.log().settings().retention().ms(),
                hold != null && offset >= log.stable() ? hold.transaction() : null,
                asked.lost() + Math.max(0, log.start() - asked.from()),
                hold != null && hold.stableOffset() == log.stable() ? hold.producerId() : null);
    }

    /** The number of unread records is known without the store, and they are no younger than its newest record. */
    @Override
    public Runnable awaitsStore(String limit) {
        awaitsStore = true;
        reads--;
        return meanwhile.test(finding(host.pointer().newestMs(), true, UnreadQuery.NO_STAMP)) ? this::readOn : () -> {};
    }

    private void unreadable() {
        if (!awaitsStore) {
            then.accept(null);
        }
    }

    @Override
    public void readCommitted(
            FileSlice slice,
            boolean more,
            long highWatermark,
            long stableOffset,
            long logStart,
            List<AbortedTransaction> aborted) {
        if (slice == null) {
            unreadable();
            return;
        }
        if (reads <= SHORT_READS) {
            // The read has just had this one header in memory, on the reader pool if it was cold.
            scan(slice, new AbortedInSlice(aborted)).run();
        } else {
            onReaders(() -> scan(slice, new AbortedInSlice(aborted)));
        }
    }

    private void onReaders(Supplier<Runnable> work) {
        host.directory().workers().readers().execute(() -> loop.post(work.get()));
    }

    /** Searches the batch headers, releases the slice, and returns the next step for the loop. */
    private Runnable scan(FileSlice slice, AbortedInSlice aborted) {
        try {
            SliceBatches walk = SliceBatches.headers(slice);
            for (SliceBatches.Placed batch = walk.next(); batch != null; batch = walk.next()) {
                BatchHeader header = batch.header();
                if (aborted.leavesRecordsIn(header)) {
                    offset = Math.max(offset, header.baseOffset());
                    if (RecordTime.isInHeader(header)) {
                        return () -> found(header.maxTimestamp());
                    }
                    FileSlice whole = SliceBatches.cut(slice, List.of(batch)).getFirst();
                    return () -> onReaders(() -> open(whole, header));
                }
                offset = header.nextOffset();
            }
            return this::readOn;
        } catch (IOException truncated) {
            return () -> then.accept(null);
        } finally {
            slice.release();
        }
    }

    /** Reads the timestamp of the record itself, releases the batch, and returns the next step for the loop. */
    private Runnable open(FileSlice batch, BatchHeader header) {
        try {
            ByteBuffer bytes = ByteBuffer.allocate(header.sizeInBytes());
            batch.copyTo(bytes);
            long timestampMs = RecordTime.at(offset, header, bytes.flip());
            return () -> found(timestampMs);
        } catch (IOException truncated) {
            return () -> then.accept(null);
        } finally {
            batch.release();
        }
    }

    @Override
    public boolean sendsAll() {
        return false;
    }

    @Override
    public boolean isFetch() {
        return false;
    }

    @Override
    public void diverges(int epoch, long endOffset, long highWatermark, long logStart) {
        then.accept(null);
    }

    @Override
    public void refused(ErrorCode error, long highWatermark, long logStart) {
        unreadable();
    }
}
