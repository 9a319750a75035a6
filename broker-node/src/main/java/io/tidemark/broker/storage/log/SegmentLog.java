package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.broker.storage.io.SegmentSummary;
import io.tidemark.model.Check;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.EpochGuesses;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.OffsetRange;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.CopyState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * The log of one partition: appends batches at the end, reads at any offset, truncates, and deletes old segments.
 * {@link LogRecovery} opens it. The work is done by {@link LogTail}, {@link LogReader}, {@link FlushProgress},
 * {@link LogTruncation} and {@link StoredEpochs}; this class keeps the order in which they must act.
 *
 * <p>Called on the partition loop only, except for methods marked "Blocking" (see the package) and those that may be
 * called on any thread. There are no locks.
 *
 * <p>Offsets: {@code logStart <= localStart <= logEnd <= stagedEnd}. Bytes below logEnd have been written, bytes below
 * {@code recoveryPoint <= logEnd} have been synced. After an IOException the log must not be used any more.
 */
public final class SegmentLog {
    /** Passed to {@link #expireSegments} instead of the time: no segment is deleted for its age. */
    public static final long NO_CLOCK = -1;

    private final PartitionId id;
    private final OffsetIndex index;
    private final SegmentList segments;
    private final StoredEpochs epochs;
    private final CheckpointGuard guard;
    private final LogReader reader;
    private final LogTail tail;
    private final FlushProgress flushes;
    private final LogTruncation truncation;
    private final RollRule rolls;
    private final LogRetention retention;
    private final CleanedLog cleaned;
    private LogSettings settings;
    private LogTransactions transactions;
    private volatile long logStart;

    private boolean broken;
    /** Batches of lower leader epochs were copied from another log (M23); 0 if none were. */
    private int firstOwnEpoch;
    /** True if a mirror has copied them. Their producers may move here, and go on with their sequences. */
    private boolean mirrored;
    /** The deleted batches below this offset may have been copied. The states of their producers outlive them. */
    private long deletedCopiesEnd;

    /** Called before bytes are cut off a log, so that no checkpoint refers to bytes that are gone or were replaced. */
    @FunctionalInterface
    public interface CheckpointGuard {
        /**
         * Lowers the stored recovery point to at most {@code recoveryPoint}, and the stored high watermark and log
         * start offset to at most {@code end}. Durable on return.
         */
        void beforeCut(long recoveryPoint, long end) throws IOException;

        /** Called when recovery is about to cut off bytes that were written, or finds that such bytes are missing. */
        default void beforeLoss() throws IOException {}

        /** Called before the log gets a {@link LogBase}, which earlier versions would ignore. Durable on return. */
        default void beforeBase() throws IOException {}

        /**
         * Called before the log may get its first record, and perhaps again later. From then on a start must notice the
         * loss of the whole folder (B1). Durable on return.
         */
        default void beforeRecords() throws IOException {}
    }

    /** The log start offset, log end offset and recovery point that recovery found. */
    record Bounds(long logStart, long end, long recoveryPoint) {}

    SegmentLog(
            PartitionId id,
            SegmentList segments,
            OffsetIndex index,
            StoredEpochs epochs,
            CheckpointGuard guard,
            LogSettings settings,
            Bounds bounds,
            Completeness completeness,
            SettlementFile settled) {
        this.id = id;
        this.segments = segments;
        this.index = index;
        this.epochs = epochs;
        this.guard = guard;
        this.settings = settings;
        this.reader = new LogReader(id, segments, index, epochs);
        this.tail = new LogTail(bounds.end());
        this.truncation = new LogTruncation(id, segments, index);
        this.flushes = new FlushProgress(id, segments, index, bounds.recoveryPoint());
        this.logStart = bounds.logStart();
        this.rolls = new RollRule(id, segments.active());
        this.retention = new LogRetention(this, index, flushes);
        this.cleaned = new CleanedLog(id, segments, index, reader, flushes, epochs, completeness, settled);
        this.transactions = transactionsOf(new ProducerStates());
    }

    public PartitionId id() {
        return id;
    }

