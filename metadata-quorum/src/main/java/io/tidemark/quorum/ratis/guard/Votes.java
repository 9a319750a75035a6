package io.tidemark.quorum.ratis.guard;

import java.io.IOException;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.LifeCycle;

/**
 * Lets a controller vote although it has missed a change of the members, as Raft demands (R7.109). Ratis refuses a
 * candidate that the voter does not know, and gives no vote on a controller that is joining. Either can leave a live
 * majority without a leader for ever. Called under the lock of {@link PeerCalls}.
 */
final class Votes {
    private final GuardedStateMachine machine;

    /** No vote is given up to this term: an earlier process may have given one, or this class has without Ratis. */
    private long spentTerm;

    Votes(GuardedStateMachine machine) {
        this.machine = machine;
        this.spentTerm = machine.syncs().firstTerm();
    }

    RequestVoteReplyProto vote(RaftServer ratis, RequestVoteRequestProto request) throws IOException {
        RaftServer.Division division = machine.division();
        boolean binds = !request.getPreVote();
        long term = request.getCandidateTerm();
        long ownTerm = Math.max(spentTerm, division.getInfo().getCurrentTerm());
        if (binds && term <= spentTerm
                || machine.receivedSnapshots().reachBeyond(TermIndex.valueOf(request.getCandidateLastEntry()))
                || machine.knownCommit().isAfter(TermIndex.valueOf(request.getCandidateLastEntry()))) {
            return answer(request, false, ownTerm);
        }
        // A candidate that counts on a controller which has missed a change has the longer log.
        boolean mayLead = (!binds || term > ownTerm)
                && lastEntry()
                        .filter(own -> TermIndex.valueOf(request.getCandidateLastEntry())
                                        .compareTo(own)
                                >= 0)
                        .isPresent();
        RaftPeerId candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
        RequestVoteReplyProto answer;
        if (mayLead && cannotStand(division)) {
            spentTerm = binds ? term : spentTerm;
            answer = answer(request, true, binds ? term : ownTerm);
        } else if (mayLead
                && !isMember(division, candidate)
                && !division.getInfo().isLeader()
                && !isAlone(division)) {
            answer = voteInOwnName(ratis, request);
        } else {
            answer = ratis.requestVote(request);
        }
        // A pre-vote promises nothing, and a sync on a busy disk can take longer than the candidate waits.
        if (binds) {
            machine.syncs().termBegins(answer.getTerm());
        }
        return answer;
    }

    /** Ratis records a vote for this controller itself, so it gives no other one in that term, and does not stand in it. */
    private RequestVoteReplyProto voteInOwnName(RaftServer ratis, RequestVoteRequestProto request) throws IOException {
        RaftRpcRequestProto header = request.getServerRequest();
        RequestVoteReplyProto answer = ratis.requestVote(request.toBuilder()
                .setServerRequest(header.toBuilder().setRequestorId(header.getReplyId()))
                .build());
        return answer.toBuilder()
                .setServerReply(replyTo(header, answer.getServerReply().getSuccess()))
                .build();
    }

    /** True if this controller has voted in a later term, which Ratis may not know. */
    boolean outdates(long leaderTerm) {
        return leaderTerm < spentTerm;
    }

    /** Returns the answer to a leader that a vote {@link #outdates}. */
    AppendEntriesReplyProto refuse(AppendEntriesRequestProto append) {
        return AppendEntriesReplyProto.newBuilder()
                .setServerReply(replyTo(append.getServerRequest(), false))
                .setTerm(Math.max(spentTerm, machine.division().getInfo().getCurrentTerm()))
                .setResult(AppendResult.NOT_LEADER)
                .setIsHearbeat(append.getEntriesCount() == 0)
                .build();
    }

    /** Only an append ends this state, and it brings Ratis the term of a vote that was given meanwhile. */
    private static boolean cannotStand(RaftServer.Division division) {
        LifeCycle.State state = division.getInfo().getLifeCycleState();
        return state == LifeCycle.State.STARTING
                || state == LifeCycle.State.RUNNING && !isMember(division, division.getId());
    }

    static boolean isMember(RaftServer.Division division, RaftPeerId id) {
        return division.getRaftConf().getCurrentPeers().stream()
                .anyMatch(peer -> peer.getId().equals(id));
    }

    /** True if this controller is the only member. */
    static boolean isAlone(RaftServer.Division division) {
        RaftConfiguration members = division.getRaftConf();
        return members.getCurrentPeers().size() == 1
                && members.getPreviousPeers().isEmpty()
                && isMember(division, division.getId());
    }

    private Optional<TermIndex> lastEntry() {
        return Optional.ofNullable(machine.lastEntry());
    }

    private RequestVoteReplyProto answer(RequestVoteRequestProto request, boolean granted, long term) {
        RequestVoteReplyProto.Builder answer = RequestVoteReplyProto.newBuilder()
                .setServerReply(replyTo(request.getServerRequest(), granted))
                .setTerm(term);
        lastEntry().ifPresent(own -> answer.setLastEntry(own.toProto()));
        return answer.build();
    }

    private RaftRpcReplyProto.Builder replyTo(RaftRpcRequestProto header, boolean success) {
        return RaftRpcReplyProto.newBuilder()
                .setRequestorId(header.getRequestorId())
                .setReplyId(machine.division().getId().toByteString())
                .setRaftGroupId(header.getRaftGroupId())
                .setCallId(header.getCallId())
                .setSuccess(success);
    }
}
