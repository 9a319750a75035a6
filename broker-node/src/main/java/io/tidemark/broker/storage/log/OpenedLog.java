package io.tidemark.broker.storage.log;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ReplicaReport;

/**
 * A log after recovery. {@code highWatermark} is the stored one, brought into the log's bounds (R3.16).
 *
 * @param cut true if recovery removed bytes from the end, so that written records may be missing (B1)
 */
public record OpenedLog(SegmentLog log, long highWatermark, boolean cut) {

    /**
     * The number of epochs in a report. A {@link io.tidemark.model.metadata.Floor} is near the end of its log, while
     * the history of an old log may be long, and one message carries the reports of all logs of a broker.
     */
    private static final int REPORTED_EPOCHS = 100;

    /** B1, rule 5: reports what the log holds. Call this before the log is appended to or truncated. */
    public ReplicaReport report(int brokerId, PartitionId id) {
        return report(log, brokerId, id);
    }

    /** Reports what a log holds now. A compacted log counts only as far as it is complete (G1.37). */
    public static ReplicaReport report(SegmentLog log, int brokerId, PartitionId id) {
        return new ReplicaReport(
                brokerId,
                id,
                log.logStartOffset(),
                Math.max(log.logStartOffset(), log.cleaned().completeEnd(log.logEndOffset())),
                log.epochGuesses()
                        .certainPart(log.epochs(), log.logEndOffset() - 1)
                        .newest(REPORTED_EPOCHS),
                -1,
                log.unwritten());
    }
}
