package io.tidemark.quorum.core;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.MetadataRecord.PartitionChanged;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand.AlterPartition;
import io.tidemark.model.metadata.QuorumCommand.BrokerRef;
import io.tidemark.model.metadata.QuorumCommand.IsrMember;
import io.tidemark.model.metadata.QuorumCommand.IsrProposal;
import io.tidemark.model.metadata.QuorumReply.AlteredPartitions;
import io.tidemark.model.metadata.QuorumReply.AlteredPartitions.Result;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides on the ISRs that leaders propose, one row per partition. The first check that fails refuses the row
 * (R7.50-R7.55). Lives for one command. If a command names a partition twice, the second row is checked against the
 * result of the first.
 */
final class IsrChanges {
    private final ClusterImage image;
    private final AlterPartition command;
    private final DecideContext context;
    private final Map<PartitionId, PartitionState> changed = new HashMap<>();
    private final EntryBound.Part entry = EntryBound.USUAL.part();
    private final List<String> reasons = new ArrayList<>();
    private final Set<PartitionId> isolated = new HashSet<>();

    private IsrChanges(ClusterImage image, AlterPartition command, DecideContext context) {
        this.image = image;
        this.command = command;
        this.context = context;
    }

    static Decision decide(ClusterImage image, AlterPartition command, DecideContext context) {
        BrokerRef sender = new BrokerRef(command.brokerId(), command.brokerEpoch());
        BrokerState registered = image.broker(command.brokerId());
        if (registered == null || registered.epoch() != command.brokerEpoch()) {
            String message = Causes.stale(sender, registered);
            return Decision.refused(
                    ErrorCode.STALE_BROKER_EPOCH, message, Causes.broker("AlterPartition", sender, message));
        }
        IsrChanges changes = new IsrChanges(image, command, context);
        List<Result> results = command.partitions().stream().map(changes::row).toList();
        return Decision.of(
                        changes.entry.changes(),
                        new AlteredPartitions(results),
                        Causes.broker("AlterPartition", sender, Causes.joined(changes.reasons)))
                .isolating(changes.isolated);
    }

    private Result row(IsrProposal proposal) {
        PartitionState state = state(proposal.id());
        ErrorCode error = refuse(proposal, state);
        if (error != ErrorCode.NONE) {
            if (error != ErrorCode.INELIGIBLE_REPLICA) {
                reasons.add(proposal.id() + ": " + error);
            }
            return refused(proposal, error);
        }
        PartitionState after = change(proposal, state);
        if (after == null) {
            return refused(proposal, ErrorCode.UNFINISHED);
        }
        if (after.leader() != state.leader()) {
            // R7.54: the record stands, but the sender has to wait for the metadata.
            return refused(proposal, ErrorCode.NEW_LEADER_ELECTED);
        }
        return new Result(
                proposal.id(),
                ErrorCode.NONE,
                after.leader(),
                after.leaderEpoch(),
                after.isr(),
                after.recovering(),
                after.partitionEpoch());
    }

    private static Result refused(IsrProposal proposal, ErrorCode error) {
        return new Result(proposal.id(), error, PartitionState.NO_LEADER, -1, List.of(), false, -1);
    }

    /** Returns the state after the proposal, or null if the entry has no room for the change. */
    private PartitionState change(IsrProposal proposal, PartitionState state) {
        boolean alone = proposal.kind() == IsrProposal.Kind.CHANGE && isolated(proposal, state);
        PartitionChange change = new PartitionChange(
                        state, PartitionMoves.acceptable(image, context.outOfService(), state))
                .targetIsr(ids(proposal))
                .recovering(proposal.recovering())
                .mode(RecoveryStrategy.of(image, proposal.id()));
        int successor = successor(proposal, state);
        boolean givesWay = proposal.kind() == IsrProposal.Kind.LONGER_LOG
                && mayLead(proposal.isr().get(0), state);
        if (givesWay) {
            change.longerLog(proposal.isr().get(0).brokerId());
        } else if (successor != PartitionState.NO_LEADER) {
            change = new PartitionChange(state, id -> id == successor).leavingIsr(Set.of(state.leader()));
        } else if (proposal.kind() != IsrProposal.Kind.CHANGE) {
            change.targetIsr(state.isr()).recovering(state.recovering()).always();
        } else if (alone) {
            change = new PartitionChange(state, id -> id != state.leader() && isThere(state, id));
        }
        if (!givesWay && bounds(proposal, state)) {
            change.floor(proposal.floor());
        }
        Optional<PartitionChanged> record = change.build();
        if (record.isEmpty()) {
            return state; // R7.53: nothing to change is a success with the same PE
        }
        if (!entry.add(record.get())) {
            return null;
        }
        PartitionState after = state.with(record.get());
        changed.put(proposal.id(), after);
        if (successor != PartitionState.NO_LEADER) {
            isolated.add(proposal.id());
        } else if (alone && after.leader() != state.leader()) {
            isolated.add(proposal.id());
            reasons.add(proposal.id() + ": leader " + state.leader() + " reaches no live member of the ISR; broker "
                    + after.leader() + " leads");
        }
        reasons.add(proposal.id() + " ISR " + state.isr() + " -> " + after.isr()
                + (proposal.reason().isEmpty() ? "" : ": " + proposal.reason()));
        return after;
    }

