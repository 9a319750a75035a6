package io.tidemark.broker.explore;

import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.model.metadata.QuorumCommand.AlterPartition;

/** A message in flight; it may take any time and arrive in any order. */
sealed interface Message {
    /**
     * A proposed ISR change, to the controllers.
     *
     * @param proposal number of the proposal at its sender; -1 if the sender no longer waits for an answer, or has
     *     ended
     */
    record Request(int sender, long proposal, AlterPartition command) implements Message {
        boolean heard() {
            return proposal >= 0;
        }

        Request unheard() {
            return heard() ? new Request(sender, -1, command) : this;
        }
    }

    /** The controllers' answer to the incarnation that asked. */
    record Answer(int to, ReplicaEvent.AlterAnswered event) implements Message {}

    /** A delayed fetch, to the incarnation of the leader that it was sent to. */
    record LateFetch(int to, long toEpoch, Input.Serve fetch) implements Message {}
}
