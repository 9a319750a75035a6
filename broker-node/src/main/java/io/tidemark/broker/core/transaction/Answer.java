package io.tidemark.broker.core.transaction;

import io.tidemark.model.metadata.ErrorCode;

/**
 * A coordinator's answer to a {@link Request}.
 *
 * @param producer the producer of the next transaction; {@link Producer#NONE} on error
 * @param coordinatorEpoch of the coordinator that has decided; -1 if none has
 */
public record Answer(ErrorCode error, Producer producer, int coordinatorEpoch) {
    /** Returns the answer to a request that no coordinator has decided. The sender may repeat the request. */
    public static Answer undecided(ErrorCode error) {
        return new Answer(error, Producer.NONE, -1);
    }
}
