package io.tidemark.quorum.ratis.guard;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;

/**
 * Controls the members' addresses in the log. Ratis compares members by id only: it skips a change of only an address,
 * and lets any other change overwrite the addresses with outdated ones.
 */
public final class RecordedAddresses {
    private RecordedAddresses() {}

    /**
     * Writes a member's new address into the log, if this server leads and no other change is in progress. All members
     * get another priority, so that Ratis sees a change. Their priorities stay equal, so elections do not notice.
     */
    public static CompletableFuture<RaftClientReply> change(RaftServer.Division division, RaftPeer moved)
            throws IOException {
        List<RaftPeer> present = List.copyOf(division.getRaftConf().getCurrentPeers());
        int priority = present.get(0).getPriority() == 0 ? 1 : 0;
        List<RaftPeer> coming = present.stream()
                .map(member -> RaftPeer.newBuilder(member.getId().equals(moved.getId()) ? moved : member)
                        .setPriority(priority)
                        .build())
                .toList();
        return division.getRaftServer()
                .setConfigurationAsync(new SetConfigurationRequest(
                        ClientId.randomId(),
                        division.getId(),
                        division.getMemberId().getGroupId(),
                        CallId.getAndIncrement(),
                        SetConfigurationRequest.Arguments.newBuilder()
                                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                                .setServersInCurrentConf(present)
                                .setServersInNewConf(coming)
                                .build()));
    }

    /**
     * Returns a caller's change with the recorded addresses of the members that stay. Directs the calls for a new member
     * to its address, because its id may have been a member at another one.
     */
    static SetConfigurationRequest kept(RaftServer server, SetConfigurationRequest request) throws IOException {
        RaftServer.Division division = server.getDivision(request.getRaftGroupId());
        SetConfigurationRequest.Arguments asked = request.getArguments();
        // A member that outranks the others could veto their elections during the change.
        int priority = division.getPeer().getPriority();
        List<RaftPeer> coming = asked.getServersInNewConf().stream()
                .map(peer -> {
                    RaftPeer member = division.getRaftConf().getPeer(peer.getId());
                    if (member == null) {
                        new PeerRoutes(server).use(peer);
                        return RaftPeer.newBuilder(peer).setPriority(priority).build();
                    }
                    return RaftPeer.newBuilder(peer)
                            .setAddress(member.getAddress())
                            .setPriority(priority)
                            .build();
                })
                .toList();
        return new SetConfigurationRequest(
                request.getClientId(),
                request.getServerId(),
                request.getRaftGroupId(),
                request.getCallId(),
                SetConfigurationRequest.Arguments.newBuilder()
                        .setMode(asked.getMode())
                        .setServersInCurrentConf(asked.getServersInCurrentConf())
                        .setServersInNewConf(coming)
                        .build());
    }
}