    public LogSettings settings() {
        return settings;
    }

    public void settings(LogSettings changed) {
        this.settings = changed;
    }

    /** The first readable offset. May be called on any thread. */
    public long logStartOffset() {
        return logStart;
    }

    /** The first offset that the segments serve. Earlier ones are only in the cold tier. May be called on any thread. */
    public long localStartOffset() {
        LogBase base = segments.base;
        return base == null ? logStart : Math.max(logStart, base.offset());
    }

    /** The state at the first segment; empty unless the log has had records in the cold tier. Any thread may call this. */
    public Optional<LogBase> base() {
        return Optional.ofNullable(segments.base);
    }

    /** The end of all batches that {@link #write} has written (R1.1). */
    public long logEndOffset() {
        return tail.end();
    }

    /** The offset that the next staged batch must have. */
    public long stagedEndOffset() {
        return tail.stagedEnd();
    }

    /**
     * The offset below which everything is synced. With log.durability=fsync a replica acknowledges records up to here
     * (B16). May be called on any thread.
     */
    public long recoveryPoint() {
        return flushes.recoveryPoint();
    }

    /** The start offset of each leader epoch. {@link StoredEpochs} says when the file differs. */
    public EpochHistory epochs() {
        return epochs.history();
    }

    /** The offsets for which {@link #epochs} only guesses. May be called on any thread. */
    public EpochGuesses epochGuesses() {
        return epochs.guesses();
    }

    /** Sets which batches were copied from another log. Only the metadata stores that. */
    public void origin(CopyState copy) {
        mirrored = copy.mirrored();
        int epoch = mirrored && copy.copied() ? Integer.MAX_VALUE : copy.firstOwnEpoch();
        if (epoch != firstOwnEpoch) {
            firstOwnEpoch = epoch;
            deletedCopiesEnd = logStart;
        }
    }

    /**
     * Returns the offset from which the sequences of producers count (M21). Nothing tells whether batches were copied
     * that were deleted before the log was opened, so theirs do not count either: a false duplicate would lose records.
     */
    public long sequencesFrom() {
        return mirrored ? 0 : Math.max(copiedEnd(), Math.min(deletedCopiesEnd, logStart));
    }

    /** Returns the offset at which the batches that were copied from another log end; 0 if the log has none. */
    public long copiedEnd() {
        if (firstOwnEpoch == 0
                || epochs().isEmpty()
                || epochs().entries().get(0).epoch() >= firstOwnEpoch) {
            return 0;
        }
        List<EpochAndOffset> entries = epochs().entries();
        long end = tail.stagedEnd();
        for (int i = entries.size() - 1; entries.get(i).epoch() >= firstOwnEpoch; i--) {
            end = entries.get(i).offset();
        }
        return end;
    }

    /** Returns the offset below which batches may lack records, after compaction here or in the source of a copy. */
    public long thinnedBelow() {
        return Math.max(cleaned.completeFrom(), copiedEnd());
    }

    /** The idempotent producers, including those of staged batches. */
    public ProducerStates producers() {
        return transactions.producers();
    }

    /** Returns the first damaged offset that {@link #producers} were derived without (G3.12); -1 if there is none. */
    public long skippedByProducers() {
        return transactions.damageAffecting(localStartOffset(), Long.MAX_VALUE);
    }

    /** The transactions, including those of staged batches. A truncation or a rebuild replaces the object. */
    public LogTransactions transactions() {
        return transactions;
    }

    public CleanedLog cleaned() {
        return cleaned;
    }

    /** Returns the segments that compaction may read and replace now (G1.2). */
    public SealedLog sealed(long highWatermark) {
        return new SealedLog(this, index, reader.generation(), highWatermark, undecided(highWatermark));
    }

    /** Returns the first offset of the oldest transaction whose outcome is not known for certain. */
    public long undecided(long highWatermark) {
        return Math.min(transactions.firstUnstable(highWatermark), transactions.firstInDoubt(localStartOffset()));
    }

