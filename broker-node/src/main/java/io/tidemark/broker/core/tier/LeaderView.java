package io.tidemark.broker.core.tier;

import io.tidemark.model.metadata.TierPointer;
import java.util.ArrayList;
import java.util.List;

/**
 * A leader's log and pointer at one moment, and the offsets that follow from them.
 *
 * @param segments the closed segments that are committed and synced, from the first of the log on
 * @param logBytes the size of the whole local log
 * @param nowMs the wall time; negative if the clock is not to be trusted
 */
public record LeaderView(
        TierPointer pointer, Policy policy, Offsets offsets, List<RetentionUnit> segments, long logBytes, long nowMs) {

    /** Brokers accept timestamps this far in the future by default. */
    private static final long USUAL_LEAD_MS = 3_600_000;

    /** The settings of the topic. */
    public record Policy(
            boolean uploads, RetentionLimit copyLag, RetentionLimit localRetention, RetentionLimit retention) {}

    /**
     * @param localStart the first offset that the leader can read from its disk
     * @param decided all transactions that begin below this offset are decided
     * @param undamaged the first damaged offset that is not in the store
     * @param lostTo the end of the last segment with uploaded records that no replica can read; 0 if there is none
     * @param retentionLimit retention may delete below this offset
     * @param completeFrom below this offset, compaction may have removed records from the disk (G1.37)
     */
    public record Offsets(
            long logStart,
            long localStart,
            long decided,
            long undamaged,
            long lostTo,
            long retentionLimit,
            long completeFrom) {}

    /** Returns the first offset that is neither deleted nor in the store. */
    public long uploadFrom() {
        return Math.max(pointer.remoteEnd(), offsets.logStart);
    }

    /** True if records are in neither tier, as far as the pointer tells (H15). */
    public boolean hasGap() {
        return uploadFrom() < offsets.localStart;
    }

    /**
     * True if the closed segments have the same records as a lost object had (H23). Compacted records differ between
     * the tiers, and a copy of them could bring a deleted key back.
     */
    public boolean canUploadAgain(RetentionUnit object) {
        return policy.uploads
                && !segments.isEmpty()
                && object.end() > remoteStart(pointer.remoteEnd())
                && object.first()
                        >= Math.max(offsets.localStart, segments.get(0).first())
                && object.first() >= Math.max(offsets.completeFrom, pointer.compactedTo())
                && object.first() >= pointer.settlement().settledTo()
                && object.end() <= Math.min(offsets.decided, segments.getLast().end());
    }

    /** Returns the segments that are due for the store. The first one may be there in part. */
    public List<RetentionUnit> waiting() {
        long due = policy.copyLag.ms() == 0
                ? Long.MAX_VALUE
                : policy.copyLag.passed(plausiblyDated(), logBytes, nowMs, uploadFrom(), Long.MAX_VALUE);
        return segments.stream()
                .filter(segment -> policy.uploads && segment.end() > uploadFrom() && segment.end() <= due)
                .toList();
    }

    /** Returns the segments of the next round (H6). */
    public List<RetentionUnit> uploads(TierLimits limits) {
        List<RetentionUnit> taken = new ArrayList<>();
        long bytes = 0;
        for (RetentionUnit segment : waiting()) {
            if (obstacle(segment) != null || taken.size() == limits.roundSegments() || bytes >= limits.roundBytes()) {
                break;
            }
            taken.add(segment);
            bytes += segment.bytes();
        }
        return taken;
    }

    /** Returns the reason why a waiting segment cannot be uploaded, or null. */
    public TierStatus.Reason obstacle(RetentionUnit segment) {
        if (segment.end() > offsets.undamaged) {
            return TierStatus.Reason.LOCAL_LOG;
        }
        return segment.end() > offsets.decided ? TierStatus.Reason.OPEN_TRANSACTION : null;
    }

    /** Returns the remote start that belongs to this remote end (H11). */
    public long remoteStart(long remoteEnd) {
        return Math.max(pointer.remoteStart(), Math.min(offsets.logStart, remoteEnd));
    }

    /**
     * Returns the local start that is due for a pointer with this remote end (H9). It lies above all uploaded records
     * that the leader's disk lacks (H8). A check of the objects must precede its commit (H25).
     */
    public long localStart(long remoteEnd) {
        long lacking = Math.min(remoteEnd, Math.max(offsets.localStart, offsets.lostTo));
        long least = Math.max(lacking, Math.max(pointer.localStart(), remoteStart(remoteEnd)));
        return policy.localRetention.passed(plausiblyDated(), logBytes, nowMs, least, remoteEnd);
    }

    /**
     * Returns the segments, with those dated in the future counted as old. Such a segment would keep all later ones on
     * the disks. No record is lost by this, since the store keeps them.
     */
    private List<RetentionUnit> plausiblyDated() {
        return segments.stream()
                .map(one -> one.agesFromMs() > nowMs + USUAL_LEAD_MS
                        ? new RetentionUnit(one.first(), one.end(), one.bytes(), -1)
                        : one)
                .toList();
    }

    /**
     * Returns the log start that retention asks for among the uploaded records (H11). This needs no call to the store: the
     * objects that are not known expire together.
     *
     * @param oldest the first objects of the pointer's manifest, as far as they are known
     */
    public long expiredTo(List<RetentionUnit> oldest) {
        List<RetentionUnit> remote = new ArrayList<>(oldest);
        long known = oldest.isEmpty() ? pointer.remoteStart() : oldest.getLast().end();
        if (known < pointer.remoteEnd()) {
            remote.add(new RetentionUnit(
                    known, pointer.remoteEnd(), pointer.sizeBytes() - bytes(oldest), pointer.newestMs()));
        }
        return policy.retention.passed(
                remote, pointer.sizeBytes() + bytesOnlyLocal(), nowMs, offsets.logStart, offsets.retentionLimit);
    }

    /**
     * Returns the size of the records that are only on the disk. It leaves out every segment that may be in the store
     * in part, because bytes that count twice would make retention delete too much.
     */
    private long bytesOnlyLocal() {
        long closedTo =
                segments.isEmpty() ? offsets.localStart : segments.getLast().end();
        List<RetentionUnit> uploaded = segments.stream()
                .filter(one -> one.first() < pointer.remoteEnd())
                .toList();
        return closedTo < pointer.remoteEnd() ? 0 : logBytes - bytes(uploaded);
    }

    public static long bytes(List<RetentionUnit> units) {
        return units.stream().mapToLong(RetentionUnit::bytes).sum();
    }
}
