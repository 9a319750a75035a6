package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.broker.storage.io.SegmentSummary;
import io.tidemark.broker.storage.log.DeletedSegments.Reason;
import java.io.IOException;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * Retention of one log, oldest segment first (R3.17). It deletes a segment that is below the log start offset, whose
 * newest record is too old, or without which the log is still large enough. {@link LogSettings} has the limits; a
 * negative one means no limit. It also rolls an active segment that has become too old (G1.5).
 *
 * <p>{@link #due} looks whether there is anything to do and does not block, so that a partition is paused for a
 * {@link #round} only if it changes something (G2.4). The syncs are left to {@link #deleteExpired}, which needs no pause.
 */
final class LogRetention {
    /** Timestamps up to this far in the future are not reported, ms: by default brokers accept them from producers. */
    private static final long USUAL_LEAD_MS = 3_600_000;
    /** Most segments that one round deletes: the partition is paused meanwhile. */
    static final int MOST = 16;

    private final SegmentLog log;
    private final SegmentList segments;
    private final OffsetIndex index;
    private final FlushProgress flushes;

    private TimestampLookup.Found heldBy;

    /** See {@link SegmentLog#release}. */
    long releasedTo;

    /** True from a round that has changed the base until that is in its file. */
    private boolean baseChanged;

    LogRetention(SegmentLog log, OffsetIndex index, FlushProgress flushes) {
        this.log = log;
        this.segments = log.segments();
        this.index = index;
        this.flushes = flushes;
    }

    /** The record from the future that keeps the log from becoming too old, as of the last round. */
    Optional<TimestampLookup.Found> heldBy() {
        return Optional.ofNullable(heldBy);
    }

    /** See {@link SegmentLog#needsRetention}. */
    boolean due(long nowMs, long limit) {
        return log.needsRollAt(nowMs)
                || byAge(nowMs) && !(dated(segments.first()) && dated(segments.newestSealed()))
                || verdict(nowMs, limit) != null
                || fromFuture(nowMs, limit) != (heldBy != null);
    }

    /** See {@link SegmentLog#expireSegments}. */
    DeletedSegments round(long nowMs, long limit) throws IOException {
        long from = segments.first().base();
        long before = segments.sizeInBytes();
        int deleted = 0;
        Set<Reason> reasons = EnumSet.noneOf(Reason.class);
        if (log.needsRollAt(nowMs)) {
            log.roll();
        }
        date(segments.newestFirst(), nowMs);
        date(segments.all(), nowMs);
        for (Reason reason = verdict(nowMs, limit); reason != null && deleted < MOST; reason = verdict(nowMs, limit)) {
            Segment oldest = segments.first();
            if (flushes.covers(oldest)) {
                break;
            }
            if (oldest == segments.active()) {
                log.roll();
            }
            moveStart(segments.endOf(oldest, log.logEndOffset()), reason);
            segments.expireFirst();
            deleted++;
            reasons.add(reason);
            date(segments.all(), nowMs);
        }
        heldBy = fromFuture(nowMs, limit) ? newestOf(segments.first()) : null;
        return new DeletedSegments(from, segments.first().base(), deleted, before - segments.sizeInBytes(), reasons);
    }

    /** Prepares the log for a first segment that begins at this offset. */
    private void moveStart(long offset, Reason reason) throws IOException {
        if (reason != Reason.LOCAL_START) {
            log.raiseLogStart(offset);
        }
        if (reason == Reason.LOCAL_START || segments.base != null) {
            baseAt(offset);
        }
    }

    /** Takes the state at the start of a segment as the base. */
    void baseAt(long offset) throws IOException {
        segments.base = new LogBase(
                offset,
                log.epochs().truncateFromStart(log.logStartOffset()),
                log.remoteBase().producersAt(offset));
        baseChanged = true;
    }

    /** See {@link SegmentLog#deleteExpired}. */
    void deleteExpired(Executor beside) throws IOException {
        if (baseChanged) {
            log.remoteBase().store(segments.base);
            baseChanged = false;
        }
        List<Long> bases = segments.deleteExpired(beside);
        for (long base : bases) {
            index.deleteSegment(log.id(), base);
        }
        if (!bases.isEmpty()) {
            index.deleteSnapshots(log.id(), 0, segments.first().base());
            index.deleteAborted(log.id(), 0, segments.first().base());
        }
    }

    /** Why the oldest segment is deleted; null if it is kept. */
    private Reason verdict(long nowMs, long limit) {
        Segment oldest = segments.first();
        if (oldest == segments.active() && oldest.size == 0) {
            return null;
        }
        long end = segments.endOf(oldest, log.logEndOffset());
        if (end <= limit) {
            LogSettings.Retention keep = log.settings().retention();
            // Remote records would go with this segment, and they may have later timestamps.
            boolean first = log.logStartOffset() >= oldest.base();
            if (first && byAge(nowMs) && agesFromMs(oldest) >= 0 && agesFromMs(oldest) < nowMs - keep.ms()) {
                return Reason.AGE;
            }
            if (keep.bytes() >= 0 && segments.bytesBehind(oldest, oldest.size) >= keep.bytes()) {
                return Reason.SIZE;
            }
        }
        if (end <= log.logStartOffset()) {
            return Reason.LOG_START;
        }
        return end <= releasedTo ? Reason.LOCAL_START : null;
    }

    private boolean byAge(long nowMs) {
        return log.settings().retention().ms() >= 0 && nowMs != SegmentLog.NO_CLOCK;
    }

    // ---- the age of segments (G2.1) ----

    private long agesFromMs(Segment segment) {
        return segment == segments.active() ? segment.maxTimestamp : segment.agesFromMs;
    }

    private boolean dated(Segment segment) {
        return segment == null || segment == segments.active() || segment.agesFromMs >= 0;
    }

    /**
     * Finds out from when on the ages of sealed segments count, in this order and up to the first one for which
     * something says so. A segment whose records have no timestamps counts from now on.
     */
    private void date(Collection<Segment> order, long nowMs) throws IOException {
        if (byAge(nowMs)) {
            for (Segment segment : order) {
                if (segment != segments.active() && !datedNow(segment, nowMs)) {
                    return;
                }
            }
        }
    }

    /** Returns false if the age of the segment counts from an earlier time on. */
    private boolean datedNow(Segment segment, long nowMs) throws IOException {
        if (segment.agesFromMs >= 0) {
            return false;
        }
        SegmentSummary summary = LogScan.summaryOf(
                log.id(), segment, index, segments.endOf(segment, log.logEndOffset()), log.settings());
        segment.agesFromMs = summary.agesFromMs();
        if (segment.agesFromMs >= 0) {
            return false;
        }
        index.putSummary(log.id(), segment.base(), summary.sealedAt(nowMs));
        segment.agesFromMs = nowMs;
        return true;
    }

    // ---- records from the future (G2.3) ----

    private boolean fromFuture(long nowMs, long limit) {
        return limit > 0 && byAge(nowMs) && agesFromMs(segments.first()) > nowMs + USUAL_LEAD_MS;
    }

    private TimestampLookup.Found newestOf(Segment segment) throws IOException {
        long newest = agesFromMs(segment);
        return log.times()
                .firstAtOrAfter(newest, segment.base(), segments.endOf(segment, log.logEndOffset()))
                .orElse(new TimestampLookup.Found(segment.base(), newest, -1));
    }
}