    /** Returns the segments that may be scrubbed and repaired now. Transactions do not limit them. */
    public SealedLog sealedForRepair(long highWatermark) {
        return new SealedLog(this, index, reader.generation(), highWatermark, Long.MAX_VALUE);
    }

    public int segmentCount() {
        return segments.all().size();
    }

    /** The size of all segments together. May be called on any thread. */
    public long sizeInBytes() {
        return segments.sizeInBytes();
    }

    /** The bytes that the next write will add. */
    public int stagedBytes() {
        return tail.stagedBytes();
    }

    // ---------------------------------------------------------------------------------------------- append

    /**
     * Stages complete v2 batches that carry their final offsets and {@code epoch}. The caller has checked their
     * checksums and stored the epoch ({@link #persistEpochs}, R5.24), and does not change the bytes before
     * {@link #write}. Throws Check.Violation if the batches do not continue the log.
     */
    public void stage(ByteBuffer batches, int epoch) {
        Check.that(!broken, "a log whose write failed takes no more batches");
        Check.that(!hasUnstoredEpoch(), "an epoch is stored before its first batch (R5.24)");
        int latest = epochs.history().latestEpoch();
        Check.that(epoch == latest, "staged epoch is the latest epoch", epoch, latest);
        tail.stage(
                batches,
                epoch,
                segments.active(),
                transactions,
                settings.index().memoryBytes());
    }

    /** Writes all staged batches with one gathering write and returns the new log end offset. */
    public long write() throws IOException {
        Check.that(!broken, "a log whose write failed is not written to");
        if (tail.nothingStaged()) {
            return tail.end();
        }
        broken = true;
        int written = tail.write(segments.active());
        broken = false;
        flushes.wrote(written);
        return tail.end();
    }

    /**
     * True if {@link #roll} is due before {@code incomingBytes} more are staged (G2.2).
     *
     * @param incomingTimestamp the largest timestamp of the first incoming batch, ms; -1 if it has none
     */
    public boolean needsRoll(int incomingBytes, long incomingTimestamp) {
        Segment active = segments.active();
        long size = tail.sizeOf(active);
        return size > 0
                && (size + incomingBytes > settings.segments().bytes()
                        || rolls.tooLate(incomingTimestamp, active, settings.segments()));
    }

    /** True if the active segment is too old by the wall clock, although no batch may come any more (G1.5). */
    public boolean needsRollAt(long nowMs) {
        return nowMs != NO_CLOCK && rolls.tooOld(nowMs, segments.active(), settings.segments());
    }

    /** Blocking: starts a new segment at the log end offset. No batch may be staged; a flush or a swap may be under way. */
    public void roll() throws IOException {
        checkNothingStaged();
        Segment old = segments.active();
        if (old.size == 0) {
            return;
        }
        storeIndexOf(old);
        if (transactions.store(tail.end(), localStartOffset())) {
            index.deleteSnapshots(id, old.base() + 1, tail.end());
        }
        old.agesFromMs = old.maxTimestamp;
        segments.dropIndexes(settings.disk().hotBytes());
        segments.create(tail.end());
        segments.note.last(tail.end());
        flushes.directoryChanged();
        flushes.snapshotAt(tail.end());
    }

    // ---------------------------------------------------------------------------------------------- read

    /**
     * Reads batches from the one that contains {@code offset} on. All of them end at or below {@code maxOffset} and the
     * log end offset. Together they have at most {@code maxBytes}, unless {@code atLeastOneBatch} is set and the first
     * batch is larger.
     */
    public ReadResult read(long offset, long maxOffset, int maxBytes, boolean atLeastOneBatch) throws IOException {
        return read(offset, maxOffset, maxBytes, atLeastOneBatch, false);
    }

