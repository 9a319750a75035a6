package io.tidemark.broker.controllers.link;

import io.tidemark.config.QuorumRpc;
import io.tidemark.config.QuorumVoter;
import io.tidemark.node.Threads;
import io.tidemark.node.Uuids;
import io.tidemark.tls.FullHandshakes;
import io.tidemark.tls.NodeIdentity;
import io.tidemark.tls.TlsPolicy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.rpc.SupportedRpcType;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * Sends single requests to single controllers, over its own connections. It does not retry; the caller decides.
 * Requests do not block the caller.
 *
 * <p>A failure proves little: when one request on a connection reaches a controller that is not the leader, the
 * transport fails all other requests on that connection, too. Only an answer proves anything about a command.
 */
final class QuorumCaller implements CommandSender.Caller {
    /** Held in a field, because java.util.logging forgets the level of a logger that is not referenced. */
    private static final Logger TRANSPORT_LOG = Logger.getLogger("org.apache.ratis.thirdparty.io.grpc");

    static {
        // By default it prints unimportant messages to standard error instead of the log.
        TRANSPORT_LOG.setLevel(Level.WARNING);
    }

    /**
     * On a busy machine the transport sometimes loses a request without reporting it. So a request counts as failed
     * this long after its own timeout.
     */
    private static final int LOST_AFTER_MS = 500;

    private final RaftClient client;
    private final int rpcTimeoutMs;
    private final boolean asynchronous;
    private final ExecutorService threads;

    /** Closes connections. The transport can block for 3 s on a hung peer, and nothing must wait for that. */
    private final ExecutorService closing;

    /** Controllers whose addresses the client knows. New ones are added when controllers join. */
    private final Set<QuorumVoter> known = ConcurrentHashMap.newKeySet();

    /**
     * How often each controller's connection was renewed, so that a late failure of an old connection does not close
     * the new one.
     */
    private final Map<RaftPeerId, Long> renewals = new HashMap<>();

    QuorumCaller(LinkSettings settings, String purpose, int rpcTimeoutMs) {
        this.rpcTimeoutMs = rpcTimeoutMs;
        RaftProperties properties = new RaftProperties();
        asynchronous = settings.rpc() == QuorumRpc.GRPC;
        RaftConfigKeys.Rpc.setType(properties, asynchronous ? SupportedRpcType.GRPC : SupportedRpcType.NETTY);
        GrpcConfigKeys.setMessageSizeMax(properties, SizeInBytes.valueOf("64MB"));
        RaftClientConfigKeys.Rpc.setRequestTimeout(
                properties, TimeDuration.valueOf(rpcTimeoutMs, TimeUnit.MILLISECONDS));
        Parameters parameters = new Parameters();
        settings.identity().ifPresent(identity -> GrpcConfigKeys.TLS.setConf(parameters, tls(identity)));
        client = RaftClient.newBuilder()
                .setRaftGroup(group(settings))
                .setProperties(properties)
                .setParameters(parameters)
                .build();
        known.addAll(settings.voters());
        String name = settings.name() + "-" + purpose;
        threads = asynchronous
                ? Executors.newSingleThreadExecutor(Threads.daemon(name))
                : Executors.newCachedThreadPool(Threads.daemon(name));
        closing = new ThreadPoolExecutor(
                0, Integer.MAX_VALUE, 1, TimeUnit.SECONDS, new SynchronousQueue<>(), Threads.daemon(name + "-closing"));
    }

    /** Configures mutual TLS as the controllers do (U4.2), with the JDK's engine. */
    private static GrpcTlsConfig tls(NodeIdentity identity) {
        TlsPolicy policy = identity.certificates().policy();
        return GrpcTlsConfig.newBuilder()
                .setSslProvider(SslProvider.JDK)
                .setJsseProviderName(FullHandshakes.register())
                .setProtocols(policy.protocols())
                .setCipherSuites(policy.suites())
                .setMutualTls(true)
                .setKeyManager(identity.certificates().keyManager())
                .setTrustManager(identity.trust())
                .build();
    }

