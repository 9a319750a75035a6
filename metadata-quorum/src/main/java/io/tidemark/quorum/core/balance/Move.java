package io.tidemark.quorum.core.balance;

import io.tidemark.model.metadata.MoveReason;
import io.tidemark.model.metadata.QuorumCommand;

/**
 * A move of one replica between brokers, planned or under way. With the reason LEADERS only the preferred leader
 * changes, and the reason NONE cancels a running move.
 *
 * @param why the reason in words, for operators
 */
record Move(PlannedPartition part, Node from, Node to, MoveReason reason, String why) {
    Move(PlannedPartition part, Node from, Node to, MoveReason reason) {
        this(part, from, to, reason, words(reason, from));
    }

    private static String words(MoveReason reason, Node from) {
        return switch (reason) {
            case REPAIR -> "replaces broker " + from.id + ", which stays away";
            case RETIRE -> "empties broker " + from.id + ", which retires";
            case DISK -> "relieves the disk of broker " + from.id;
            case RACKS -> "spreads replicas over more racks";
            case EVEN -> "evens out the brokers";
            case LEADERS -> "evens out the leaders";
            case NONE -> throw new IllegalArgumentException("a cancellation has words of its own");
        };
    }

    long bytesLeft() {
        return reason == MoveReason.LEADERS ? 0 : Math.max(0, part.bytes - to.holds(part));
    }

    QuorumCommand.ReplicaMove row() {
        return new QuorumCommand.ReplicaMove(
                part.state.id(), part.state.partitionEpoch(), from.id, to.id, reason, part.directory);
    }
}