    /**
     * @param skipEmpty true for a consumer (G1.23): a read that begins with empty batches returns {@link
     *     ReadResult.Skipped} if other batches follow, and no slice has two empty batches in a row
     */
    public ReadResult read(long offset, long maxOffset, int maxBytes, boolean atLeastOneBatch, boolean skipEmpty)
            throws IOException {
        if (segments.isEmpty()) {
            throw new IOException("the log is closed");
        }
        if (offset < localStartOffset() || offset > tail.end()) {
            return new ReadResult.OutOfRange(logStart, tail.end());
        }
        long bound = Math.min(maxOffset, tail.end());
        if (offset >= bound) {
            return ReadResult.Empty.INSTANCE;
        }
        return reader.read(
                offset,
                bound,
                tail.end(),
                maxBytes,
                atLeastOneBatch,
                skipEmpty && offset < thinnedBelow(),
                settings.disk().hotBytes());
    }

    /** Returns the bytes of this log that follow a slice which was just read. */
    public long bytesBehind(FileSlice slice) {
        return segments.bytesBehind(slice.segment(), (int) slice.end());
    }

    /** Returns a task that checks whether the batch at {@code offset} is whole. Run it on a thread that may block. */
    public BatchCheck check(long offset) {
        return reader.check(offset, tail.end());
    }

    /** Takes back a task that has run; {@link #damaged} then includes what it found. */
    public void completed(BatchCheck check) {
        reader.completed(check);
    }

    /** True if the log was cut since the task was taken, so that its file may be gone. */
    public boolean outdated(BatchCheck check) {
        return check.generation() != reader.generation();
    }

    /** The offsets that are known to be unreadable. Looks at every segment. */
    public List<OffsetRange> damaged() {
        return gaps().stream().map(Gap::offsets).toList();
    }

    /** The damage that is known, as far as it ends above the log start offset. */
    public List<Gap> gaps() {
        return segments.all().stream()
                .flatMap(segment -> segment.gaps().stream())
                .filter(gap -> gap.offsets().to() > logStart)
                .toList();
    }

    /**
     * The offsets of the lost segments that no repair has brought back, as far as they end above the log start offset.
     */
    public List<OffsetRange> lost() {
        return gaps().stream().filter(Gap::hasNoBytes).map(Gap::offsets).toList();
    }

    /** Blocking: rolls and syncs as far as necessary for all known damage to be in {@link #sealed} segments. */
    public void sealDamage() throws IOException {
        if (!segments.active().gaps().isEmpty()) {
            roll();
        }
        if (recoveryPoint() < segments.active().base()) {
            flushNow();
        }
    }

    /** True if a search has found that the index lacks aborted transactions (T3.17). */
    public boolean lacksAborted() {
        return transactions.aborted().incompleteFrom(segments.first().base());
    }

    /**
     * T3.18: closes the open transactions whose records are all deleted or settled, since their markers may never come.
     * Returns true if there was one.
     */
    public boolean closeForgottenTransactions(long storedLogStart) {
        return producers()
                .closeDeletedTransactions(Math.max(storedLogStart, cleaned.forgottenBelow()), stagedEndOffset());
    }

    /**
     * Blocking: derives the transactions from the batches again: from the first segment on if {@link #lacksAborted},
     * else from the newest snapshot on. No flush may be under way.
     */
    public void rebuildTransactions() throws IOException {
        checkNothingStaged();
        if (lacksAborted()) {
            index.deleteSnapshots(id, segments.first().base() + 1, Long.MAX_VALUE);
        }
        replayTransactions(transactions.highWatermark());
    }

    // ---------------------------------------------------------------------------------------------- durability

    /** True if enough was written since the last flush to take a {@link #flushTask}. */
    public boolean needsFlush() {
        return flushes.due(settings.disk().flush(), tail.end(), transactions.aborted());
    }

    /** Returns a task that syncs everything written so far. One at a time; no batch may be staged. */
    public FlushTask flushTask() {
        checkNothingStaged();
        return flushes.take(tail.end(), localStartOffset(), transactions, settings);
    }

    /** Blocking: takes a {@link #flushTask}, runs it and completes it. */
    public void flushNow() throws IOException {
        FlushTask task = flushTask();
        task.run();
        completed(task);
    }

    /** Takes back a task, whether it has run or not. If it succeeded, {@link #recoveryPoint} rises. */
    public void completed(FlushTask task) throws IOException {
        flushes.completed(task, transactions.aborted());
    }

