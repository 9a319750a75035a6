package io.tidemark.broker.controllers.link;

import io.tidemark.config.QuorumVoter;
import io.tidemark.node.Threads;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.netty.client.NettyClientRpc;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.util.TimeDuration;

/** The transport of {@code quorum.rpc=netty}. It has one connection to a controller, and a thread for each request. */
final class NettyTransport implements Transport {
    private final NettyClientRpc client;
    private final Executor thread;
    private final ExecutorService requests;

    NettyTransport(ClientId id, String name, Executor thread) {
        RaftProperties properties = new RaftProperties();
        RaftClientConfigKeys.Rpc.setRequestTimeout(
                properties, TimeDuration.valueOf(ControllerLine.FORGET_MS, TimeUnit.MILLISECONDS));
        this.client = new NettyClientRpc(id, properties);
        this.thread = thread;
        this.requests = Executors.newCachedThreadPool(Threads.daemon(name));
    }

    @Override
    public Wire connect(QuorumVoter to, Listener listener) {
        RaftPeer peer = RaftPeer.newBuilder()
                .setId(QuorumCaller.peerId(to))
                .setAddress(to.address())
                .build();
        client.addRaftPeers(List.of(peer));
        return new Wire() {
            @Override
            public void send(RaftClientRequest request) {
                requests.execute(() -> call(request, listener));
            }

            @Override
            public void close() {
                client.handleException(peer.getId(), new IOException("closed"), true);
            }
        };
    }

    private void call(RaftClientRequest request, Listener listener) {
        try {
            RaftClientReply reply = client.sendRequest(request);
            thread.execute(() -> listener.answered(reply));
        } catch (IOException | RuntimeException e) {
            thread.execute(() -> listener.failed(e));
        }
    }

    /** Returns false, because this transport is used only with loopback addresses. */
    @Override
    public boolean canFallSilent() {
        return false;
    }

    @Override
    public boolean needsThread() {
        return false;
    }

    @Override
    public void close() {
        requests.shutdownNow();
        client.close();
    }
}
