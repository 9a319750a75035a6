package io.tidemark.broker.core.share;

import java.util.List;

/**
 * An input of {@link SharedPartition#step}: a member's request, the outcome of a read or write, or the passing of time.
 * {@code ShareHost} passes the events in, on the loop of the partition.
 */
public sealed interface ShareEvent {
    /** The log has answered where a new group begins (Q4.14). */
    record StartChosen(long offset) implements ShareEvent {}

    /**
     * The log was read for a member.
     *
     * @param read the offsets that the read covers
     * @param batches those of them that have records for the group, in order, cut at least where batches end
     */
    record Acquire(String member, Demand demand, Span read, List<Span> batches) implements ShareEvent {}

    /**
     * A member acknowledges records.
     *
     * @param token returns in the {@link ShareEffect.Answered} for this event
     * @param acknowledgements in order, without overlap
     */
    record Acknowledge(long token, String member, List<Acknowledgement> acknowledgements) implements ShareEvent {}

    /** The member's share session has ended, which releases the records that it holds (Q4.11). */
    record SessionOver(String member) implements ShareEvent {}

    record LogStartMoved(long offset) implements ShareEvent {}

    /** The write under way has ended. One that is not confirmed may still take effect. */
    record Written(boolean confirmed) implements ShareEvent {}

    /** The dead letters under way are written below this offset. */
    record LettersWritten(long below) implements ShareEvent {}

    record LettersFailed() implements ShareEvent {}

    /** Time has passed, or the configuration has changed. */
    record Tick() implements ShareEvent {}

    /** The leadership or the state epoch is over (Q3.7). No event follows. */
    record Ended() implements ShareEvent {}
}