    /**
     * Blocking: stores the history with a new epoch before the batches of that epoch are written (R5.24, R9.20).
     * {@link #epochs} then returns it.
     */
    public void persistEpochs(EpochHistory changed) throws IOException {
        guard.beforeRecords();
        if (epochs.writeAhead(changed)) {
            // After a power loss, recovery scans only from the recovery point on and takes the epochs of older records
            // from this file. So the file must be durable before the recovery point rises.
            flushes.directoryChanged();
        }
    }

    /**
     * Takes the history with a new epoch, and leaves {@link #persistEpochs} for the time of its first batch. A crash before
     * that loses nothing, because recovery drops an epoch without batches anyway.
     */
    public void announceEpochs(EpochHistory changed) {
        epochs.announce(changed);
    }

    /** True if the files prove that this log has never had a record. {@link #persistEpochs} ends that. */
    public boolean unwritten() {
        return epochs.isAbsent() && logEndOffset() == 0;
    }

    /** True if {@link #persistEpochs} must come before the next batch. */
    public boolean hasUnstoredEpoch() {
        return epochs.hasAnnounced();
    }

    /**
     * Blocking: syncs the log and stores its index, so that the next start need not scan it. The log cannot be used any
     * more.
     */
    public void close() throws IOException {
        checkNothingStaged();
        Check.that(!flushes.underWay(), "a log is not closed during a flush");
        if (epochs.isOutdated()) {
            persistEpochs(epochs.history());
        }
        if (flushes.recoveryPoint() < tail.end()) {
            for (Segment segment : segments.from(flushes.syncsFrom())) {
                segment.sync();
            }
        }
        if (flushes.directoryDirty()) {
            segments.syncDirectory();
        }
        storeIndexOf(segments.active());
        transactions.store(tail.end(), localStartOffset());
        flushes.synced(tail.end());
        broken = true;
        segments.close();
    }

    /** Blocking: closes the files without syncing or storing anything; used after a failure and before deletion. */
    public void abandon() throws IOException {
        broken = true;
        segments.close();
    }

    private void storeIndexOf(Segment segment) throws IOException {
        index.put(
                id,
                segment.base(),
                segment.index.takeUnstored(segment.size, settings.index().storedBytes()));
        index.putSummary(
                id,
                segment.base(),
                new SegmentSummary(
                        segment.size,
                        tail.end(),
                        segment.maxTimestamp,
                        epochs.history().epochAt(tail.end() - 1)));
    }

    // ---------------------------------------------------------------------------------------------- truncation

    /**
     * Blocking: cuts the log at {@code target}, or at the start of the batch that contains it (S36), and returns the
     * new log end offset. On return the cut is durable (B22), and so is the epoch history without the epochs that start
     * at or above the cut (R6.22). The history is shortened even if no batch is cut off. No flush may be under way.
     * A compacted log is cut further, to an offset at which it is complete, and starts over if it has none (G1.37).
     */
    public long truncateTo(long target) throws IOException {
        checkNothingStaged();
        Check.that(!flushes.underWay(), "a log is not truncated during a flush");
        Check.that(target >= 0, "truncation to an offset", target, tail.end());
        long end = Math.min(target, tail.end());
        if (end >= cleaned.completeFrom()) {
            cutAtBatch(target);
            end = tail.end();
        }
        // A cut inside a batch ends at the base of that batch, which may be incomplete again.
        while (end < cleaned.completeFrom()) {
            long complete = cleaned.completeEnd(end);
            if (complete <= logStart) {
                truncateFullyAndStartAt(Math.min(end, logStart));
            } else {
                cutAtBatch(complete);
                cleaned.completeness.cutAt(complete);
            }
            end = tail.end();
        }
        cleaned.cutAt(end);
        return end;
    }

    /**
     * Returns the highest offset at which the log can end after a cut at {@code target}. Its producers are unknown below the
     * first segment, so it starts over then. It does so at its log start offset, which must not pass remote records (H10).
     */
    public long endAfterCut(long target) {
        return target < segments.first().base() ? Math.min(target, logStart) : target;
    }

