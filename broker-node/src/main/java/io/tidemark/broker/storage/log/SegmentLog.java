package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.broker.storage.io.SegmentSummary;
import io.tidemark.model.Check;
import io.tidemark.model.EpochGuesses;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The log of one partition: appends batches at the end, reads at any offset, and syncs. {@link LogRecovery} opens it.
 * The work is done by {@link LogTail}, {@link LogReader}, {@link FlushProgress} and {@link StoredEpochs}; this class
 * keeps the order in which they must act. Each other job has a part of its own: {@link #truncation}, {@link
 * #retention}, {@link #cleaned} for compaction, {@link #damage}, {@link #times}, {@link #origin} and {@link #journal}.
 *
 * <p>Called on the partition loop only, except for methods marked "Blocking" (see the package) and those that may be
 * called on any thread. There are no locks.
 *
 * <p>Offsets: {@code logStart <= localStart <= logEnd <= stagedEnd}. Bytes below logEnd have been written, bytes below
 * {@code durableEnd <= logEnd} survive a loss of power, and those below {@code recoveryPoint <= durableEnd} are synced in
 * their segments. After an IOException the log must not be used any more.
 */
public final class SegmentLog {
    /** Passed to {@link LogRetention} instead of the time: no segment is deleted for its age. */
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
    private final LogDamage damage;
    private final LogOrigin origin;
    private final LogJournal journal;
    private LogSettings settings;
    private LogTransactions transactions;
    private volatile long logStart;

    private boolean broken;

    /** True if the data directory is known to have done what must precede the first record of this folder. */
    private boolean named;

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
            SettlementFile settled,
            LogJournal journal) {
        this.id = id;
        this.journal = journal;
        this.named = !epochs.isAbsent();
        this.segments = segments;
        this.index = index;
        this.epochs = epochs;
        this.guard = guard;
        this.settings = settings;
        this.reader = new LogReader(id, segments, index, epochs);
        this.tail = new LogTail(bounds.end());
        this.flushes = new FlushProgress(id, segments, index, bounds.recoveryPoint());
        this.logStart = bounds.logStart();
        this.rolls = new RollRule(id, segments.active());
        this.retention = new LogRetention(this, index, flushes);
        this.cleaned = new CleanedLog(id, segments, index, reader, flushes, epochs, completeness, settled);
        this.truncation =
                new LogTruncation(this, new FileTruncation(id, segments, index), reader, tail, flushes, epochs, guard);
        this.damage = new LogDamage(this, reader);
        this.origin = new LogOrigin(this);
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

    /** The first offset that the segments serve. Earlier ones are only in the cold tier. Any thread may call this. */
    public long localStartOffset() {
        LogBase base = segments.base;
        return base == null ? logStart : Math.max(logStart, base.offset());
    }

    /**
     * The producers and epochs at the first segment; empty unless the log has had records in the cold tier. Any thread
     * may call this.
     */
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

    /** The offset below which the segments are synced. May be called on any thread. */
    public long recoveryPoint() {
        return flushes.recoveryPoint();
    }

    /**
     * The offset below which every record is synced, in its segment or in the journal. With log.durability=fsync a replica
     * acknowledges records up to here (B16). May be called on any thread.
     */
    public long durableEnd() {
        return Math.max(journal.journaled(), flushes.recoveryPoint());
    }

    /** The start offset of each leader epoch. {@link StoredEpochs} says when the file differs. */
    public EpochHistory epochs() {
        return epochs.history();
    }

    /** The offsets for which {@link #epochs} only guesses. May be called on any thread. */
    public EpochGuesses epochGuesses() {
        return epochs.guesses();
    }

    /** Returns the offset below which batches may lack records, after compaction here or before they were copied. */
    public long thinnedBelow() {
        return Math.max(cleaned.completeFrom(), origin.copiedEnd());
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

    public LogTruncation truncation() {
        return truncation;
    }

    public LogRetention retention() {
        return retention;
    }

    public LogDamage damage() {
        return damage;
    }

    public LogJournal journal() {
        return journal;
    }

    public LogOrigin origin() {
        return origin;
    }

    /** Returns a search by timestamp in the records that are written now. */
    public TimestampLookup times() {
        return new TimestampLookup(this, index);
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

    /** The number of batches that the next write will add. */
    public int stagedBatches() {
        return tail.stagedBatches();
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
        if (epochs.hasAnnounced()) {
            epochs.owe();
            flushes.directoryChanged();
        }
        tail.stage(
                batches,
                epoch,
                segments.active(),
                transactions,
                settings.index().memoryBytes());
    }

    /** Writes all staged batches with one gathering write and returns the new log end offset. */
    public long write() throws IOException {
        return write(null, false);
    }

    /**
     * Like {@link #write()}, and keeps a copy in {@code recent} if readers are waiting for such writes.
     *
     * @param journaled true if the journal is likely to take this write
     */
    public long write(RecentWrites recent, boolean journaled) throws IOException {
        Check.that(!broken, "a log whose write failed is not written to");
        if (tail.nothingStaged()) {
            return tail.end();
        }
        broken = true;
        long from = tail.end();
        int written = tail.write(segments.active(), recent, journaled);
        broken = false;
        flushes.wrote(written);
        if (journaled) {
            journal.wrote(written, from, tail.end());
        } else {
            journal.forgetWaiting();
        }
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

    /**
     * Blocking: starts a new segment at the log end offset. No batch may be staged. A flush may be under way, and so
     * may the replacement of a segment.
     */
    public void roll() throws IOException {
        checkNothingStaged();
        Segment old = segments.active();
        if (old.size == 0) {
            return;
        }
        // A start on the same boot scans only the active segment.
        old.file().storeHeld();
        epochs.storeOwed();
        storeIndexOf(old);
        if (transactions.store(tail.end(), localStartOffset())) {
            index.deleteSnapshots(id, old.base() + 1, tail.end());
        }
        old.agesFromMs = old.maxTimestamp;
        old.newest = null;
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

    // ---------------------------------------------------------------------------------------------- transactions

    /** True if a search has found that the index lacks aborted transactions (T3.17). */
    public boolean lacksAborted() {
        return transactions.aborted().incompleteFrom(segments.first().base());
    }

    /**
     * Closes the open transactions whose records are all deleted, or lie where compaction may have removed markers.
     * Their markers may never come (T3.18). Returns true if there was one.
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

    /** Forgets producers that have not written for too long (R5.35). */
    public void forgetSilentProducers(ProducerStates.Search search) {
        int before = producers().size();
        producers().expire(search, settings.producerIdExpirationMs());
        flushes.forgot(before - producers().size(), producers().size());
    }

    // ---------------------------------------------------------------------------------------------- durability

    /** True if enough was written since the last flush to take a {@link #flushTask}. */
    public boolean needsFlush() {
        return flushes.due(settings.disk(), tail.end(), transactions.aborted());
    }

    /** True if a log that uses the journal should be flushed: after a roll, or after so many bytes. */
    public boolean needsCheckpoint(long bytes) {
        return flushes.exceeds(bytes);
    }

    /** Returns a task that syncs everything written so far. One at a time; no batch may be staged. */
    public FlushTask flushTask() {
        checkNothingStaged();
        journal.forgetWaiting();
        boolean stamped = settings.disk().synced() && flushes.recoveryPoint() < tail.end();
        return flushes.take(tail.end(), localStartOffset(), transactions, settings, () -> storeSmallFiles(stamped));
    }

    /** Blocking. Returns true if the folder needs a sync that {@link FlushProgress} does not know of. */
    private boolean storeSmallFiles(boolean stamped) throws IOException {
        epochs.storeOwed();
        boolean identified = journal.syncIdentity();
        return stamped && journal.giveStamp() || identified;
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
        if (task.succeeded() && task.includesSegments()) {
            journal.flushed(task.end());
        }
    }

    /**
     * Blocking: stores the history with a new epoch before the batches of that epoch are written (R5.24, R9.20).
     * {@link #epochs} then returns it. If the log {@link #defersEpochs}, this only prepares it for its first record.
     */
    public void persistEpochs(EpochHistory changed) throws IOException {
        guard.beforeRecords();
        named = true;
        if (defersEpochs()) {
            epochs.announce(changed);
            journal.listed(flushes.recoveryPoint());
        } else {
            storeEpochs(changed);
        }
    }

    /** True if the next flush or roll stores a new epoch, so that none of its batches waits for that (J11). */
    public boolean defersEpochs() {
        return settings.disk().synced();
    }

    /**
     * Blocking: stores the writes and the epochs that the log has deferred, before unsynced records begin to count. Otherwise a
     * kill could take such records, or the folder could pass for unwritten (R5.24). A flush may be under way.
     */
    public void storeDeferred() throws IOException {
        if (flushes.recoveryPoint() < tail.end()) {
            segments.active().file().storeHeld();
            epochs.storeOwed();
            segments.syncDirectory();
        }
    }

    private void storeEpochs(EpochHistory changed) throws IOException {
        if (epochs.writeAhead(changed)) {
            // After a power loss, recovery scans only from the recovery point on and takes the epochs of older records
            // from this file. So the file must be durable before the recovery point rises.
            flushes.directoryChanged();
        }
    }

    /**
     * Takes the history with a new epoch, and leaves {@link #persistEpochs} for the time of its first batch. A crash
     * before that loses nothing, because recovery drops an epoch without batches anyway.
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
        return defersEpochs() ? !named : epochs.hasAnnounced();
    }

    /**
     * Blocking: syncs the log and stores its index, so that the next start need not scan it. The log cannot be used any
     * more.
     */
    public void close() throws IOException {
        checkNothingStaged();
        Check.that(!flushes.underWay(), "a log is not closed during a flush");
        if (epochs.isOutdated()) {
            guard.beforeRecords();
            storeEpochs(epochs.history());
        }
        // The next start takes a log with a stamp for ready, so an earlier run's truncation must be durable by then.
        boolean unready = journal.stamp() != StampNote.NONE && !journal.isReady() && !unwritten();
        syncFiles(unready || flushes.recoveryPoint() < tail.end());
        storeIndexOf(segments.active());
        transactions.store(tail.end(), localStartOffset());
        flushes.synced(tail.end());
        journal.flushed(tail.end());
        broken = true;
        segments.close();
    }

    private void syncFiles(boolean withSegments) throws IOException {
        if (withSegments) {
            for (Segment segment : segments.from(flushes.syncsFrom())) {
                segment.sync();
            }
        }
        if (storeSmallFiles(false) || flushes.directoryDirty()) {
            segments.syncDirectory();
        }
    }

    /**
     * Blocking: syncs a log that takes no more writes, so that it needs no entry of the journal. It may have failed, or its
     * folder may be about to get a name that no replay finds. May be called on any thread.
     */
    public synchronized void leaveJournal() throws IOException {
        if (!segments.isEmpty() && journal.isUsed()) {
            syncFiles(true);
            journal.retire();
        }
    }

    /** Blocking: closes the files without syncing or storing anything; used after a failure and before deletion. */
    public synchronized void abandon() throws IOException {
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

    // ---------------------------------------------------------------------------------------------- log start offset

    /**
     * Raises the log start offset and never lowers it (R3.25). The caller raises the high watermark with it
     * (R3.13). {@link LogRetention} deletes the segments later.
     */
    public void raiseLogStart(long offset) {
        Check.that(offset <= tail.end(), "the log start stays at or below the end", offset, tail.end());
        if (offset > logStart) {
            origin.beforeDeletion();
            logStart = offset;
            epochs.dropBelow(offset);
        }
    }

    /** Keeps the log start offset within a log that is about to be truncated to {@code end}. */
    void lowerLogStart(long end) {
        logStart = Math.min(logStart, end);
    }

    /** Takes the log start offset and the producers with which the log starts over. */
    void continueWith(LogBase base) {
        logStart = base.logStart();
        transactions = transactionsOf(base.producers());
        origin.startedOver();
    }

    // ---------------------------------------------------------------------------------------------- for the parts

    void checkNothingStaged() {
        Check.that(!broken, "a log that failed or was closed is not used");
        Check.that(tail.nothingStaged(), "staged batches are written before anything else");
    }

    void replayTransactions(long highWatermark) throws IOException {
        transactions = LogTransactions.replay(id, segments, index, cleaned::forgottenBelow, tail.end(), highWatermark);
    }

    private LogTransactions transactionsOf(ProducerStates producers) {
        return new LogTransactions(id, index, cleaned::forgottenBelow, producers);
    }

    /** Blocking: voids the log's entries in the journal, before a truncation gives their offsets to other records (J7). */
    void voidEntries() throws IOException {
        if (journal.isUsed()) {
            flushNow();
            journal.flushed(flushes.recoveryPoint());
            journal.changeStamp();
        }
    }

    /** Called when the log uses its copy on another disk, which has these small files. */
    void moved(List<String> names) {
        named = !epochs.isAbsent() && tail.end() > 0;
        journal.moved(names, flushes.recoveryPoint());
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
