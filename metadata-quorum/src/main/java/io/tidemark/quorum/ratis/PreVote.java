package io.tidemark.quorum.ratis;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ProtoUtils;

/**
 * Asks another controller whether it would vote for this one. That changes neither its term nor its vote. {@link
 * Succession} asks before an early election, and {@link SilentMembers} to test a connection.
 */
final class PreVote {
    private PreVote() {}

    /** Blocks for up to a second, and throws if there is no answer. */
    static boolean ask(RaftServer.Division division, RaftPeerId other, TermIndexProto lastEntry) throws IOException {
        return division.getRaftServer()
                .getServerRpc()
                .requestVote(RequestVoteRequestProto.newBuilder()
                        .setServerRequest(header(division, division.getId(), other))
                        .setCandidateTerm(division.getInfo().getCurrentTerm())
                        .setCandidateLastEntry(lastEntry)
                        .setPreVote(true)
                        .build())
                .getServerReply()
                .getSuccess();
    }

    /** The header of a request between two members of that division's group. */
    static RaftRpcRequestProto header(RaftServer.Division division, RaftPeerId from, RaftPeerId to) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(from.toByteString())
                .setReplyId(to.toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(
                        division.getMemberId().getGroupId()))
                .build();
    }
}
