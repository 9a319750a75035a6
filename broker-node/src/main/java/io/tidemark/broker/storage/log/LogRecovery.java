package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.IndexEntry;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.broker.storage.io.SegmentSummary;
import io.tidemark.broker.storage.journal.JournalContent;
import io.tidemark.model.EpochGuesses;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens one log. The last run decides how much of it is scanned:
 *
 * <pre>
 *  orderly stop             nothing, if the stored index describes the active segment; else the active segment
 *  same boot and mount      the active segment from its last stored index entry on; below the stored high watermark
 *                           only the batch headers, because writes survive the death of the process
 *  another boot             every byte from the recovery point on, whatever the index says
 * </pre>
 *
 * Unless the stop was orderly or the page cache is a new one, {@link DeviceCheck} runs first. The log is truncated
 * before the first batch that is partial, has a wrong checksum or offset, or a smaller epoch than the batch before it
 * (B22). After an orderly stop it is not truncated if whole batches follow: the damaged offsets cannot be read then.
 * Index, epoch history and producer states are rebuilt if they are missing or do not match the log (B10). {@link
 * LostSegments} looks for missing files before anything is scanned, and {@link JournalReplay} continues the log afterwards.
 */
public final class LogRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);

    /**
     * What the data directory knows about a log before the log is read.
     *
     * @param clean true if the last run stopped in order
     * @param sameBoot true if the last run was on this boot of the kernel and this mount
     * @param highWatermark from the checkpoint, 0 if it has none; {@code logStart} and {@code recoveryPoint} likewise
     * @param own false if the checkpoints may describe another log of this name
     * @param newCache true if the page cache cannot hold anything that the last run has written
     * @param journal the entries that the last run has left
     */
    public record Known(
            boolean clean,
            boolean sameBoot,
            long highWatermark,
            long logStart,
            long recoveryPoint,
            boolean own,
            boolean newCache,
            JournalContent journal) {
        public Known(boolean clean, boolean sameBoot, long highWatermark, long logStart, long recoveryPoint) {
            this(clean, sameBoot, highWatermark, logStart, recoveryPoint, true, false, JournalContent.NONE);
        }

        /** True if the files have everything that the last run has written, synced or not. */
        boolean asWritten() {
            return clean || sameBoot;
        }

        private Known withLostWrites() {
            return new Known(clean, false, highWatermark, logStart, recoveryPoint, own, newCache, journal);
        }
    }

    private final Disk disk;
    private final OffsetIndex index;
    private final PartitionId id;
    private final LogSettings settings;
    private final CheckpointGuard guard;
    private final EpochCheckpoint epochCheckpoint;
    /** The content of the directory as the last run has left it. */
    private final List<String> names;

    private final SegmentList segments;
    private final LostSegments lost;
    private final LogJournal journal;

    private Known known;
    private EpochHistory history = EpochHistory.EMPTY;
    private long end;
    /** The end of the scan. The replay writes the batches behind it, so they are not synced, whatever the checkpoint says. */
    private long replayedFrom;

    private int lastEpoch = -1;
    private boolean cut;
    /** True if the scan has skipped damage, and so has not seen the epochs that begin there. */
    private boolean skippedDamage;

    private LogRecovery(
            Disk disk,
            OffsetIndex index,
            PartitionId id,
            Path directory,
            LogSettings settings,
            Known known,
            CheckpointGuard guard)
            throws IOException {
        this.guard = guard;
        this.disk = disk;
        this.index = index;
        this.id = id;
        this.settings = settings;
        this.known = known;
        this.epochCheckpoint = new EpochCheckpoint(disk, directory);
        this.names = disk.list(directory);
        this.segments = SegmentList.recover(disk, directory, names);
        this.lost = new LostSegments(id, segments, index, settings, guard);
        this.journal = new LogJournal(id, segments, guard, names);
    }

    /** Blocking: recovers the log in {@code directory}, which must exist. */
    public static OpenedLog open(
            Disk disk,
            OffsetIndex index,
            PartitionId id,
            Path directory,
            LogSettings settings,
            Known known,
            CheckpointGuard guard)
            throws IOException {
        LogRecovery recovery = new LogRecovery(disk, index, id, directory, settings, known, guard);
        try {
            return recovery.run();
        } catch (IOException | RuntimeException e) {
            recovery.segments.close();
            throw e;
        }
    }

    private OpenedLog run() throws IOException {
        boolean lastIsLost = lost.missesLast(known);
        lost.replaceFirst();
        RemoteBase remote = new RemoteBase(id, segments, index, guard);
        boolean tiered = remote.recover();
        if (segments.isEmpty()) {
            // The first flush makes its name durable. A replay needs it at offset 0, because a batch may contain the
            // log start offset.
            segments.create(known.journal().hasFirstBatch(id, journal.stamp()) ? 0 : known.logStart());
        }
        if (!known.clean() && !known.newCache() && !DeviceCheck.run(id, segments, index, known)) {
            known = known.withLostWrites();
        }
        Optional<EpochHistory> checkpointed = epochCheckpoint.read();
        boolean absent = checkpointed.isEmpty() && !disk.exists(epochCheckpoint.path());
        if (checkpointed.isEmpty() && !absent) {
            LOG.warn("{} is damaged: rebuilding it from the batches of the log", epochCheckpoint.path());
        }
        history = checkpointed.orElse(EpochHistory.EMPTY);
        lost.markAll(known, history);
        if (tiered && segments.base == null) {
            remote.rebuild(history, known.logStart());
        }
        if (!(known.clean() && adoptActive())) {
            scan();
            new JournalReplay(id, segments, index, settings.index(), this::accept)
                    .run(known.journal(), journal.stamp(), end);
            repairSealed();
        }
        if (!known.clean() && !known.sameBoot()) {
            forgetBehindEnd();
        }

        if (lastIsLost || (known.asWritten() && end < Math.max(known.highWatermark(), known.recoveryPoint()))) {
            // A new segment may get the name of the lost one.
            index.truncate(id, end, end);
            forgetBehindEnd();
        }
        if (segments.noteAll()) {
            segments.syncDirectory();
        }

        long logStart = Math.max(
                known.own() ? known.logStart() : Math.min(known.logStart(), end),
                tiered ? segments.base.logStart() : segments.first().base());
        long localStart = Math.max(logStart, segments.first().base());
        EpochHistory stored = checkpointed.orElse(EpochHistory.EMPTY);
        EpochGuesses guesses = EpochGuesses.NONE;
        history = (skippedDamage ? stored : history).truncateFromEnd(end).truncateFromStart(Math.min(localStart, end));
        if (end > segments.first().base() && !explains(localStart)) {
            RebuiltEpochs rebuilt = rebuiltEpochs(stored, localStart);
            history = rebuilt.history();
            guesses = rebuilt.guesses();
        }
        if (logStart < localStart) {
            history = remote.epochsWith(history.truncateFromEnd(end)).truncateFromStart(logStart);
        }
        // Only a log that has never had a record may lack the file, see StoredEpochs.
        boolean unwritten = absent
                && end == 0
                && !cut
                && known.highWatermark() == 0
                && known.recoveryPoint() == 0
                && known.journal().end(id, journal.stamp()) == 0
                && known.journal().damage().isEmpty();
        EpochHistory certain = guesses.certainPart(history, end);
        if ((absent && !unwritten) || !certain.equals(stored)) {
            epochCheckpoint.write(certain);
        }

        long synced = known.clean()
                ? end
                : Math.min(
                        replayedFrom,
                        Math.max(known.recoveryPoint(), segments.first().base()));
        if (end < Math.max(known.highWatermark(), known.recoveryPoint()) || !unwritten && end < journaledEnd()) {
            // Called before beforeCut, which lowers the checkpoints that prove the loss.
            guard.beforeLoss();
        }
        guard.beforeCut(synced, Math.max(logStart, end));
        SegmentLog.Bounds bounds = new SegmentLog.Bounds(Math.min(logStart, end), end, synced);
        Completeness completeness =
                new Completeness(disk, segments.directory(), names, Math.min(end, known.highWatermark()));
        SettlementFile settled = new SettlementFile(disk, segments.directory(), names, completeness.completeFrom());
        settled.cutAt(end);
        long lowest =
                Math.max(settled.settlement().settledTo(), settled.settlement().purgedTo());
        if (completeness.completeFrom() < lowest) {
            // Its file was damaged or lost. Followers learn of the settlement only below this offset.
            completeness.cleans(lowest);
        }
        SegmentLog log = new SegmentLog(
                id,
                segments,
                index,
                new StoredEpochs(epochCheckpoint, history, guesses, unwritten),
                guard,
                settings,
                bounds,
                completeness,
                settled,
                journal);
        if (known.clean()) {
            journal.ready(synced);
        } else if (absent) {
            // This includes a folder without a stamp, because it may have lost that note.
            journal.markAsNew();
        }
        if (logStart > end) {
            // Records up to logStart were deleted, and a crash took all records above it: no readable record is left.
            log.truncation().fullyAndStartAt(logStart);
        } else {
            log.replayTransactions(exposed());
        }
        long highWatermark = Math.max(log.localStartOffset(), Math.min(exposed(), log.logEndOffset()));
        if (log.cleaned().completeFrom() <= log.logEndOffset()) {
            // Consumers need the records for which others were removed, and all of those were committed.
            highWatermark = Math.max(highWatermark, log.cleaned().completeFrom());
        }
        if ((settings.disk().synced() || journaledEnd() > 0) && log.recoveryPoint() < log.logEndOffset()) {
            // The replica counts the whole log as synced from its start on (B16), and the journal is about to be
            // deleted.
            log.flushNow();
        }
        return new OpenedLog(log, highWatermark, cut);
    }

    /** Returns the end of the log's entries in the journal. Any entry of the partition may be one of a log that has lost its stamp. */
    private long journaledEnd() {
        return journal.stamp() == StampNote.NONE
                ? known.journal().end(id)
                : known.journal().end(id, journal.stamp());
    }

    /**
     * The stored high watermark; after a reboot it is lowered to the recovery point. Above that point, the power loss
     * may have restored records from before a truncation: a process can die between cutting a log and syncing it, and
     * the next run on the same boot then relies on the cut without syncing it. A lower high watermark is always safe
     * (R3.16).
     */
    private long exposed() {
        return known.asWritten() ? known.highWatermark() : Math.min(known.highWatermark(), known.recoveryPoint());
    }

    /**
     * After an orderly stop: takes the state of the active segment from its stored summary. Returns false if there is
     * none.
     */
    private boolean adoptActive() throws IOException {
        Segment active = segments.active();
        if (active.size == 0) {
            active.index = new MemoryIndex();
            end = active.base();
            lastEpoch = lastEpochBefore(active);
            return true;
        }
        Optional<SegmentSummary> summary = LogScan.storedSummary(id, active, index);
        // The file itself is not checked: if a batch is damaged, the first read of it notices.
        List<IndexEntry> entries = index.entries(id, active.base());
        if (summary.isEmpty() || entries.isEmpty()) {
            return false;
        }
        active.index = new MemoryIndex();
        active.index.addStored(entries);
        active.maxTimestamp = summary.get().maxTimestamp();
        active.firstTimestamp = LogScan.firstTimestamp(active);
        end = summary.get().endOffset();
        lastEpoch = summary.get().lastEpoch();
        return true;
    }

    private void scan() throws IOException {
        boolean trustWrites = known.asWritten();
        long from = trustWrites ? segments.active().base() : Math.max(known.recoveryPoint(), lost.end());
        long trustIndexTo = trustWrites ? Long.MAX_VALUE : from;
        List<Segment> suspects = List.copyOf(segments.from(from));
        Segment first = suspects.get(0);
        List<IndexEntry> trusted = LogScan.trustedEntries(id, first, index, trustIndexTo);
        end = trusted.isEmpty() ? first.base() : trusted.getLast().offset();
        boolean untrue = trusted.isEmpty() && !index.entries(id, first.base()).isEmpty();
        if (!trustWrites || untrue) {
            index.truncate(id, first.base(), trusted.isEmpty() ? first.base() : end + 1);
        }
        history = history.truncateFromEnd(end);
        for (Segment segment : suspects) {
            segment.index = new MemoryIndex();
            segment.index.addStored(segment == first ? trusted : List.of());
            LogScan.Tail tail = LogScan.tail(segment, settings, trustWrites ? known.highWatermark() : 0, this::accept);
            if (tail.damage() != null && known.clean() && scanBehindDamage(segment)) {
                continue;
            }
            long expectedEnd = segments.endOf(segment, end);
            boolean notOnDevice = segment.size < segment.file().size();
            if (tail.damage() != null || expectedEnd != end || notOnDevice) {
                cutAt(segment, tail.position());
                break;
            }
        }
        replayedFrom = end;
        for (Segment segment : segments.from(first.base())) {
            if (segment != segments.active()) {
                // This segment was scanned completely just now, so its whole index can be stored without reading the
                // file again.
                index.put(
                        id,
                        segment.base(),
                        segment.index.takeUnstored(
                                segment.size, settings.index().storedBytes()));
                segment.index = null;
            }
        }
    }

    /**
     * After an orderly stop no write was cut short, so a damaged batch and those behind it had been written completely.
     * Keeps the batches behind the damage. Returns false if there is no whole batch behind it.
     */
    private boolean scanBehindDamage(Segment segment) throws IOException {
        if (known.recoveryPoint() <= end) {
            return false;
        }
        LogScan.findGaps(segment, known.recoveryPoint());
        segment.gaps(
                segment.gaps().stream().filter(gap -> gap.end() < segment.size).toList());
        if (segment.gaps().isEmpty()) {
            return false;
        }
        skippedDamage = true;
        segment.index = new MemoryIndex();
        end = segment.base();
        lastEpoch = lastEpochBefore(segment);
        history = history.truncateFromEnd(end);
        LogScan.Tail tail = LogScan.tail(segment, settings, 0, header -> {
            for (Gap gap : segment.gaps()) {
                end = gap.offsets().from() == end ? gap.offsets().to() : end;
            }
            return accept(header);
        });
        if (tail.damage() != null) {
            cutAt(segment, tail.position());
        }
        return true;
    }

    /**
     * A power loss may have taken the end of the log but not the index entries for it. They must be deleted durably
     * before new batches get the same offsets: a crash could undo a deletion that is not flushed.
     */
    private void forgetBehindEnd() throws IOException {
        index.deleteSnapshots(id, end + 1, Long.MAX_VALUE);
        index.flush();
    }

    private boolean accept(BatchHeader header) {
        if (header.baseOffset() != end || header.leaderEpoch() < lastEpoch) {
            return false;
        }
        lastEpoch = header.leaderEpoch();
        history = history.assign(lastEpoch, end);
        end = header.nextOffset();
        return true;
    }

    private void cutAt(Segment segment, int position) throws IOException {
        cut = true;
        if (!settings.disk().synced() || end < known.recoveryPoint() || lost.wasSyncedBehind(segment)) {
            guard.beforeLoss();
        }
        index.truncate(id, segment.base(), end);
        index.deleteSnapshots(id, end + 1, Long.MAX_VALUE);
        index.flush();
        segments.deleteFrom(segment.base() + 1);
        segment.file().truncate(position);
        segment.sync();
        segment.size = position;
        segment.gapsEndBefore(position);
    }

    /**
     * Rebuilds the summaries of segments that were rolled shortly before the last run ended: the newest writes to the
     * index are lost with the process. Compaction replaces only synced segments, whose summaries
     * {@link LostSegments#markAll} has rebuilt.
     */
    private void repairSealed() throws IOException {
        for (Segment segment : segments.newestFirst()) {
            if (segment != segments.active()) {
                if (LogScan.storedSummary(id, segment, index).isPresent()) {
                    break;
                }
                LogScan.summaryOf(id, segment, index, segments.endOf(segment, end), settings);
            }
        }
        if (lastEpoch < 0) {
            lastEpoch = lastEpochBefore(segments.active());
        }
    }

    private int lastEpochBefore(Segment segment) throws IOException {
        if (segment == segments.first()) {
            return -1;
        }
        Segment previous = segments.holding(segment.base() - 1);
        return LogScan.summaryOf(id, previous, index, segment.base(), settings).lastEpoch();
    }

    /** I8: true if the history covers the log and matches its first and its last batch. */
    private boolean explains(long logStart) throws IOException {
        return !history.isEmpty()
                && history.latestEpoch() == lastEpoch
                && history.entries().get(0).offset() <= logStart
                && (segments.first().base() < logStart || matchesFirstBatches());
    }

    /** One batch alone does not refute the history: no checksum covers its offset and epoch, which may be damaged. */
    private boolean matchesFirstBatches() throws IOException {
        int refuting = 0;
        for (Segment segment : segments.all()) {
            BatchScanner scanner = segment.scanner(0, BatchScanner.NEAR, Long.MAX_VALUE);
            for (BatchHeader header = scanner.next(); header != null; header = scanner.next()) {
                if (history.epochAt(header.baseOffset()) == header.leaderEpoch()) {
                    return true;
                }
                if (++refuting == 2) {
                    return false;
                }
            }
        }
        return refuting == 0;
    }

    private RebuiltEpochs rebuiltEpochs(EpochHistory stored, long localStart) throws IOException {
        RebuiltEpochs rebuilt = new RebuiltEpochs(stored, Math.min(localStart, end));
        LogScan.headers(
                id,
                segments,
                index,
                segments.first().base(),
                end,
                // A batch with a damaged record still has the right leader epoch.
                false,
                (header, marker) -> rebuilt.add(header));
        rebuilt.finish(end, lastEpoch);
        return rebuilt;
    }
}
