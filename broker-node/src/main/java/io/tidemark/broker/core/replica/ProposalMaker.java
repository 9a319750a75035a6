package io.tidemark.broker.core.replica;

import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.QuorumCommand;
import java.util.ArrayList;
import java.util.List;

/** Builds the proposals of the leader of one epoch: number, members with their broker epochs, and floor. */
final class ProposalMaker {
    private final LeaderState leader;
    private final LogView log;
    private final long epochStart;
    private long next;

    ProposalMaker(LeaderState leader) {
        this.leader = leader;
        this.log = leader.log();
        this.epochStart = leader.epochStart();
        // Numbers of different leader epochs never overlap, so a late answer to an earlier leadership matches no
        // proposal.
        this.next = (long) leader.leaderEpoch() << 32;
    }

    Proposal make(List<Integer> wanted, QuorumCommand.IsrProposal.Kind kind, String reason, long nowMs) {
        return withMembers(members(wanted), kind, reason, nowMs);
    }

    /** B26: proposes that this incarnation of a replica leads. */
    Proposal longerLog(QuorumCommand.IsrMember successor, String reason, long nowMs) {
        List<QuorumCommand.IsrMember> both =
                List.of(successor, members(List.of(leader.self())).get(0));
        return withMembers(both, QuorumCommand.IsrProposal.Kind.LONGER_LOG, reason, nowMs);
    }

    private Proposal withMembers(
            List<QuorumCommand.IsrMember> members, QuorumCommand.IsrProposal.Kind kind, String reason, long nowMs) {
        return Proposal.of(
                next++,
                new QuorumCommand.IsrProposal(
                        leader.partition().id(),
                        leader.leaderEpoch(),
                        leader.partition().partitionEpoch(),
                        members,
                        false,
                        kind,
                        floor(),
                        reason),
                nowMs);
    }

    /** R2.16: this broker with its registered epoch, each follower with the epoch of its last fetch; -1 if unknown. */
    private List<QuorumCommand.IsrMember> members(List<Integer> ids) {
        List<QuorumCommand.IsrMember> members = new ArrayList<>(ids.size());
        for (int id : ids) {
            BrokerView own = leader.brokers().get(leader.self());
            long epoch = id == leader.self()
                    ? (own == null ? -1 : own.epoch())
                    : leader.followers().get(id).brokerEpoch();
            members.add(new QuorumCommand.IsrMember(id, epoch));
        }
        return members;
    }

    /**
     * An upper bound of the offsets that this leader and earlier ones can have exposed to readers (B1, rule 2). Earlier
     * leaders have exposed nothing at or above the start of this epoch; a new leader's high watermark alone says
     * nothing about them (trap C1).
     */
    private Floor floor() {
        long offset = floorOffset();
        int epoch = offset > log.logStart() ? log.epochs().epochAt(offset - 1) : -1;
        return Floor.known(offset, epoch, log.highWatermark() >= epochStart);
    }

    long floorOffset() {
        return Math.max(log.highWatermark(), epochStart);
    }
}
