package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.AbortedTransaction;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.model.OffsetRange;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Derives producers, unstable transactions and aborted transactions from the batches of one log, and stores them in
 * the index (T3.9, T3.15). {@link #replay} creates a new object whenever the log is opened or cut.
 *
 * <p>A replay cannot see the batches in damaged bytes, which may include markers. The offsets of the damage, and those
 * from the oldest transaction that was open before it, are then <em>in doubt</em>: read_committed consumers and
 * compaction do not get them. No snapshot is stored meanwhile, so that a replay after the repair reads them (G3.12).
 */
public final class LogTransactions {
    private static final Logger LOG = LoggerFactory.getLogger(LogTransactions.class);

    /** The aborted list may be wrong from {@code from} up to the end of the damaged offsets. */
    private record Doubt(long from, OffsetRange damaged) {}

    private final PartitionId id;
    private final OffsetIndex index;
    private final ProducerStates producers;
    private final AbortedTransactions aborted;
    private final List<Doubt> doubts = new ArrayList<>(0);
    private long highWatermark;
    /** The end offset of the last batch that the replay has seen. */
    private long replayedTo;

    /** @param producers the index has all transactions that were aborted before these states */
    LogTransactions(PartitionId id, OffsetIndex index, LongSupplier forgottenBelow, ProducerStates producers) {
        this.id = id;
        this.index = index;
        this.producers = producers;
        this.aborted = new AbortedTransactions(id, index, forgottenBelow, producers.newestAborted());
    }

    // ---- replay ----

    /**
     * Blocking: returns the state at the log end offset {@code end}: that of the newest valid snapshot, updated with
     * the batches behind it (R5.35, T3.16, T3.17).
     */
    static LogTransactions replay(
            PartitionId id,
            SegmentList segments,
            OffsetIndex index,
            LongSupplier forgottenBelow,
            long end,
            long highWatermark)
            throws IOException {
        long first = segments.first().base();
        Optional<OffsetIndex.Snapshot> snapshot = startOfReplay(id, segments, index, end);
        Optional<ProducerStates> kept = snapshot.flatMap(found -> ProducerStates.fromBytes(found.states()));
        LogTransactions state =
                new LogTransactions(id, index, forgottenBelow, kept.orElseGet(segments::firstProducers));
        state.replayedTo = kept.isPresent() ? snapshot.get().offset() : first;
        // G1.13: the markers of these transactions may be gone.
        state.producers.closeDeletedTransactions(forgottenBelow.getAsLong(), state.replayedTo);
        state.highWatermarkMoved(Math.min(highWatermark, end));
        // The index keeps the order of writes: a crash that undoes this deletion also undoes all later snapshots.
        index.deleteAborted(id, state.replayedTo, Long.MAX_VALUE);
        for (Segment segment : segments.from(state.replayedTo)) {
            if (segment.base() > state.replayedTo) {
                // A crash has lost the snapshot of this roll. Without it, later damage in a sealed segment would hide
                // producers.
                state.replayTo(segment.base(), segments);
                state.store(segment.base(), first);
            }
        }
        state.replayTo(end, segments);
        state.producers.closeDeletedTransactions(forgottenBelow.getAsLong(), end);
        state.producers.unstable().forgetBelow(state.highWatermark);
        return state;
    }

    /**
     * Returns the newest snapshot, unless it is of an earlier version: then all segments must be read. A snapshot at
     * the base of the first segment serves in any version, since no marker of the log lies before it.
     */
    private static Optional<OffsetIndex.Snapshot> startOfReplay(
            PartitionId id, SegmentList segments, OffsetIndex index, long end) throws IOException {
        long first = segments.first().base();
        Optional<OffsetIndex.Snapshot> newest = index.newestSnapshot(id, end);
        if (newest.isPresent()
                && newest.get().offset() > first
                && !ProducerStates.vouchesForAborted(newest.get().states())) {
            if (segments.first() != segments.active()) {
                LOG.info(
                        "{} was indexed by another version: reading its segments once to find aborted transactions",
                        segments.directory());
            }
            index.deleteSnapshots(id, first + 1, Long.MAX_VALUE);
            newest = index.newestSnapshot(id, first);
        }
        return newest.filter(at -> at.offset() >= first);
    }

    private void replayTo(long end, SegmentList segments) throws IOException {
        LogScan.headers(id, segments, index, replayedTo, end, true, (header, marker) -> {
            skippedTo(header.baseOffset());
            replayedTo = header.nextOffset();
            append(header, marker);
            producers.unstable().forgetBelow(highWatermark);
            if (aborted.needsStoring()) {
                aborted.store(replayedTo);
            }
        });
        skippedTo(end);
    }

    private void skippedTo(long offset) {
        if (offset > replayedTo) {
            long from = Math.min(replayedTo, producers.unstable().oldestOpen());
            doubts.add(new Doubt(from, new OffsetRange(replayedTo, offset)));
            replayedTo = offset;
        }
    }

    // ---- changes ----

    /** @param marker of that batch; null if it has none */
    void append(BatchHeader header, EndMarker marker) {
        AbortedTransaction ended = producers.append(header, marker);
        if (ended != null) {
            aborted.add(ended);
        }
    }

    /** Forgets the transactions that no longer hold back the last stable offset. */
    public void highWatermarkMoved(long offset) {
        highWatermark = offset;
        producers.unstable().forgetBelow(offset);
    }

    /**
     * Blocking: stores the aborted transactions, and then a snapshot at the log end offset {@code end}. Returns false
     * if there is no snapshot, because offsets are in doubt.
     */
    boolean store(long end, long logStart) throws IOException {
        aborted.store(end);
        if (hasDoubts(logStart)) {
            return false;
        }
        index.putSnapshot(id, end, producers.toBytes());
        return true;
    }

    // ---- questions ----

    ProducerStates producers() {
        return producers;
    }

    long highWatermark() {
        return highWatermark;
    }

    public AbortedTransactions aborted() {
        return aborted;
    }

    /** The smallest first offset of a transaction without a marker below that offset; Long.MAX_VALUE if none. */
    public long firstUnstable(long offset) {
        return producers.unstable().firstUnstable(offset);
    }

    /** True if the replay has skipped damage that ends above the log start offset. */
    public boolean hasDoubts(long logStart) {
        return !doubts.isEmpty() && doubts.getLast().damaged().to() > logStart;
    }

    /** The first offset of the damage that puts any offset in [from, to) in doubt; -1 if there is no such damage. */
    public long damageAffecting(long from, long to) {
        for (int i = 0; i < doubts.size(); i++) {
            Doubt doubt = doubts.get(i);
            if (doubt.from() < to && from < doubt.damaged().to()) {
                return doubt.damaged().from();
            }
        }
        return -1;
    }

    /** The first offset of the oldest transaction whose marker may be among damaged bytes; Long.MAX_VALUE if none. */
    long firstInDoubt(long logStart) {
        return doubts.stream()
                .filter(doubt ->
                        doubt.from() < doubt.damaged().from() && doubt.damaged().to() > logStart)
                .mapToLong(Doubt::from)
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
