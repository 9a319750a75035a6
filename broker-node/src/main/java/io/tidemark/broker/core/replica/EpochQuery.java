package io.tidemark.broker.core.replica;

import io.tidemark.model.metadata.ErrorCode;

/**
 * Asks for the end offset of {@code epoch} (OffsetsForLeaderEpoch, R4.50).
 *
 * @param leaderEpoch the reader's leader epoch, -1 if it does not state it
 */
public record EpochQuery(int leaderEpoch, int epoch) {
    /** The largest epoch up to the one asked for, and its end offset; both are -1 if there is none, and on error. */
    public record Answer(ErrorCode error, int epoch, long endOffset) {
        public static Answer refused(ErrorCode error) {
            return new Answer(error, -1, -1);
        }
    }
}
