package io.tidemark.quorum.core;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BalanceSettings;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.MoveReason;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.PlacementChoice;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.ReplicaMove;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.RackSettings;
import io.tidemark.quorum.core.balance.RunningMoves;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Turns the balancer's moves into reassignments. Drops a move if the cluster has changed since it was planned (R7.111).
 */
final class BalancerMoves {
    private BalancerMoves() {}

    static Decision decide(ClusterImage image, QuorumCommand.MoveReplicas command, DecideContext context) {
        List<MetadataRecord> records = new ArrayList<>();
        Set<PartitionId> seen = new HashSet<>();
        for (ReplicaMove move : command.moves()) {
            PartitionState state = image.partition(move.id());
            if (state != null
                    && state.partitionEpoch() == move.partitionEpoch()
                    && seen.add(move.id())
                    && holds(image, state, move, context)) {
                change(
                                new PartitionChange(
                                        state, PartitionMoves.acceptable(image, context.outOfService(), state)),
                                image,
                                state,
                                move)
                        .sourceGone(!PartitionMoves.active(image, move.from()))
                        .build()
                        .ifPresent(records::add);
            }
        }
        return Decision.of(records, new QuorumReply.Done(), Causes.controller("MoveReplicas", command.why()));
    }

    private static boolean holds(ClusterImage image, PartitionState state, ReplicaMove move, DecideContext context) {
        boolean underWay = state.placing().moving() && state.adding().equals(List.of(move.to()));
        if (move.reason() == MoveReason.NONE) {
            return underWay && RunningMoves.isDispensable(state, move.to());
        } else if (move.from() == move.to()
                || !state.replicas().contains(move.from())
                || !state.hasLeader()
                || !PartitionMoves.active(image, move.to())) {
            return false;
        } else if (underWay && state.removing().contains(move.from())) {
            return true;
        } else if (move.reason() == MoveReason.LEADERS && state.isMovingTo(move.from())) {
            return state.isr().contains(move.to()) && !state.removing().contains(move.to());
        }
        boolean wanted = switch (move.reason()) {
            case REPAIR -> !PartitionMoves.active(image, move.from());
            case RETIRE -> image.retiring().contains(move.from());
            default -> move.reason().movesPinned() || !state.placing().pinned();
        };
        boolean possible = move.reason() == MoveReason.LEADERS
                ? !state.reassigning() && state.isr().contains(move.to())
                : (underWay || !state.reassigning() && !state.replicas().contains(move.to()));
        return wanted
                && possible
                && (move.reason() == MoveReason.LEADERS || RackChecks.keepsRacks(image, state, target(state, move)))
                && (underWay || !image.retiring().contains(move.to()))
                && BalanceSettings.of(image).starts(move.reason(), context.now());
    }

    /** Returns the replicas after a move between brokers. */
    private static List<Integer> target(PartitionState state, ReplicaMove move) {
        List<Integer> replicas = RunningMoves.origin(state);
        Collections.replaceAll(replicas, move.from(), move.to());
        return replicas;
    }

    private static PartitionChange change(
            PartitionChange change, ClusterImage image, PartitionState state, ReplicaMove move) {
        List<Integer> replicas = RunningMoves.origin(state);
        if (move.reason() == MoveReason.NONE) {
            return change.assignment(
                    new PartitionChange.Assignment(replicas, List.of(), List.of()), state.minIsr(), image);
        } else if (move.reason() == MoveReason.LEADERS && state.reassigning()) {
            // The move goes on, and its end elects the first replica (R7.115).
            List<Integer> order = new ArrayList<>(state.replicas());
            Collections.swap(order, order.indexOf(move.from()), order.indexOf(move.to()));
            return change.assignment(
                            new PartitionChange.Assignment(order, state.adding(), state.removing()),
                            state.minIsr(),
                            image)
                    .placing(state.placing());
        } else if (move.reason() == MoveReason.LEADERS) {
            Collections.swap(replicas, replicas.indexOf(move.from()), replicas.indexOf(move.to()));
            List<String> preferred = RackSettings.preferred(
                    image, image.anyTopic(state.id().topicId()).name());
            replicas.sort(RackSettings.order(image, preferred));
            return change.assignment(
                            new PartitionChange.Assignment(replicas, List.of(), List.of()), state.minIsr(), image)
                    .mode(LeaderElection.Mode.PREFERRED);
        }
        replicas.set(replicas.indexOf(move.from()), move.to());
        replicas.add(move.from());
        return change.assignment(
                        new PartitionChange.Assignment(replicas, List.of(move.to()), List.of(move.from())),
                        state.minIsr(),
                        image)
                .placing(new PlacementChoice(
                        state.placing().pinned(), move.reason(), state.placing().grows()));
    }
}
