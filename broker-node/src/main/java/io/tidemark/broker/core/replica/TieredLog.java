package io.tidemark.broker.core.replica;

import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.metadata.TierPointer;

/** The rules that keep a replica's log in step with the records of the cold tier, which are never truncated. */
final class TieredLog {
    private TieredLog() {}

    /** True if the log does not have the last remote record, so that it must not lead as it is (H8). */
    static boolean lacksRemoteEnd(LogView log, TierPointer pointer) {
        long end = pointer.remoteEnd();
        return end > Math.max(log.logStart(), pointer.remoteStart())
                && (log.end() < end || log.epochs().epochAt(end - 1) != pointer.lastEpoch());
    }

    /** Replaces the log of a future leader by the base of the manifest. Keeps records that were committed (B27). */
    static void continueAt(ReplicaEvent.BaseOffered base, TierPointer pointer, Divergence own, Effects effects) {
        LogView log = own.log();
        long common = commonEnd(log, base.epochs(), base.offset());
        String keep = common < log.knownCommitted() ? own.reasonToKeep(common) : null;
        if (keep != null) {
            effects.add(new Effect.SetAside(common, keep));
        }
        effects.sayAlways(
                "discards its log, which ends at offset %d, and continues behind the cold tier at offset %d",
                log.end(), base.offset());
        effects.add(new Effect.StartOver(base.stored(), Math.max(log.logStart(), pointer.remoteStart())));
    }

    /** Returns the first offset at which the log has another epoch than the remote records; the log's end if none. */
    private static long commonEnd(LogView log, EpochHistory remote, long remoteEnd) {
        long common = log.end();
        for (EpochHistory history : new EpochHistory[] {log.epochs(), remote}) {
            for (EpochAndOffset entry : history.entries()) {
                long at = Math.max(entry.offset(), log.logStart());
                if (at < remoteEnd
                        && remote.epochAt(at) >= 0
                        && remote.epochAt(at) != log.epochs().epochAt(at)) {
                    common = Math.min(common, at);
                }
            }
        }
        return common;
    }

    /** Raises the high watermark of a future leader to the remote end, because only committed records are uploaded. */
    static void commitRemote(LogView log, TierPointer pointer, Effects effects) {
        long mark = log.clamp(pointer.remoteEnd());
        if (mark > log.highWatermark()) {
            log.highWatermark(mark);
            effects.add(new Effect.HighWatermarkMoved(mark));
        }
    }

    /**
     * Returns the lowest log start offset of a leader (H11). When the tier was turned off, only its segments are left (H14).
     * Restored controllers may have an old empty pointer, which must not delete records that were uploaded after it (H15).
     */
    static long lowestStart(LogView log, TierPointer before, TierPointer pointer) {
        boolean off = pointer.manifest().isEmpty() && !before.manifest().isEmpty();
        return Math.max(pointer.remoteStart(), off || log.localStart() <= pointer.droppedTo() ? log.localStart() : 0);
    }

    /** Returns the offset below which a replica may delete its segments, because the tier has their records (H9). */
    static long releasedTo(LogView log, TierPointer pointer) {
        return Math.min(pointer.localStart(), log.highWatermark());
    }
}
