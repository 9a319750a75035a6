package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.broker.storage.io.SegmentSummary;
import io.tidemark.broker.storage.log.DeletedSegments.Reason;
import io.tidemark.model.TrustedTime;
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
 * {@link #round} only if it changes something (G2.4). The syncs are left to {@link #deleteExpired}, which needs no
 * pause.
 */
public final class LogRetention {
    /** Timestamps up to this far in the future are not reported, ms: by default brokers accept them from producers. */
    private static final long USUAL_LEAD_MS = 3_600_000;
    /** Most segments that one round deletes: the partition is paused meanwhile. */
    static final int MOST = 16;

    private final SegmentLog log;
    private final SegmentList segments;
    private final OffsetIndex index;
    private final FlushProgress flushes;

    private TimestampLookup.Found heldBy;

    /** See {@link #release}. */
    private long releasedTo;

    /** See {@link #lengthen}. */
    private long uncountedMs;

    private long gapsEndMs;

    /** See {@link #keepFrom}. */
    private long keptFrom = Long.MAX_VALUE;

    /** True from a round that has changed the {@link LogBase} until that is in its file. */
    private boolean baseChanged;

    LogRetention(SegmentLog log, OffsetIndex index, FlushProgress flushes) {
        this.log = log;
        this.segments = log.segments();
        this.index = index;
        this.flushes = flushes;
    }

    /** Lets a {@link #round} take the segments below this offset, whose records are in the cold tier (H9). */
    public void release(long offset) {
        releasedTo = offset;
    }

    /** Keeps a {@link #round} from deleting a record at or above this offset for its age (G2.20). */
    public void keepFrom(long offset) {
        keptFrom = offset;
    }

    /** True if the first segment may have only timestamps before this time. Does not block. */
    public boolean beginsBefore(long wallMs) {
        return segments.first().size > 0 && agesFromMs(segments.first()) < wallMs;
    }

    /**
     * Blocking: gives the log a {@link LogBase} before any segment leaves, so that the loss of one cannot raise the log
     * start offset above records of the cold tier (H11). {@link #deleteExpired} must follow, and stores it.
     */
    public void takeBase() throws IOException {
        baseAt(segments.first().base());
    }

    /** Lets a {@link #round} keep records longer by the gaps in that time, unless they are dated after all gaps (R3.18). */
    public void lengthen(TrustedTime time) {
        uncountedMs = time.uncountedMs(log.settings().retention().ms());
        gapsEndMs = time.gaps().stream().mapToLong(TrustedTime.Gap::toMs).max().orElse(0);
    }

    /** The record from the future because of which retention.ms deletes nothing, as of the last round (G2.3). */
    public Optional<TimestampLookup.Found> heldBy() {
        return Optional.ofNullable(heldBy);
    }

    /** True if a flush is under way that keeps a {@link #round} from taking any segment. */
    public boolean flushesOldestSegment() {
        return flushes.covers(segments.first());
    }

    /** True if a {@link #round} would change anything. Does not block (G2.4). */
    public boolean due(long nowMs, long limit) {
        return log.needsRollAt(nowMs)
                || byAge(nowMs) && !(dated(segments.first()) && dated(segments.newestSealed()))
                || verdict(nowMs, limit) != null
                || fromFuture(nowMs, limit) != (heldBy != null);
    }

    /**
     * Blocking, but waits for no sync: takes the oldest segments out of the log, those wholly below the log start
     * offset, and those wholly below {@code limit} that retention no longer keeps (R3.17). The active segment is rolled
     * first if all its records go, and also if it has become too old (G1.5). A flush may be under way; its segments
     * stay. There may be more to take afterwards: a single call takes a limited time. {@link #deleteExpired} must
     * follow before the log is truncated or a segment is replaced.
     *
     * @param nowMs wall clock, or {@link SegmentLog#NO_CLOCK}
     * @param limit the high watermark at a leader; 0 where only the log start offset counts
     */
    public DeletedSegments round(long nowMs, long limit) throws IOException {
        log.checkNothingStaged();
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

    /** Takes the producers and epochs at the start of a segment as the {@link LogBase}. */
    private void baseAt(long offset) throws IOException {
        segments.base = new LogBase(
                offset,
                log.epochs().truncateFromStart(log.logStartOffset()),
                log.remoteBase().producersAt(offset));
        baseChanged = true;
    }

    /**
     * Deletes the segments that a {@link #round} has taken, durably. Run it on a thread that may block; the log
     * may be read, appended to, flushed and rolled meanwhile.
     *
     * @param beside frees the space of each file after its last reader
     */
    public void deleteExpired(Executor beside) throws IOException {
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

    /** Blocking: deletes all segments below the log start offset, durably. No flush may be under way. */
    public void dropDeleted(Executor beside) throws IOException {
        while (round(SegmentLog.NO_CLOCK, 0).segments() > 0) {
            deleteExpired(beside);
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
            if (first
                    && end <= keptFrom
                    && byAge(nowMs)
                    && agesFromMs(oldest) >= 0
                    && agesFromMs(oldest) < nowMs - (agesFromMs(oldest) < gapsEndMs ? uncountedMs : 0) - keep.ms()) {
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