    /**
     * True if the floor that the leader reports bounds what can have been exposed, and is lower than the known one (B1,
     * rule 2). It is a bound if the leader holds its high watermark: because it acts on an ISR below min, or because it
     * proposes one. It is none if the change takes the ISR below min for another reason than this proposal.
     */
    private static boolean bounds(IsrProposal proposal, PartitionState state) {
        Floor said = proposal.floor();
        boolean held = state.underMinIsr() || !state.isEnough(ids(proposal));
        return held
                && said.kind() == Floor.Kind.KNOWN
                && (state.floor().kind() != Floor.Kind.KNOWN
                        || said.offset() < state.floor().offset());
    }

    /**
     * True if the leader proposes an ISR of only itself although the controller still sees another live member. Then it
     * is the leader that the others cannot reach, and one of them takes over, with the ISR as it is (B13).
     */
    private boolean isolated(IsrProposal proposal, PartitionState state) {
        return context.settings().leaderIsolationFailover()
                && ids(proposal).size() == 1
                && !state.recovering()
                && state.isr().stream().anyMatch(id -> id != state.leader() && isThere(state, id))
                && !context.movedLately().test(state.id());
    }

    /** B25: the member that takes over from a slow leader; none if too few would remain, or the leader has just changed. */
    private int successor(IsrProposal proposal, PartitionState state) {
        if (proposal.kind() != IsrProposal.Kind.HAND_OVER
                || state.reassigning()
                || context.movedLately().test(state.id())) {
            return PartitionState.NO_LEADER;
        }
        List<Integer> others = ids(proposal).stream()
                .filter(id -> id != state.leader() && isThere(state, id))
                .toList();
        return state.isEnoughByChoice(others) ? others.get(0) : PartitionState.NO_LEADER;
    }

    /** B26: true if the incarnation that has shown the longer log is still registered, and alive. */
    private boolean mayLead(IsrMember member, PartitionState state) {
        return isThere(state, member.brokerId()) && ineligible(member) == null;
    }

    private boolean isThere(PartitionState state, int id) {
        return PartitionMoves.acceptable(image, context.outOfService(), state).test(id)
                && context.sessionAlive().test(id);
    }

    /** Makes the checks of R7.51 in their order; returns NONE if all pass. */
    private ErrorCode refuse(IsrProposal proposal, PartitionState state) {
        if (image.anyTopic(proposal.id().topicId()) == null) {
            return ErrorCode.UNKNOWN_TOPIC_ID;
        }
        if (state == null) {
            return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
        }
        if (proposal.leaderEpoch() > state.leaderEpoch() || proposal.partitionEpoch() > state.partitionEpoch()) {
            return ErrorCode.NOT_CONTROLLER; // the sender has seen a newer state than this one
        }
        if (proposal.leaderEpoch() < state.leaderEpoch()) {
            return ErrorCode.FENCED_LEADER_EPOCH;
        }
        if (command.brokerId() != state.leader()) {
            return ErrorCode.INVALID_REQUEST;
        }
        if (proposal.partitionEpoch() < state.partitionEpoch()) {
            return ErrorCode.INVALID_UPDATE_VERSION;
        }
        List<Integer> isr = ids(proposal);
        Set<Integer> members = new HashSet<>(isr);
        if (isr.isEmpty() || members.size() != isr.size() || !state.replicas().containsAll(members)) {
            return ErrorCode.INVALID_REQUEST;
        }
        if (!members.contains(state.leader())) {
            return ErrorCode.INVALID_REQUEST;
        }
        if (proposal.recovering() && (isr.size() > 1 || !state.recovering())) {
            return ErrorCode.INVALID_REQUEST;
        }
        if (proposal.kind() == IsrProposal.Kind.LONGER_LOG) {
            boolean possible =
                    state.history().comparedBefore() >= 0 && !state.isr().contains(isr.get(0));
            return possible ? ErrorCode.NONE : ErrorCode.INVALID_REQUEST;
        }
        if (proposal.kind() != IsrProposal.Kind.CHANGE) {
            // Any other kind repeats the committed ISR. The leader need not know the epochs of its members.
            return members.equals(new HashSet<>(state.isr())) ? ErrorCode.NONE : ErrorCode.INVALID_REQUEST;
        }
        return eligible(proposal) ? ErrorCode.NONE : ErrorCode.INELIGIBLE_REPLICA;
    }

    private boolean eligible(IsrProposal proposal) {
        boolean all = true;
        for (IsrMember member : proposal.isr()) {
            String why = context.outOfService().barsFromIsr(image, proposal.id(), member.brokerId())
                    ? "has the partition out of service"
                    : ineligible(member);
            if (why != null) {
                reasons.add(proposal.id() + ": broker " + member.brokerId() + " " + why);
                all = false;
            }
        }
        return all;
    }

    /** R7.52: returns the first reason why that broker cannot be in an ISR, or null. */
    private String ineligible(IsrMember member) {
        BrokerState broker = image.broker(member.brokerId());
        if (broker == null) {
            return "is not registered";
        }
        if (broker.shuttingDown()) {
            return "is shutting down";
        }
        if (broker.fenced()) {
            return "is fenced";
        }
        boolean otherIncarnation = member.brokerEpoch() != -1 && member.brokerEpoch() != broker.epoch();
        return otherIncarnation ? "is at epoch " + broker.epoch() + ", not " + member.brokerEpoch() : null;
    }

    private PartitionState state(PartitionId id) {
        PartitionState already = changed.get(id);
        return already != null ? already : image.partition(id);
    }

    private static List<Integer> ids(IsrProposal proposal) {
        return proposal.isr().stream().map(IsrMember::brokerId).toList();
    }
}
