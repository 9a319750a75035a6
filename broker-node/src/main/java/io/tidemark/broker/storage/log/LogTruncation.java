package io.tidemark.broker.storage.log;

import io.tidemark.model.Check;
import java.io.IOException;

/**
 * Truncates a log, or lets it start over, in an order that is safe at any crash: first its entries in the journal and the
 * checkpoints, then the files
 * ({@link FileTruncation}), and then the epochs and the producers. No batch may be staged, and no flush be under way.
 */
public final class LogTruncation {
    private final SegmentLog log;
    private final SegmentList segments;
    private final CleanedLog cleaned;
    private final FileTruncation files;
    private final LogReader reader;
    private final LogTail tail;
    private final FlushProgress flushes;
    private final StoredEpochs epochs;
    private final CheckpointGuard guard;

    LogTruncation(
            SegmentLog log,
            FileTruncation files,
            LogReader reader,
            LogTail tail,
            FlushProgress flushes,
            StoredEpochs epochs,
            CheckpointGuard guard) {
        this.log = log;
        this.segments = log.segments();
        this.cleaned = log.cleaned();
        this.files = files;
        this.reader = reader;
        this.tail = tail;
        this.flushes = flushes;
        this.epochs = epochs;
        this.guard = guard;
    }

    /**
     * Blocking: truncates the log to {@code target}, or to the start of the batch that contains it (S36), and returns
     * the new log end offset. On return the truncation is durable (B22), and so is the epoch history without the epochs
     * that start at or above the new end (R6.22). The history is shortened even if no batch is removed. A compacted log
     * is truncated further, to an offset at which it is complete, and starts over if it has none (G1.37).
     */
    public long to(long target) throws IOException {
        log.checkNothingStaged();
        Check.that(!flushes.underWay(), "a log is not truncated during a flush");
        Check.that(target >= 0, "truncation to an offset", target, tail.end());
        long end = Math.min(target, tail.end());
        if (end >= cleaned.completeFrom()) {
            toBatch(target);
            end = tail.end();
        }
        // A truncation inside a batch ends before that batch, where the log may be incomplete again.
        while (end < cleaned.completeFrom()) {
            long complete = cleaned.completeEnd(end);
            if (complete <= log.logStartOffset()) {
                fullyAndStartAt(Math.min(end, log.logStartOffset()));
            } else {
                toBatch(complete);
                cleaned.completeness.cutAt(complete);
            }
            end = tail.end();
        }
        cleaned.cutAt(end);
        return end;
    }

    /**
     * Returns the highest offset at which the log can end after a truncation to {@code target}. Its producers are
     * unknown below the first segment, so it starts over then. It does so at its log start offset, which must not pass
     * records of the cold tier (H10).
     */
    public long endAfter(long target) {
        return target < segments.first().base() ? Math.min(target, log.logStartOffset()) : target;
    }

    private void toBatch(long target) throws IOException {
        if (target >= tail.end()) {
            epochs.cut(epochs.history().truncateFromEnd(target), target);
        } else if (target < segments.first().base()) {
            fullyAndStartAt(endAfter(target));
        } else {
            perform(files.at(target, tail.end()));
        }
    }

    private void perform(FileTruncation.Cut cut) throws IOException {
        log.voidEntries();
        reader.truncated();
        lowerCheckpoints(cut.end());
        if (cut.last() != segments.active() && flushes.recoveryPoint() < cut.end()) {
            // Recovery takes the stored index entries of the active segment as proof of a sync (B28).
            for (Segment segment : segments.from(flushes.recoveryPoint())) {
                if (segment.base() <= cut.last().base()) {
                    segment.sync();
                }
            }
        }
        files.perform(cut, log.settings());
        tail.moveTo(cut.end());
        log.journal().restartAt(flushes.recoveryPoint());
        flushes.snapshotAt(cut.last().base());
        epochs.cut(epochs.history().truncateFromEnd(cut.end()), cut.end());
        log.replayTransactions(log.transactions().highWatermark());
    }

    /** Blocking: deletes all records and starts an empty log at {@code offset} (R6.24, R6.35); durable on return. */
    public void fullyAndStartAt(long offset) throws IOException {
        startOver(LogBase.empty(offset), offset);
    }

    /**
     * Blocking: deletes all segments, and continues at the offset of the {@link LogBase} with its producers and epochs.
     * The earlier records are in the cold tier (H8, H10). Durable on return.
     *
     * @param start the log start offset, unless that of the base is higher
     */
    public void startOver(LogBase given, long start) throws IOException {
        long offset = given.offset();
        LogBase base = new LogBase(offset, given.epochs().truncateFromStart(start), given.producers());
        log.checkNothingStaged();
        Check.that(!flushes.underWay(), "a log is not truncated during a flush");
        log.voidEntries();
        reader.truncated();
        guard.beforeRecords();
        // Below the first segment: a power loss can bring any deleted segment back, and recovery must then scan it.
        lowerCheckpoints(Math.min(offset, segments.first().base()));
        files.fully(base, log.remoteBase());
        tail.moveTo(offset);
        log.continueWith(base);
        flushes.restartAt(offset);
        log.journal().restartAt(offset);
        epochs.cut(base.epochs(), 0);
        cleaned.cutAt(0);
        cleaned.completeness.reset(0);
    }

    private void lowerCheckpoints(long newEnd) throws IOException {
        // This log first: a checkpoint written in the meantime must not restore the old values.
        flushes.lower(newEnd);
        log.retention().release(0);
        cleaned.firstDirty(Math.min(cleaned.firstDirty(), newEnd));
        log.lowerLogStart(newEnd);
        guard.beforeCut(flushes.recoveryPoint(), newEnd);
    }
}