    private void cutAtBatch(long target) throws IOException {
        if (target >= tail.end()) {
            epochs.cut(epochs.history().truncateFromEnd(target), target);
        } else if (target < segments.first().base()) {
            truncateFullyAndStartAt(endAfterCut(target));
        } else {
            cut(truncation.at(target, tail.end()));
        }
    }

    private void cut(LogTruncation.Cut cut) throws IOException {
        reader.truncated();
        lowerCheckpoints(cut.end());
        if (cut.last() != segments.active() && recoveryPoint() < cut.end()) {
            // B28: recovery takes the stored index entries of the active segment as proof of a sync.
            for (Segment segment : segments.from(recoveryPoint())) {
                if (segment.base() <= cut.last().base()) {
                    segment.sync();
                }
            }
        }
        truncation.perform(cut, settings);
        tail.moveTo(cut.end());
        flushes.snapshotAt(cut.last().base());
        epochs.cut(epochs.history().truncateFromEnd(cut.end()), cut.end());
        replayTransactions(transactions.highWatermark());
    }

    /** Blocking: deletes all records and starts an empty log at {@code offset} (R6.24, R6.35); durable on return. */
    public void truncateFullyAndStartAt(long offset) throws IOException {
        startOver(LogBase.empty(offset), offset);
    }

    /**
     * Blocking: deletes all segments and continues at the base, whose records are in the cold tier (H8, H10); durable on return.
     *
     * @param start the log start offset, unless that of the base is higher
     */
    public void startOver(LogBase given, long start) throws IOException {
        long offset = given.offset();
        LogBase base = new LogBase(offset, given.epochs().truncateFromStart(start), given.producers());
        checkNothingStaged();
        Check.that(!flushes.underWay(), "a log is not truncated during a flush");
        reader.truncated();
        guard.beforeRecords();
        // Below the first segment: a power loss can bring any deleted segment back, and recovery must then scan it.
        lowerCheckpoints(Math.min(offset, segments.first().base()));
        truncation.fully(base, remoteBase());
        tail.moveTo(offset);
        logStart = base.logStart();
        flushes.restartAt(offset);
        transactions = transactionsOf(base.producers());
        deletedCopiesEnd = firstOwnEpoch > 0 && producers().size() > 0 ? logStart : 0;
        epochs.cut(base.epochs(), 0);
        cleaned.cutAt(0);
        cleaned.completeness.reset(0);
    }

    private void lowerCheckpoints(long newEnd) throws IOException {
        // This log first: a checkpoint written in the meantime must not restore the old values.
        flushes.lower(newEnd);
        release(0);
        cleaned.firstDirty(Math.min(cleaned.firstDirty(), newEnd));
        logStart = Math.min(logStart, newEnd);
        guard.beforeCut(flushes.recoveryPoint(), newEnd);
    }

    // ---------------------------------------------------------------------------------------------- retention

    /**
     * Raises the log start offset (R3.25; the caller ensures R3.13) and never lowers it. {@link #expireSegments}
     * deletes the segments later.
     */
    public void raiseLogStart(long offset) {
        Check.that(offset <= tail.end(), "the log start stays at or below the end", offset, tail.end());
        if (offset > logStart) {
            deletedCopiesEnd = sequencesFrom();
            logStart = offset;
            epochs.dropBelow(offset);
        }
    }

    /** Lets {@link #expireSegments} take the segments below this offset, whose records are in the cold tier (H9). */
    public void release(long offset) {
        retention.releasedTo = offset;
    }

    /**
     * Blocking: gives the log a base before any segment leaves, so that the loss of one cannot raise the log start offset
     * above remote records (H11). {@link #deleteExpired} must follow, and stores it.
     */
    public void takeBase() throws IOException {
        retention.baseAt(segments.first().base());
    }

    /** R5.35: forgets producers that have not written for too long. */
    public void forgetSilentProducers(long nowMs) {
        producers().expire(nowMs, settings.producerIdExpirationMs());
    }

