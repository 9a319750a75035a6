package io.tidemark.quorum.ratis;

import io.tidemark.model.codec.CommandCodec;
import io.tidemark.node.Complaints;
import io.tidemark.quorum.ratis.guard.LeaderGate;
import io.tidemark.tls.NodeIdentity;
import io.tidemark.tls.NodeName;
import io.tidemark.tls.Peer;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto.TypeCase;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftClientProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Refuses every call at a controller's port that no Tidemark node or tool makes (R10.1). The transport offers more
 * calls than Tidemark uses, and to everybody: group management can delete the metadata log, another call ends a
 * controller's part in elections, and ordered requests and message streams are kept in memory without a bound.
 *
 * <p>On a port with TLS it also checks each call and each message against the caller's certificate ({@link Roles}).
 */
final class PortGuard implements ServerInterceptor {
    private static final Set<String> CALLS = Set.of(
            RaftClientProtocolServiceGrpc.getUnorderedMethod().getFullMethodName(),
            AdminProtocolServiceGrpc.getSetConfigurationMethod().getFullMethodName(),
            AdminProtocolServiceGrpc.getTransferLeadershipMethod().getFullMethodName());

    private static final Set<TypeCase> REQUESTS = Set.of(TypeCase.WRITE, TypeCase.READ, TypeCase.STALEREAD);

    /**
     * A part of a snapshot has 16 MB. The transport's own limit is higher, since answers may be longer than requests.
     */
    private static final int MAX_REQUEST_BYTES = Math.max(16 << 20, CommandCodec.MAX_COMMAND_BYTES) + (1 << 20);

    /** Calls that one connection may have open. A node has a few. */
    private static final int MAX_CALLS = 1_000;

    /** A connection that resets more calls than this within {@link #RESET_WINDOW_S} is closed (X5). */
    private static final int MAX_RESETS = 200;

    private static final int RESET_WINDOW_S = 30;

    private static final String UNUSED = "no node and no tool of Tidemark sends it";

    /** Ratis' leader names each transfer with a random UUID. */
    private static final Pattern TRANSFER_ID = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

    private final boolean secured;
    private final Complaints complaints = new Complaints();

    private PortGuard(boolean secured) {
        this.secured = secured;
    }

