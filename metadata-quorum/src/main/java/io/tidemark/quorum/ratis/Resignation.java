package io.tidemark.quorum.ratis;

import java.io.IOException;
import java.util.Set;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.LeaderElectionManagementRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;

/**
 * Keeps an outvoted controller from being the active one (R7.122). It still votes and stores entries: its log is not in
 * doubt, and the others may need it for their majority. Not thread-safe.
 */
final class Resignation {
    private static final long TRANSFER_MS = 1_000;

    private final RaftServer.Division division;
    private final RaftGroupId group;
    private final ClientId client = ClientId.randomId();
    private boolean paused;

    Resignation(RaftServer.Division division) {
        this.division = division;
        this.group = division.getMemberId().getGroupId();
    }

    /** Must be repeated, because an election that has already begun can still make this controller the active one. */
    void resign(Set<Integer> successors) throws IOException {
        if (!paused) {
            paused = division.getRaftServer()
                    .leaderElectionManagement(LeaderElectionManagementRequest.newPause(
                            client, division.getId(), group, CallId.getAndIncrement()))
                    .isSuccess();
        }
        if (division.getInfo().isLeader() && !successors.isEmpty()) {
            transfer(RatisProperties.peerId(successors.iterator().next()));
        }
        if (division.getInfo().isLeader()) {
            transfer(null);
        }
    }

    /** @param successor null to step down, so that the others elect one */
    private void transfer(RaftPeerId successor) throws IOException {
        division.getRaftServer()
                .transferLeadership(new TransferLeadershipRequest(
                        client, division.getId(), group, CallId.getAndIncrement(), successor, TRANSFER_MS));
    }
}
