package io.tidemark.quorum.ratis.guard;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ProtoUtils;

/**
 * Refuses the leaders that this controller must not follow, and hands every other call to its guard. Ratis follows any
 * leader of its group, also one of a second quorum that new voters have founded beside a single controller. Called
 * under the lock of {@link PeerCalls}.
 */
final class CheckedCalls {
    private final RaftServer ratis;
    private final GuardedStateMachine machine;
    private final Votes votes;

    /** True if a leader has sent this controller the log as to a new member, who passes through all earlier members. */
    private boolean joins;

    CheckedCalls(RaftServer ratis, GuardedStateMachine machine) {
        this.ratis = ratis;
        this.machine = machine;
        this.votes = new Votes(machine);
    }

    RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
        division(request.getServerRequest());
        return votes.vote(ratis, request);
    }

    CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException {
        RaftServer.Division division = division(request.getServerRequest());
        joins |= request.getInitializing() || machine.knownCommit().isAfter(machine.lastEntry());
        requireCompany(division);
        if (votes.outdates(request.getLeaderTerm())) {
            return CompletableFuture.completedFuture(votes.refuse(request));
        }
        CompletableFuture<AppendEntriesReplyProto> answer = Appends.store(ratis, division, request);
        machine.electionPause().update();
        machine.syncs()
                .orEnd(() -> machine.knownCommit()
                        .forgetIfCommitted(division.getRaftLog().getLastCommittedIndex()));
        return answer;
    }

    InstallSnapshotReplyProto install(InstallSnapshotRequestProto request) throws IOException {
        requireCompany(division(request.getServerRequest()));
        if (votes.outdates(request.getLeaderTerm())) {
            throw new IOException("this controller has reached a later term than " + request.getLeaderTerm());
        }
        return machine.receivedSnapshots().install(ratis, request);
    }

    /** Every change of the members goes through the only member, so no other controller can lead its quorum. */
    private void requireCompany(RaftServer.Division division) throws IOException {
        if (!joins && Votes.isAlone(division)) {
            throw new IOException("controller " + division.getId() + " is the only member of its quorum, so the caller"
                    + " leads a second one: stop the new controllers, empty their directories, and let them join");
        }
    }

    /** Throws if the call is for another cluster. */
    private RaftServer.Division division(RaftRpcRequestProto header) throws IOException {
        return ratis.getDivision(ProtoUtils.toRaftGroupId(header.getRaftGroupId()));
    }
}