    /**
     * Returns the parameters of a server with this guard. The guard only works with gRPC; other transports have
     * no interceptors.
     *
     * @param identity empty for a plain port
     */
    static Parameters parameters(
            Optional<NodeIdentity> identity, Hangups hangups, DirectAnswers direct, LeaderGate gate) {
        Parameters parameters = RatisProperties.parameters(identity);
        PortGuard guard = new PortGuard(identity.isPresent());
        GrpcConfigKeys.Server.setServicesCustomizer(parameters, (builder, services) -> {
            builder.protocolNegotiator(identity.isPresent() ? new Handshakes(identity.get()) : new FirstBytes());
            // The first interceptor is called last, so it sees only what the guard allows.
            return builder.intercept(direct)
                    .intercept(gate)
                    .intercept(hangups)
                    .intercept(guard)
                    .maxInboundMessageSize(MAX_REQUEST_BYTES)
                    .maxConcurrentCallsPerConnection(MAX_CALLS)
                    .maxRstFramesPerWindow(MAX_RESETS, RESET_WINDOW_S);
        });
        return parameters;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String name = call.getMethodDescriptor().getFullMethodName();
        String service = call.getMethodDescriptor().getServiceName();
        Optional<Peer> peer = Peer.of(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
        Optional<String> refusal;
        if (!RaftServerProtocolServiceGrpc.SERVICE_NAME.equals(service) && !CALLS.contains(name)) {
            refusal = Optional.of(UNUSED);
        } else if (secured && peer.isEmpty()) {
            refusal = Optional.of("the connection has no verified certificate");
        } else {
            refusal = peer.flatMap(caller -> caller.lapse().or(() -> ofRole(call, caller, role -> Optional.empty())));
        }
        if (refusal.isPresent()) {
            refuse(call, peer, refusal.get());
            return new ServerCall.Listener<>() {};
        }
        return new Requests<>(call, peer, next.startCall(call, headers));
    }

    /** Ends a call at its first message that is not allowed. */
    private final class Requests<Q> extends SimpleForwardingServerCallListener<Q> {
        private final ServerCall<Q, ?> call;
        private final Optional<Peer> peer;
        private boolean refused;

        Requests(ServerCall<Q, ?> call, Optional<Peer> peer, ServerCall.Listener<Q> next) {
            super(next);
            this.call = call;
            this.peer = peer;
        }

        @Override
        public void onMessage(Q message) {
            if (refused) {
                return;
            }
            Optional<String> refusal = peer.isPresent() ? ofCaller(peer.get(), message) : ofAnybody(message);
            if (refusal.isPresent()) {
                refused = true;
                refuse(call, peer, refusal.get());
            } else {
                super.onMessage(message);
            }
        }

        private Optional<String> ofCaller(Peer caller, Q message) {
            String service = call.getMethodDescriptor().getServiceName();
            return caller.lapse()
                    .or(() -> ofAnybody(message))
                    .or(() -> ofRole(call, caller, role -> Roles.ofMessage(role, service, message)));
        }

        @Override
        public void onHalfClose() {
            if (!refused) {
                super.onHalfClose();
            }
        }
    }

    /** Checks the call, and then {@code more}, with the role that the caller has now: the ACLs can change during a call. */
    private static Optional<String> ofRole(
            ServerCall<?, ?> call, Peer caller, Function<NodeName, Optional<String>> more) {
        InetSocketAddress from = (InetSocketAddress) call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        return caller.actingFrom(from.getAddress().getHostAddress())
                .map(role -> Roles.ofCall(role, call.getMethodDescriptor().getServiceName())
                        .or(() -> more.apply(role)))
                .orElseGet(() -> Optional.of(Peer.withoutRights(caller.name())));
    }

    private static Optional<String> ofAnybody(Object message) {
        if (message instanceof RaftClientRequestProto request && !REQUESTS.contains(request.getTypeCase())) {
            return Optional.of("the request has the kind " + request.getTypeCase() + ", and " + UNUSED);
        }
        if (message instanceof InstallSnapshotRequestProto snapshot && !isWhole(snapshot.getSnapshotChunk())) {
            return Optional.of("the snapshot is empty or cut");
        }
        if (message instanceof InstallSnapshotRequestProto snapshot && !staysInside(snapshot.getSnapshotChunk())) {
            return Optional.of("the snapshot's request id is no UUID, or its file is outside the data directory");
        }
        return Optional.empty();
    }

    /**
     * True if the part has data, and the last part ends the file at its announced size (X8). Ratis checks the digest of
     * a file that ends. Without such a file it would replace this controller's snapshots by nothing and stop.
     */
    private static boolean isWhole(SnapshotChunkProto part) {
        List<FileChunkProto> chunks = part.getFileChunksList();
        if (chunks.size() != 1 || chunks.get(0).getData().isEmpty()) {
            return false;
        }
        FileChunkProto chunk = chunks.get(0);
        return !part.getDone()
                || (chunk.getDone() && chunk.getOffset() + chunk.getData().size() == part.getTotalSize());
    }

    /** Ratis builds a path from the request id and the file name, and then writes and deletes there (X8). */
    private static boolean staysInside(SnapshotChunkProto part) {
        String file = part.getFileChunks(0).getFilename();
        return TRANSFER_ID.matcher(part.getRequestId()).matches() && !file.startsWith("/") && !file.contains("..");
    }

    private void refuse(ServerCall<?, ?> call, Optional<Peer> peer, String reason) {
        String what = call.getMethodDescriptor().getFullMethodName()
                + peer.map(caller -> " of " + caller.name()).orElse("");
        complaints.log("refused " + what + " from " + call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) + ": "
                + reason);
        call.close(
                Status.PERMISSION_DENIED.withDescription("controllers refuse " + what + ": " + reason), new Metadata());
    }
}
