package io.tidemark.broker.explore.transactions;

import io.tidemark.broker.core.cut.Notes;
import io.tidemark.broker.core.transaction.Answer;
import io.tidemark.broker.core.transaction.Leaders;
import io.tidemark.model.Cut;
import io.tidemark.model.metadata.ErrorCode;
import java.util.List;

/** An input of a {@link Node}. {@link Called} and {@link Replied} are also its outputs. */
sealed interface Event {
    record Started() implements Event {}

    record Called(int call) implements Event {}

    /** A call was answered, or its sender has abandoned it. */
    record Replied(int call, Answer answer) implements Event {
        static Replied with(long call, ErrorCode error) {
            return new Replied((int) call, Answer.undecided(error));
        }
    }

    record Replicated(int highWatermark) implements Event {}

    /** The metadata of a coordinator names another leader. */
    record Learned(int partition, Leaders.Leader leader) implements Event {}

    /** Everything that is due at this time happens. All other events happen at time 0. */
    record Ticked(long ms) implements Event {}

    /** The application decides the outcome of its first transaction. */
    record Decided(boolean commit) implements Event {}

    /** A deposed coordinator or leader learns of its successor. */
    record Resigned() implements Event {}

    /** A leader has noted the offsets of groups or its end for a cut; the other value is null. */
    record Noted(int role, Notes.Groups groups, Cut.End end) implements Event {}

    /** The controllers tell a cut the leader epoch of each role. */
    record Confirmed(List<Integer> epochs) implements Event {}
}
