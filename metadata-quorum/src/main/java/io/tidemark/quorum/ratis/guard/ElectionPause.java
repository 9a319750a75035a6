package io.tidemark.quorum.ratis.guard;

import java.io.IOException;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.LeaderElectionManagementRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;

/**
 * Keeps a controller from standing while it lacks a {@link KnownCommit}, or while its log removes it. Ratis closes a
 * candidate that is not among its own members, although that removal may never be committed. Thread-safe.
 */
public final class ElectionPause {
    private final GuardedStateMachine machine;
    private boolean paused;

    ElectionPause(GuardedStateMachine machine) {
        this.machine = machine;
    }

    /** Called after the start and after each append. */
    public synchronized void update() throws IOException {
        RaftServer.Division division = machine.division();
        boolean pauses =
                machine.knownCommit().isAfter(machine.lastEntry()) || !Votes.isMember(division, division.getId());
        if (pauses != paused && division.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING) {
            ClientId client = ClientId.randomId();
            RaftGroupId group = division.getMemberId().getGroupId();
            long call = CallId.getAndIncrement();
            division.getRaftServer()
                    .leaderElectionManagement(
                            pauses
                                    ? LeaderElectionManagementRequest.newPause(client, division.getId(), group, call)
                                    : LeaderElectionManagementRequest.newResume(client, division.getId(), group, call));
            paused = pauses;
        }
    }
}
