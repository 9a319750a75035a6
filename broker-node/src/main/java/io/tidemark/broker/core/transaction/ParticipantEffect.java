package io.tidemark.broker.core.transaction;

import io.tidemark.model.metadata.ErrorCode;

/** An action that a {@link Participant} requests; effects are carried out in order. */
public sealed interface ParticipantEffect {
    /** Send a request to the producer's coordinator, and report {@link ParticipantEvent.Answered}. */
    record Ask(long number, Request request) implements ParticipantEffect {}

    /**
     * Read the outcome of a transaction from the cold tier until that succeeds, and report
     * {@link ParticipantEvent.StoreAnswered}.
     */
    record AskStore(long producerId) implements ParticipantEffect {}

    /** Refuse a waiting batch with this error. With NONE, check the batch again, and append it if it passes. */
    record Released(long token, ErrorCode error) implements ParticipantEffect {}

    /**
     * Write this marker, because no coordinator will send one. Then report {@link ParticipantEvent.OwnMarkerDone}.
     *
     * @param copied true if the transaction is from the source of a copy, false if its marker was lost
     */
    record Abort(Marker marker, boolean copied) implements ParticipantEffect {}

    /**
     * Write this marker, which has the outcome of the uploaded records. Then report
     * {@link ParticipantEvent.OwnMarkerDone}.
     */
    record Restore(Marker marker) implements ParticipantEffect {}
}