    /** True if {@link #expireSegments} would change anything. Does not block (G2.4). */
    public boolean needsRetention(long nowMs, long limit) {
        return retention.due(nowMs, limit);
    }

    /** The record from the future because of which retention.ms deletes nothing (G2.3). */
    public Optional<TimestampLookup.Found> heldBy() {
        return retention.heldBy();
    }

    /** True if a flush is under way that keeps {@link #expireSegments} from taking any segment. */
    public boolean flushesOldestSegment() {
        return flushes.covers(segments.first());
    }

    /**
     * Blocking, but waits for no sync: takes the oldest segments out of the log, those wholly below the log start
     * offset, and those wholly below {@code limit} that retention no longer keeps (R3.17). The active segment is rolled
     * first if all its records go, and also if it has become too old (G1.5). A flush may be under way; its segments
     * stay. There may be more to take afterwards: a single call takes a limited time. {@link #deleteExpired} must follow
     * before the log is truncated or a segment is replaced.
     *
     * @param nowMs wall clock, or {@link #NO_CLOCK}
     * @param limit the high watermark at a leader; 0 where only the log start offset counts
     */
    public DeletedSegments expireSegments(long nowMs, long limit) throws IOException {
        checkNothingStaged();
        return retention.round(nowMs, limit);
    }

    /**
     * Deletes the segments that {@link #expireSegments} has taken, durably. Run it on a thread that may block; the log
     * may be read, appended to, flushed and rolled meanwhile.
     *
     * @param beside frees the space of each file after its last reader
     */
    public void deleteExpired(Executor beside) throws IOException {
        retention.deleteExpired(beside);
    }

    /** Blocking: deletes all segments below the log start offset, durably. No flush may be under way. */
    public void dropDeleted(Executor beside) throws IOException {
        while (expireSegments(NO_CLOCK, 0).segments() > 0) {
            deleteExpired(beside);
        }
    }

    // ---------------------------------------------------------------------------------------------- time

    /**
     * Blocking: finds the first record with this or a later timestamp, from the local start offset up to
     * {@code maxOffset}, exclusive.
     */
    public Optional<TimestampLookup.Found> offsetForTimestamp(long timestamp, long maxOffset) throws IOException {
        return times().firstAtOrAfter(timestamp, localStartOffset(), maxOffset);
    }

    /**
     * Blocking: finds the first record with the largest timestamp of the segments; empty if it is at or above
     * {@code maxOffset}.
     */
    public Optional<TimestampLookup.Found> offsetOfMaxTimestamp(long maxOffset) throws IOException {
        return times().largest(localStartOffset(), maxOffset);
    }

    /** Blocking: true if a lost segment that begins below {@code maxOffset} may have had this or a later timestamp. */
    public boolean mayHaveLost(long timestamp, long maxOffset) throws IOException {
        for (OffsetRange range : lost()) {
            Segment segment = segments.holding(range.from());
            long newest = segment.size == 0 ? times().maxTimestampOf(segment) : -1;
            if (range.from() < maxOffset && (newest < 0 || newest >= timestamp)) {
                return true;
            }
        }
        return false;
    }

    TimestampLookup times() {
        return new TimestampLookup(id, segments, index, settings, tail.end());
    }

    private void checkNothingStaged() {
        Check.that(!broken, "a log that failed or was closed is not used");
        Check.that(tail.nothingStaged(), "staged batches are written before anything else");
    }

    void replayTransactions(long highWatermark) throws IOException {
        transactions = LogTransactions.replay(id, segments, index, cleaned::forgottenBelow, tail.end(), highWatermark);
    }

    private LogTransactions transactionsOf(ProducerStates producers) {
        return new LogTransactions(id, index, cleaned::forgottenBelow, producers);
    }

    RemoteBase remoteBase() {
        return new RemoteBase(id, segments, index, guard);
    }

    /** Begins a copy in an empty folder of another data directory. */
    public LogCopy copyTo(Disk disk, Path folder, OffsetIndex target) {
        return new LogCopy(this, reader, index, target, disk, folder);
    }

    SegmentList segments() {
        return segments;
    }
}
