package io.tidemark.quorum.ratis;

import com.google.common.reflect.Reflection;
import io.tidemark.config.QuorumRpc;
import java.lang.reflect.InvocationTargetException;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.netty.NettyFactory;
import org.apache.ratis.netty.server.NettyRpcService;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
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
    private static final String TRANSPORT = "tidemark.transport";
    private static final String SYNCS = "tidemark.syncs";

    /** Adds what this class needs to the parameters of a server. */
    static void configure(Parameters parameters, QuorumRpc transport, RatisSyncs syncs) {
        parameters.put(TRANSPORT, transport, QuorumRpc.class);
        parameters.put(SYNCS, syncs, RatisSyncs.class);
    }

    @Override
    public String name() {
        return GuardedRpc.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        RatisSyncs syncs = parameters.getNonNull(SYNCS, RatisSyncs.class);
        if (parameters.getNonNull(TRANSPORT, QuorumRpc.class) == QuorumRpc.NETTY) {
            return new NettyFactory(parameters) {
                @Override
                public NettyRpcService newRaftServerRpc(RaftServer server) {
                    return super.newRaftServerRpc(guarded(server, syncs));
                }
            };
        }
        return new GrpcFactory(parameters) {
            @Override
            public GrpcServices newRaftServerRpc(RaftServer server) {
                return super.newRaftServerRpc(guarded(server, syncs));
            }
        };
    }

    /** Returns the stand-in for {@code server}. */
    static RaftServer guarded(RaftServer server, RatisSyncs syncs) {
        PeerCalls calls = new PeerCalls(server);
        return Reflection.newProxy(RaftServer.class, (proxy, method, arguments) -> {
            Object request = arguments == null ? null : arguments[0];
            try {
                Object answer = switch (method.getName()) {
                    case "appendEntriesAsync" -> calls.append((AppendEntriesRequestProto) request);
                    case "appendEntries" -> calls.appendAndWait((AppendEntriesRequestProto) request);
                    case "requestVote" -> calls.vote((RequestVoteRequestProto) request);
                    case "startLeaderElection" -> calls.stand((StartLeaderElectionRequestProto) request);
                    case "installSnapshot" -> calls.install((InstallSnapshotRequestProto) request);
                    default -> method.invoke(server, arguments);
                };
                syncs.beforeAnswer(request, answer);
                return answer;
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }
}
