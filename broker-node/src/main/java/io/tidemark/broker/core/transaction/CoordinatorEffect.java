package io.tidemark.broker.core.transaction;

import java.util.List;

/** An action that a {@link Coordinator} requests. */
public sealed interface CoordinatorEffect {
    /** Append these records, whose offsets continue the log. Only the end of the leader epoch may prevent that. */
    record Append(List<StateRecord> records) implements CoordinatorEffect {}

    record Answered(long token, Answer answer) implements CoordinatorEffect {}

    /**
     * Send a marker to this leader in this leader epoch, and report {@link CoordinatorEvent.MarkerAnswered}.
     *
     * @param retry true if an attempt with this leader has failed, so that this one is likely to be slow
     */
    record SendMarker(String id, TransactionPartition partition, Leaders.Leader leader, Marker marker, boolean retry)
            implements CoordinatorEffect {}

    /** Get a producer id, and report {@link CoordinatorEvent.ProducerIdGranted} if that succeeds. */
    record AskForProducerId() implements CoordinatorEffect {}

    /** Write a log line about a transition that the transaction's client has not asked for (T0.15). */
    record Say(String text) implements CoordinatorEffect {}
}
