package io.tidemark.quorum.ratis.guard;

import com.google.common.reflect.Reflection;
import io.tidemark.config.QuorumRpc;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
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
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/**
 * The server side of either transport. The transport gets a stand-in for Ratis' server, which keeps the calls of other
 * controllers in order ({@link PeerCalls}) and checks them ({@link CheckedCalls}). Ratis creates this
 * class by its name.
 */
public final class GuardedRpc implements RpcType {
    private static final String SETUP = "tidemark.rpc";

    /** A call of the server that a guard takes over. */
    private interface Call {
        Object take(Object request) throws IOException;
    }

    private record Setup(
            QuorumRpc transport,
            GuardedStateMachine machine,
            UnaryOperator<RaftServer> tap,
            CompletableFuture<PeerCalls> calls) {
        RaftServer standIn(RaftServer server) {
            calls.complete(new PeerCalls(checked(server, new CheckedCalls(server, machine))));
            return tap.apply(inOrder(server, calls.join()));
        }
    }

    /**
     * Adds what this class needs to the parameters of a server. The result is there once that server is built.
     *
     * @param tap wraps the stand-in, so that a fault test sees every call
     */
    public static CompletableFuture<PeerCalls> configure(
            Parameters parameters, QuorumRpc transport, GuardedStateMachine machine, UnaryOperator<RaftServer> tap) {
        Setup setup = new Setup(transport, machine, tap, new CompletableFuture<>());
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

                @Override
                public LogAppender newLogAppender(RaftServer.Division division, LeaderState leader, FollowerInfo to) {
                    return watched(division, leader, super.newLogAppender(division, leader, to));
                }
            };
        }
        return new GrpcFactory(parameters) {
            @Override
            public GrpcServices newRaftServerRpc(RaftServer server) {
                return super.newRaftServerRpc(setup.standIn(server));
            }

            @Override
            public LogAppender newLogAppender(RaftServer.Division division, LeaderState leader, FollowerInfo to) {
                return watched(division, leader, super.newLogAppender(division, leader, to));
            }
        };
    }

    private static LogAppender watched(RaftServer.Division division, LeaderState leader, LogAppender appender) {
        return StalledJoin.watch(leader, LeftoverAppender.watch(division, leader, appender));
    }

    private static RaftServer inOrder(RaftServer server, PeerCalls calls) {
        return with(
                server,
                Map.of(
                        "appendEntriesAsync", request -> calls.append((AppendEntriesRequestProto) request),
                        "appendEntries", request -> calls.appendAndWait((AppendEntriesRequestProto) request),
                        "requestVote", request -> calls.vote((RequestVoteRequestProto) request),
                        "startLeaderElection", request -> calls.stand((StartLeaderElectionRequestProto) request),
                        "installSnapshot", request -> calls.install((InstallSnapshotRequestProto) request)));
    }

    private static RaftServer checked(RaftServer server, CheckedCalls calls) {
        return with(
                server,
                Map.of(
                        "appendEntriesAsync", request -> calls.append((AppendEntriesRequestProto) request),
                        "requestVote", request -> calls.vote((RequestVoteRequestProto) request),
                        "installSnapshot", request -> calls.install((InstallSnapshotRequestProto) request)));
    }

    /** Matches the methods by name. {@code GuardedRpcTest} fails if Ratis has one that nobody has looked at. */
    private static RaftServer with(RaftServer server, Map<String, Call> guarded) {
        return Reflection.newProxy(RaftServer.class, (proxy, method, arguments) -> {
            Call call = guarded.get(method.getName());
            try {
                return call == null ? method.invoke(server, arguments) : call.take(arguments[0]);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }
}
