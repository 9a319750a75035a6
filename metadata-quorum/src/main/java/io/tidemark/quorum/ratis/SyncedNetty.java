package io.tidemark.quorum.ratis;

import com.google.common.reflect.Reflection;
import java.lang.reflect.InvocationTargetException;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.netty.NettyFactory;
import org.apache.ratis.netty.server.NettyRpcService;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;

/**
 * The server side of {@code quorum.rpc=netty}, with the syncs that must come before an answer (R7.101). That transport
 * has no interceptors, so it is given a stand-in for the server. Ratis creates this class by its name.
 */
public final class SyncedNetty implements RpcType {
    private static final String SYNCS = "tidemark.syncs";

    /** Adds what this transport needs to the parameters of a server. */
    static void configure(Parameters parameters, RatisSyncs syncs) {
        parameters.put(SYNCS, syncs, RatisSyncs.class);
    }

    @Override
    public String name() {
        return SyncedNetty.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new NettyFactory(parameters) {
            @Override
            public NettyRpcService newRaftServerRpc(RaftServer server) {
                return super.newRaftServerRpc(synced(server, parameters.getNonNull(SYNCS, RatisSyncs.class)));
            }
        };
    }

    private static RaftServer synced(RaftServer server, RatisSyncs syncs) {
        return Reflection.newProxy(RaftServer.class, (proxy, method, arguments) -> {
            try {
                Object answer = method.invoke(server, arguments);
                if (arguments != null) {
                    syncs.beforeAnswer(arguments[0], answer);
                }
                return answer;
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }
}
