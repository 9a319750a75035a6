package io.tidemark.broker.core.transaction;

import io.tidemark.model.metadata.ErrorCode;

/** An event that a {@link Coordinator} reacts to. */
public sealed interface CoordinatorEvent {
    /** A request has arrived. It gets exactly one {@link CoordinatorEffect.Answered} with this token. */
    record Requested(long token, Request request) implements CoordinatorEvent {}

    /** The turn of the loop ends: the records decided in it are to be appended. */
    record TurnEnded() implements CoordinatorEvent {}

    /** The high watermark of the coordinator's partition has moved. */
    record HighWatermarkMoved(long highWatermark) implements CoordinatorEvent {}

    /** @param writable false while the coordinator's partition is below its min ISR, or waits for a second replica (B26) */
    record MetadataChanged(Leaders leaders, boolean writable) implements CoordinatorEvent {}

    /** A marker was answered, or its connection has failed. */
    record MarkerAnswered(CoordinatorEffect.SendMarker sent, ErrorCode error) implements CoordinatorEvent {}

    /** An unused producer id is available that names this coordinator (T0.7). */
    record ProducerIdGranted(long producerId) implements CoordinatorEvent {}

    /** A cut asks for a {@link CommitHold}. It is answered when the hold is granted, or cannot be. */
    record HoldCommits(long token, long cut) implements CoordinatorEvent {}

    /** A cut ends its hold. It is answered at once, with NONE if no commit was decided since the hold was granted. */
    record ReleaseCommits(long token, long cut) implements CoordinatorEvent {}

    /** A deadline may have passed. */
    record Tick() implements CoordinatorEvent {}

    /** The leader epoch has ended. No other event follows. */
    record Resigned() implements CoordinatorEvent {}
}
