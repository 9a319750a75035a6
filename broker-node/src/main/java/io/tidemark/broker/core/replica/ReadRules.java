package io.tidemark.broker.core.replica;

import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.PartitionState;

/** Decides which reads a replica refuses, in the order of R4.2, R4.5 and R4.6. */
final class ReadRules {
    private ReadRules() {}

    /**
     * R4.2: compares the reader's leader epoch with the current one. {@code asked} is -1 if the reader does not state
     * it.
     */
    static ErrorCode epochError(int asked, int current) {
        if (asked < 0 || asked == current) {
            return ErrorCode.NONE;
        }
        return asked < current ? ErrorCode.FENCED_LEADER_EPOCH : ErrorCode.UNKNOWN_LEADER_EPOCH;
    }

    /**
     * The error or the divergence; null if the reader may read.
     *
     * @param error that the fetch gets whatever it asks for, or NONE
     */
    static ReadVerdict refusal(ErrorCode error, Fetch fetch, LogView log) {
        if (error != ErrorCode.NONE) {
            return new ReadVerdict.Refused(error);
        }
        long offset = fetch.offset();
        int lastFetchedEpoch = fetch.lastFetchedEpoch();
        if (lastFetchedEpoch >= 0) {
            EpochAndOffset found = fetch instanceof Fetch.OfConsumer
                    ? log.endOfEpoch(lastFetchedEpoch)
                    : log.epochs().endOffsetFor(lastFetchedEpoch, log.writtenEnd());
            if (found.isUndefined() || offset < log.logStart()) {
                return outOfRange(log);
            }
            if (found.epoch() < lastFetchedEpoch || found.offset() < offset) {
                return new ReadVerdict.Diverges(found.epoch(), found.offset(), log.highWatermark(), log.logStart());
            }
        }
        return offset < log.logStart() || offset > log.writtenEnd() ? outOfRange(log) : null;
    }

    /**
     * Like {@link #refusal}. A consumer that comes from the source of a mirror may be ahead of the copy. It must wait
     * there, and not reset its position (M15).
     */
    static ReadVerdict ofConsumer(ErrorCode error, Fetch.OfConsumer fetch, LogView log, PartitionState state) {
        if (error != ErrorCode.NONE || !MirroredLog.is(state) || fetch.offset() < log.logStart()) {
            return refusal(error, fetch, log);
        }
        int latest = log.epochs().latestEpoch();
        int epoch = fetch.lastFetchedEpoch();
        if (fetch.offset() > log.writtenEnd() && (epoch < 0 || epoch >= latest)) {
            return new ReadVerdict.Refused(ErrorCode.OFFSET_NOT_AVAILABLE);
        } else if (epoch > latest) {
            return fetch.offset() == log.logStart()
                    ? null
                    : new ReadVerdict.Diverges(latest, log.writtenEnd(), log.highWatermark(), log.logStart());
        }
        return refusal(error, fetch, log);
    }

    private static ReadVerdict outOfRange(LogView log) {
        return new ReadVerdict.Refused(ErrorCode.OFFSET_OUT_OF_RANGE, log.highWatermark(), log.logStart());
    }

    /** Consumers read up to the high watermark, or with read_committed up to the last stable offset (T3.11). */
    static ReadVerdict allowed(Fetch.OfConsumer fetch, LogView log) {
        return new ReadVerdict.Allowed(
                log.visibleEnd(fetch.committed()), log.highWatermark(), log.stableOffset(), log.logStart(), false);
    }
}
