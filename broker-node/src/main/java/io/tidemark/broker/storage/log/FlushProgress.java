package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.model.Check;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Keeps the offset up to which the segments of a log are synced, and what the next flush must sync. One flush at a time. */
final class FlushProgress {
    /** A log may bring back so many expired producers in any case: a snapshot costs a flush of the index. */
    private static final int FEW_PRODUCERS = 100;

    private final PartitionId id;
    private final SegmentList segments;
    private final OffsetIndex index;
    private volatile long recoveryPoint;
    private boolean underWay;
    /** Base offset of the oldest segment of the flush that is under way. */
    private long coveredFrom;
    /**
     * True if a file was created or replaced since the directory was last synced; a run before this one may have left
     * such a file.
     */
    private boolean directoryDirty = true;

    /**
     * The base offset of the segment that was active at the opening, until a flush has synced it; then {@link
     * Long#MAX_VALUE}. The run before this one may have truncated that file, and died before its sync.
     */
    private long inherited;

    private long unsyncedBytes;
    private long unindexedBytes;
    /** The producers that have expired since the last snapshot. */
    private long forgotten;
    /** True if a start would bring back so many of them that the next flush stores a snapshot (B44). */
    private boolean snapshotDue;
    /** Offset of the newest producer snapshot inside the active segment, or the segment's base offset. */
    private long lastSnapshot;

    FlushProgress(PartitionId id, SegmentList segments, OffsetIndex index, long recoveryPoint) {
        this.id = id;
        this.segments = segments;
        this.index = index;
        this.recoveryPoint = recoveryPoint;
        this.lastSnapshot = segments.active().base();
        this.inherited = lastSnapshot;
    }

    /**
     * See {@link SegmentLog#recoveryPoint}. May be called on any thread; only the log's writer calls the other methods.
     */
    long recoveryPoint() {
        return recoveryPoint;
    }

    /** Returns an offset in the first segment that the next sync must include. */
    long syncsFrom() {
        return Math.min(recoveryPoint, inherited);
    }

    /** True from {@link #take} to {@link #completed}. */
    boolean underWay() {
        return underWay;
    }

    /** True if a flush is under way that may sync this segment or store index entries of it. */
    boolean covers(Segment segment) {
        return underWay && segment.base() >= coveredFrom;
    }

    /** See {@link SegmentLog#needsFlush}; {@code end} is the current one of the log. */
    boolean due(LogSettings.Disk disk, long end, AbortedTransactions aborted) {
        LogSettings.Flush limits = disk.flush();
        return !underWay
                && (unsyncedBytes >= limits.bytes()
                        || !disk.synced() && end - recoveryPoint >= limits.records()
                        || aborted.needsStoring());
    }

    /** True if a flush may begin, and so many bytes or a closed segment are not synced. */
    boolean exceeds(long bytes) {
        return !underWay
                && (unsyncedBytes >= bytes || recoveryPoint < segments.active().base());
    }

    /** See {@link SegmentLog#flushTask}; the offsets and the transactions are the current ones of the log. */
    FlushTask take(
            long end, long logStart, LogTransactions transactions, LogSettings settings, FlushTask.SmallFiles files) {
        Check.that(!underWay, "one flush of a log at a time");
        underWay = true;
        long from = syncsFrom();
        coveredFrom = segments.holding(from).base();
        List<Segment> dirty = new ArrayList<>();
        if (recoveryPoint < end) {
            segments.retainExpired(from, dirty);
            for (Segment segment : segments.from(from)) {
                segment.retain();
                dirty.add(segment);
            }
        }
        FlushTask.IndexPart part = null;
        if (unindexedBytes >= settings.disk().flush().bytes()
                || (snapshotDue && end > lastSnapshot)
                || transactions.aborted().needsStoring()) {
            Segment active = segments.active();
            part = new FlushTask.IndexPart(
                    id,
                    index,
                    active.base(),
                    active.index.takeUnstored(active.size, settings.index().storedBytes()),
                    transactions.aborted().unstored(),
                    transactions.hasDoubts(logStart)
                            ? null
                            : transactions.producers().copy(),
                    active.base() + 1,
                    lastSnapshot);
            lastSnapshot = end;
            unindexedBytes = 0;
            forgotten = 0;
            snapshotDue = false;
        }
        long lastBase = settings.disk().synced() ? segments.active().base() : -1;
        FlushTask task = new FlushTask(dirty, segments, files, directoryDirty, end, lastBase, part);
        directoryDirty = false;
        unsyncedBytes = 0;
        return task;
    }

    /** See {@link SegmentLog#completed}. */
    void completed(FlushTask task, AbortedTransactions aborted) throws IOException {
        Check.that(underWay, "a flush was taken before it is completed");
        underWay = false;
        task.release();
        if (task.succeeded()) {
            synced(task.end());
            if (task.includesIndex()) {
                aborted.stored(task.end());
            }
        } else {
            directoryDirty |= task.includesDirectory();
        }
    }

    /** Called after {@code bytes} bytes were appended. */
    void wrote(int bytes) {
        unsyncedBytes += bytes;
        unindexedBytes += bytes;
    }

    /** Called after producers have expired, with the number of those that remain. */
    void forgot(int producers, int remaining) {
        forgotten += producers;
        snapshotDue = forgotten > FEW_PRODUCERS + remaining / 4;
    }

    /** True if the directory has changed since it was last synced. */
    boolean directoryDirty() {
        return directoryDirty;
    }

    /** Called after a file was created or replaced in the directory. */
    void directoryChanged() {
        directoryDirty = true;
    }

    /** Called when everything below {@code end} is durable. */
    void synced(long end) {
        if (end > recoveryPoint) {
            recoveryPoint = end;
            inherited = Long.MAX_VALUE;
        }
    }

    /** Called before the log is cut at {@code end}. */
    void lower(long end) {
        recoveryPoint = Math.min(recoveryPoint, end);
    }

    /** Called when another segment becomes the active one, or when the snapshots inside it were deleted. */
    void snapshotAt(long offset) {
        lastSnapshot = offset;
    }

    /** Called after the log was emptied, durably, and restarts at {@code offset}. */
    void restartAt(long offset) {
        recoveryPoint = offset;
        lastSnapshot = offset;
    }
}
