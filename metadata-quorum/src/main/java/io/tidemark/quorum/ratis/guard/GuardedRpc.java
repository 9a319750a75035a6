package io.tidemark.quorum.ratis.guard;

import com.google.common.reflect.Reflection;
import io.tidemark.config.QuorumRpc;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.netty.NettyFactory;
import org.apache.ratis.netty.server.NettyRpcService;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;

/**
 * The server side of either transport. The transport gets a stand-in for Ratis' server, which keeps the calls of other
 * controllers in order ({@link PeerCalls}) and syncs what must be durable before an answer (R7.101). Ratis creates this
 * class by its name.
 */
public final class GuardedRpc implements RpcType {
    private static final String SETUP = "tidemark.rpc";

    private record Setup(
            QuorumRpc transport, RatisSyncs syncs, UnaryOperator<RaftServer> tap, CompletableFuture<PeerCalls> calls) {
        RaftServer standIn(RaftServer server) {
            calls.complete(new PeerCalls(server));
            return tap.apply(guarded(server, calls.join(), syncs));
        }
    }

    /**
     * Adds what this class needs to the parameters of a server. The result is there once that server is built.
     *
     * @param tap wraps the stand-in, so that a fault test sees every call
     */
    public static CompletableFuture<PeerCalls> configure(
            Parameters parameters, QuorumRpc transport, RatisSyncs syncs, UnaryOperator<RaftServer> tap) {
        Setup setup = new Setup(transport, syncs, tap, new CompletableFuture<>());
        parameters.put(SETUP, setup, Setup.class);
        return setup.calls();
    }

    @Override
    public String name() {
        return GuardedRpc.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        Setup setup = parameters.getNonNull(SETUP, Setup.class);
        if (setup.transport() == QuorumRpc.NETTY) {
            return new NettyFactory(parameters) {
                @Override
                public NettyRpcService newRaftServerRpc(RaftServer server) {
                    return super.newRaftServerRpc(setup.standIn(server));
                }
            };
        }
        return new GrpcFactory(parameters) {
            @Override
            public GrpcServices newRaftServerRpc(RaftServer server) {
                return super.newRaftServerRpc(setup.standIn(server));
            }
        };
    }

    private static RaftServer guarded(RaftServer server, PeerCalls calls, RatisSyncs syncs) {
        return Reflection.newProxy(RaftServer.class, (proxy, method, arguments) -> {
            Object request = arguments == null ? null : arguments[0];
            try {
                return switch (method.getName()) {
                    case "appendEntriesAsync" -> calls.append((AppendEntriesRequestProto) request);
                    case "appendEntries" -> calls.appendAndWait((AppendEntriesRequestProto) request);
                    case "requestVote" -> vote((RequestVoteRequestProto) request, calls, syncs);
                    case "startLeaderElection" -> calls.stand((StartLeaderElectionRequestProto) request);
                    case "installSnapshot" -> install((InstallSnapshotRequestProto) request, calls, syncs);
                    default -> method.invoke(server, arguments);
                };
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }

    /** A pre-vote promises nothing, and a sync on a busy disk can take longer than the candidate waits. */
    private static RequestVoteReplyProto vote(RequestVoteRequestProto request, PeerCalls calls, RatisSyncs syncs)
            throws IOException {
        RequestVoteReplyProto answer = calls.vote(request);
        if (!request.getPreVote()) {
            syncs.termBegins();
        }
        return answer;
    }

    private static InstallSnapshotReplyProto install(
            InstallSnapshotRequestProto request, PeerCalls calls, RatisSyncs syncs) throws IOException {
        InstallSnapshotReplyProto answer = calls.install(request);
        syncs.snapshotInstalled();
        return answer;
    }
}
