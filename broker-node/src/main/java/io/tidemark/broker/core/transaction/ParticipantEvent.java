package io.tidemark.broker.core.transaction;

import io.tidemark.model.UploadedOutcome;

/** An event that a {@link Participant} reacts to. Times are monotonic milliseconds. */
public sealed interface ParticipantEvent {
    /**
     * A transactional batch waits, because {@link Participant#admits} is false. It gets exactly one
     * {@link ParticipantEffect.Released} with this token.
     *
     * @param firstSequence of the batch; -1 for the batch of a group coordinator
     */
    record BatchWaits(
            long token,
            String transactionalId,
            Producer producer,
            boolean newClient,
            int firstSequence,
            long deadlineMs)
            implements ParticipantEvent {}

    /** The log has an open transaction of this producer id from before this leader epoch. */
    record FoundOpen(long producerId) implements ParticipantEvent {}

    /** The log has an open transaction of this producer id that was copied from another log (M23). */
    record FoundCopied(long producerId) implements ParticipantEvent {}

    /**
     * The log has an open transaction of this producer id that begins below the remote end. Only decided transactions
     * are uploaded, so its marker was lost (H8). This event comes before {@link FoundOpen} or {@link FoundCopied}.
     */
    record FoundUploaded(long producerId) implements ParticipantEvent {}

    /** The store has answered {@link ParticipantEffect.AskStore}. */
    record StoreAnswered(long producerId, UploadedOutcome outcome) implements ParticipantEvent {}

    /** A question was answered, or its connection has failed. */
    record Answered(ParticipantEffect.Ask asked, Answer answer) implements ParticipantEvent {}

    /** The log has staged a marker. */
    record MarkerWritten(Marker marker) implements ParticipantEvent {}

    /** A {@link ParticipantEffect.Abort} or {@link ParticipantEffect.Restore} is over, with or without success. */
    record OwnMarkerDone(long producerId) implements ParticipantEvent {}

    /** A deadline may have passed. */
    record Tick() implements ParticipantEvent {}

    /** The leader epoch has ended. No other event follows. */
    record Resigned() implements ParticipantEvent {}
}