    /** The Ratis group of the quorum. Its id is derived from the cluster id, as the controllers do it. */
    private static RaftGroup group(LinkSettings settings) {
        List<RaftPeer> peers =
                settings.voters().stream().map(QuorumCaller::peer).toList();
        return RaftGroup.valueOf(RaftGroupId.valueOf(Uuids.quorumGroup(settings.clusterId())), peers);
    }

    private static RaftPeer peer(QuorumVoter voter) {
        return RaftPeer.newBuilder()
                .setId(peerId(voter))
                .setAddress(voter.address())
                .build();
    }

    private static RaftPeerId peerId(QuorumVoter voter) {
        return RaftPeerId.valueOf(Integer.toString(voter.id()));
    }

    /** Returns a call id that was not used before. */
    static long newCall() {
        return CallId.getAndIncrement();
    }

    @Override
    public CompletableFuture<RaftClientReply> write(QuorumVoter to, long callId, byte[] command) {
        return send(to, callId, RaftClientRequest.writeRequestType(), command);
    }

    /** Sends a read that only the active controller answers, from its own state. */
    CompletableFuture<RaftClientReply> readFromLeader(QuorumVoter to, byte[] query) {
        return send(to, newCall(), RaftClientRequest.readRequestType(true), query);
    }

    @Override
    public CompletableFuture<RaftClientReply> probe(QuorumVoter to) {
        return send(to, newCall(), RaftClientRequest.readRequestType(true, false, true), new byte[0]);
    }

    /** Sends a read that any controller answers. */
    CompletableFuture<RaftClientReply> read(QuorumVoter to, byte[] query) {
        return send(to, newCall(), RaftClientRequest.staleReadRequestType(0), query);
    }

    private CompletableFuture<RaftClientReply> send(
            QuorumVoter to, long callId, RaftClientRequest.Type type, byte[] content) {
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(client.getId())
                .setServerId(peerId(to))
                .setGroupId(client.getGroupId())
                .setCallId(callId)
                .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(content)))
                .setType(type)
                .build();
        CompletableFuture<RaftClientReply> result = new CompletableFuture<>();
        run(result, () -> {
            if (known.add(to)) {
                client.getClientRpc().addRaftPeers(List.of(peer(to)));
            }
            long renewal = renewal(request.getServerId());
            CompletableFuture<RaftClientReply> call =
                    call(request).orTimeout(rpcTimeoutMs + LOST_AFTER_MS, TimeUnit.MILLISECONDS);
            call.whenComplete((reply, failure) -> {
                if (failure == null) {
                    result.complete(reply);
                } else {
                    Throwable cause = failure instanceof CompletionException && failure.getCause() != null
                            ? failure.getCause()
                            : failure;
                    run(result, () -> {
                        renew(request.getServerId(), renewal, cause);
                        result.completeExceptionally(cause);
                    });
                }
            });
        });
        return result;
    }

    private void run(CompletableFuture<RaftClientReply> result, Runnable task) {
        try {
            threads.execute(() -> {
                try {
                    task.run();
                } catch (RuntimeException e) {
                    result.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(e);
        }
    }

    private CompletableFuture<RaftClientReply> call(RaftClientRequest request) {
        if (asynchronous) {
            return client.getClientRpc().sendRequestAsyncUnordered(request);
        }
        try {
            return CompletableFuture.completedFuture(client.getClientRpc().sendRequest(request));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private synchronized long renewal(RaftPeerId peer) {
        return renewals.getOrDefault(peer, 0L);
    }

    /**
     * Closes a connection after a failure, even if other requests are under way on it, because it cannot be used any
     * more. A request that is still sent over it fails, too, and causes the next renewal.
     */
    private synchronized void renew(RaftPeerId peer, long usedRenewal, Throwable cause) {
        if (renewal(peer) == usedRenewal) {
            renewals.put(peer, usedRenewal + 1);
            closing.execute(() -> client.getClientRpc().handleException(peer, cause, true));
        }
    }

    /** Returns at once. The transport keeps a connection until its requests are answered, such as a long poll. */
    @Override
    public synchronized void close() {
        threads.shutdownNow();
        if (!closing.isShutdown()) {
            closing.execute(this::closeConnections);
            closing.shutdown();
        }
    }

    private void closeConnections() {
        try {
            client.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
