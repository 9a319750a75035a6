package io.tidemark.broker.storage.compaction;

import com.google.common.math.LongMath;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.RoundResult;
import io.tidemark.broker.storage.log.SealedFile;
import io.tidemark.broker.storage.log.SealedLog;
import io.tidemark.broker.storage.log.Settling;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;

/**
 * Says how much of a log waits for compaction, and whether a round is due (G1.3).
 *
 * @param segments the number of segments, from the first on, that a round may compact
 * @param waitingBytes the size of the segments behind these
 * @param youngUntilMs wall clock at which the next segment reaches the minimum lag; -1 if {@code limit} holds it back
 * @param overdueMs how much longer than the maximum lag the oldest dirty record has waited; 0 if it has not
 * @param neededRatio the topic's {@code min.cleanable.dirty.ratio}
 * @param settling null unless a round settles the log
 * @param removal true if a round is due for the sake of tombstones and markers
 */
public record Backlog(
        int segments,
        long cleanBytes,
        long dirtyBytes,
        long waitingBytes,
        SealedLog.Limit limit,
        long youngUntilMs,
        long overdueMs,
        double neededRatio,
        Settling settling,
        boolean removal) {
    /** Overdue logs come first, then the dirtiest. */
    static final Comparator<Backlog> BY_URGENCY =
            Comparator.comparingLong(Backlog::overdueMs).thenComparingDouble(Backlog::ratio);

    /**
     * Blocking.
     *
     * @param nowMs wall clock; with {@code SegmentLog.NO_CLOCK} no record counts as old
     */
    public static Backlog of(SealedLog log, long nowMs) throws IOException {
        return of(
                log.segments(),
                log.firstDirty(),
                log.settings().compaction(),
                log.settling(),
                log.logBytes(),
                log.limit(),
                nowMs);
    }

    static Backlog of(
            List<? extends SealedFile> files,
            long firstDirty,
            LogSettings.Compaction wanted,
            Settling settling,
            long logBytes,
            SealedLog.Limit limit,
            long nowMs)
            throws IOException {
        int count = 0;
        long clean = 0;
        long dirty = 0;
        long youngUntilMs = -1;
        long overdueMs = 0;
        for (SealedFile segment : files) {
            if (segment.end() <= firstDirty) {
                clean += segment.size();
            } else if (wanted.minLagMs() > 0 && nowMs - segment.agesFromMs() < wanted.minLagMs()) {
                youngUntilMs = LongMath.saturatedAdd(segment.agesFromMs(), wanted.minLagMs());
                break;
            } else {
                dirty += segment.size();
                if (overdueMs == 0 && wanted.maxLagMs() < nowMs) {
                    long firstMs = segment.firstTimestamp();
                    overdueMs = firstMs < 0 ? 0 : Math.max(0, nowMs - wanted.maxLagMs() - firstMs);
                }
            }
            count++;
        }
        // The last deletions in a topic without new records would never reach the dirty ratio.
        boolean removal = settling != null
                && count > 0
                && (settling.removalDue(files.get(count - 1).end())
                        || dirty > 0 && settling.quietMs() > wanted.deleteRetentionMs());
        return new Backlog(
                count,
                clean,
                dirty,
                logBytes - clean - dirty,
                limit,
                youngUntilMs,
                overdueMs,
                wanted.dirtyRatio(),
                settling,
                removal);
    }

    /** The dirty share of the bytes that a round may compact, 0 to 1. */
    public double ratio() {
        return dirtyBytes == 0 ? 0 : dirtyBytes / (double) (cleanBytes + dirtyBytes);
    }

    public boolean due() {
        return ratio() > neededRatio || overdueMs > 0 || removal;
    }

    /** Returns the backlog that a round has left of this one. */
    Backlog after(CompactionStatus.Done round, RoundResult result) {
        return new Backlog(
                segments,
                round.bytesAfter(),
                cleanBytes + dirtyBytes - round.bytesBefore(),
                waitingBytes,
                limit,
                youngUntilMs,
                0,
                neededRatio,
                settling == null ? null : settling.after(result),
                false);
    }
}
