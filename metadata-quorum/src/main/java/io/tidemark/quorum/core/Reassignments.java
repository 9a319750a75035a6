package io.tidemark.quorum.core;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.PlacementChoice;
import io.tidemark.model.metadata.QuorumCommand.AlterReassignments;
import io.tidemark.model.metadata.QuorumCommand.Reassignment;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.QuorumReply.Rows.Row;
import io.tidemark.quorum.core.PartitionChange.Assignment;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Changes the replicas of partitions, row by row (R7.60-R7.62). The new list is the target, followed by the replicas
 * that leave. These stay until the added replicas are in the ISR ({@link PartitionChange}, R7.63).
 */
final class Reassignments {
    private final ClusterImage image;
    private final OutOfService outOfService;
    private final boolean allowReplicationFactorChange;
    private final List<MetadataRecord> records = new ArrayList<>();
    private final HeapRoom room;

    private Reassignments(ClusterImage image, OutOfService outOfService, boolean allowReplicationFactorChange) {
        this.image = image;
        this.room = new HeapRoom(image);
        this.outOfService = outOfService;
        this.allowReplicationFactorChange = allowReplicationFactorChange;
    }

    static Decision decide(ClusterImage image, AlterReassignments command, OutOfService outOfService) {
        Reassignments reassignments = new Reassignments(image, outOfService, command.allowReplicationFactorChange());
        List<Row> rows = new ArrayList<>();
        Set<PartitionId> seen = new HashSet<>();
        for (Reassignment wanted : command.partitions()) {
            PartitionState state = image.partition(wanted.id());
            Problem problem;
            if (!seen.add(wanted.id())) {
                problem = new Problem(ErrorCode.INVALID_REQUEST, "the request names the partition twice");
            } else if (state == null) {
                problem = new Problem(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "the partition does not exist");
            } else {
                problem = wanted.target() == null
                        ? reassignments.cancel(state)
                        : reassignments.alter(state, wanted.target());
            }
            rows.add(problem == null ? Row.DONE : new Row(problem.error(), problem.message()));
        }
        return Decision.of(
                reassignments.records,
                new QuorumReply.Rows(rows),
                Causes.client("AlterReassignments", command.client()));
    }

    /** R7.60, R7.61. */
    private Problem alter(PartitionState state, List<Integer> target) {
        Problem problem = problem(state, target);
        if (problem != null) {
            return problem;
        }
        Set<Integer> adding = new TreeSet<>(target);
        adding.removeIf(
                replica -> state.replicas().contains(replica) && !state.adding().contains(replica));
        Set<Integer> removing = new TreeSet<>(state.replicas());
        target.forEach(removing::remove);
        List<Integer> replicas = new ArrayList<>(target);
        replicas.addAll(removing);
        int first = records.size();
        change(state, new Assignment(replicas, List.copyOf(adding), List.copyOf(removing)))
                .build()
                .ifPresent(records::add);
        return room.admit(records, first);
    }

    private Problem problem(PartitionState state, List<Integer> target) {
        Problem list = ReplicaLists.problem(List.of(target));
        if (list != null) {
            return list;
        }
        for (int replica : target) {
            if (image.broker(replica) == null) {
                return ReplicaLists.invalid("broker " + replica + " is not registered");
            } else if (image.disks().isCordoned(replica) && !state.replicas().contains(replica)) {
                return ReplicaLists.cordoned(replica);
            }
        }
        String topic = image.anyTopic(state.id().topicId()).name();
        String unmet = RackChecks.ofLists(
                image,
                topic,
                state.id().partition(),
                List.of(target),
                state.racks().configured());
        if (unmet != null) {
            return ReplicaLists.invalid(unmet);
        }
        return allowReplicationFactorChange || target.size() == state.targetReplicas()
                ? null
                : new Problem(
                        ErrorCode.INVALID_REPLICATION_FACTOR,
                        "The replication factor is changed from " + state.targetReplicas() + " to " + target.size());
    }

    /**
     * R7.62: removes the replicas that were being added. Unless the unclean recovery strategy is aggressive, this is
     * refused where it would take the last member out of the ISR, or leave a leaderless partition without an ELR member
     * to wait for. It is also refused where it would leave a single copy of the committed records (R7.66), or
     * copies in too few racks (RK3).
     */
    private Problem cancel(PartitionState state) {
        if (!state.reassigning()) {
            return new Problem(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS, "the partition is not being reassigned");
        }
        List<Integer> isr = PartitionChange.without(state.isr(), state.adding());
        LeaderElection.Mode mode = RecoveryStrategy.of(image, state.id());
        boolean empties = isr.isEmpty() && !state.isr().isEmpty();
        boolean nobodyWaited =
                PartitionChange.without(state.elr(), state.adding()).isEmpty();
        if (isr.isEmpty() && (empties || nobodyWaited) && mode != LeaderElection.Mode.AGGRESSIVE) {
            return ReplicaLists.invalid("only replicas that were being added are in sync, and "
                    + RecoveryStrategy.UNCLEAN_KEY + " is false");
        }
        Assignment former =
                new Assignment(PartitionChange.without(state.replicas(), state.adding()), List.of(), List.of());
        if (mode != LeaderElection.Mode.AGGRESSIVE && leavesOneCopy(state, former)) {
            return ReplicaLists.invalid("without the replicas " + state.adding()
                    + " that are being added, only one replica would have all committed records;"
                    + " cancel once another one is in sync, or reassign the partition to its former replicas");
        }
        if (leavesTooFewRacks(state, isr, former)) {
            return ReplicaLists.invalid("without the replicas " + state.adding()
                    + " that are being added, the committed records would be in too few racks; cancel once a replica"
                    + " in another rack is in sync, or reassign the partition to its former replicas");
        }
        change(state, former).targetIsr(isr).mode(mode).build().ifPresent(records::add);
        return null;
    }

    private boolean leavesTooFewRacks(PartitionState state, List<Integer> isr, Assignment former) {
        boolean drops = state.adding().stream()
                .anyMatch(added -> state.isr().contains(added) || state.elr().contains(added));
        return drops && former.racks(image, state).isLackedBy(isr);
    }

    private boolean leavesOneCopy(PartitionState state, Assignment former) {
        List<Integer> members = new ArrayList<>(state.isr());
        members.addAll(state.eligible());
        return members.removeAll(state.adding()) && members.size() == 1 && former.minIsr(image, state) > 1;
    }

    private PartitionChange change(PartitionState state, Assignment assignment) {
        return new PartitionChange(state, PartitionMoves.acceptable(image, outOfService, state))
                .placing(PlacementChoice.PINNED)
                .assignment(assignment, assignment.minIsr(image, state), image);
    }
}
