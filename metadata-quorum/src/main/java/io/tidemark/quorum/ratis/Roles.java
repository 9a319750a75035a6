package io.tidemark.quorum.ratis;

import io.tidemark.model.codec.SpeakingBroker;
import io.tidemark.model.codec.UnreadableException;
import io.tidemark.tls.NodeName;
import io.tidemark.tls.NodeName.Role;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftClientProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;

/**
 * Decides which calls and messages the holder of a certificate may send to a controller (U4.3). Each method returns the
 * reason for a refusal, or nothing.
 *
 * <pre>
 * role            Raft messages   members, leadership   as a broker   queries, clients' commands
 * controller-N    as N            yes                   as N          yes
 * broker-N        no              no                    as N          yes
 * operator-NAME   no              yes                   no            yes
 * by its rights   yes             yes                   yes           yes
 * </pre>
 */
final class Roles {
    private Roles() {}

    static Optional<String> ofCall(NodeName caller, String service) {
        return switch (service) {
            case RaftServerProtocolServiceGrpc.SERVICE_NAME ->
                unless(
                        caller.role() == Role.CONTROLLER || caller.role() == Role.ANY_NODE,
                        "only a certificate controller-N may send Raft messages");
            case AdminProtocolServiceGrpc.SERVICE_NAME ->
                unless(
                        caller.role() != Role.BROKER,
                        "only a certificate controller-N or operator-NAME may change the quorum");
            default -> unless(service.equals(RaftClientProtocolServiceGrpc.SERVICE_NAME), "no role may call it");
        };
    }

    /** Checks one message of a call that {@link #ofCall} has allowed. */
    static Optional<String> ofMessage(NodeName caller, String service, Object message) {
        if (service.equals(AdminProtocolServiceGrpc.SERVICE_NAME)) {
            return Optional.empty();
        }
        if (message instanceof RaftClientRequestProto request) {
            return ofRequest(caller, request);
        }
        return unless(
                caller.role() == Role.ANY_NODE
                        || header(message).getRequestorId().toStringUtf8().equals(caller.name()),
                "a controller may send Raft messages only under the id in its certificate");
    }

    private static Optional<String> ofRequest(NodeName caller, RaftClientRequestProto request) {
        ByteBuffer content = request.getMessage().getContent().asReadOnlyByteBuffer();
        try {
            OptionalInt broker =
                    request.hasWrite() ? SpeakingBroker.ofCommand(content) : SpeakingBroker.ofQuery(content);
            return broker.isEmpty()
                            || caller.role() == Role.ANY_NODE
                            || (caller.role() != Role.OPERATOR && caller.id() == broker.getAsInt())
                    ? Optional.empty()
                    : Optional.of("only the certificate of node " + broker.getAsInt() + " may speak as that broker");
        } catch (UnreadableException e) {
            return Optional.of(e.getMessage());
        }
    }

    /** A message of an unknown kind gets an empty header, which names no controller. */
    private static RaftRpcRequestProto header(Object message) {
        if (message instanceof AppendEntriesRequestProto append) {
            return append.getServerRequest();
        } else if (message instanceof RequestVoteRequestProto vote) {
            return vote.getServerRequest();
        } else if (message instanceof InstallSnapshotRequestProto snapshot) {
            return snapshot.getServerRequest();
        } else if (message instanceof StartLeaderElectionRequestProto election) {
            return election.getServerRequest();
        } else if (message instanceof ReadIndexRequestProto read) {
            return read.getServerRequest();
        }
        return RaftRpcRequestProto.getDefaultInstance();
    }

    private static Optional<String> unless(boolean allowed, String reason) {
        return allowed ? Optional.empty() : Optional.of(reason);
    }
}
