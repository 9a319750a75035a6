package io.tidemark.broker.controllers.link;

import io.tidemark.config.QuorumVoter;
import io.tidemark.tls.FullHandshakes;
import io.tidemark.tls.NodeIdentity;
import io.tidemark.tls.TlsPolicy;
import java.io.EOFException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.grpc.RaftClientProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoop;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioSocketChannel;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;

/**
 * The {@link Transport} to the controllers over gRPC, with one stream for all requests of a connection. Ratis' own
 * client does not fit: it drops answers that come after its timeout, and needs a new connection after each answer of a
 * controller that is not the active one.
 */
final class GrpcTransport implements Transport {
    /** Held in a field, because java.util.logging forgets the level of a logger that is not referenced. */
    private static final Logger TRANSPORT_LOG = Logger.getLogger("org.apache.ratis.thirdparty.io.grpc");

    static {
        // By default it prints unimportant messages to standard error instead of the log.
        TRANSPORT_LOG.setLevel(Level.WARNING);
    }

    private static final int MAX_ANSWER_BYTES = 64 << 20;
    private static final int WINDOW_BYTES = 1 << 20;

    /** A controller has this time to end a connection in order. An abrupt end looks like this broker's death (B5). */
    private static final int CLOSE_MS = 3_000;

    private final Optional<SslContext> tls;
    private final EventLoop sockets;
    private final Executor thread;

    /** The connections that were not yet seen to have ended. */
    private final List<ManagedChannel> channels = new ArrayList<>();

    /** @param thread runs its tasks on {@code sockets} */
    GrpcTransport(LinkSettings settings, EventLoop sockets, Executor thread) {
        this.tls = settings.identity().map(GrpcTransport::tls);
        this.sockets = sockets;
        this.thread = thread;
    }

    /** Configures mutual TLS as the controllers do (U4.2), with the JDK's engine. */
    private static SslContext tls(NodeIdentity identity) {
        TlsPolicy policy = identity.certificates().policy();
        return GrpcUtil.buildSslContextForClient(GrpcTlsConfig.newBuilder()
                .setSslProvider(SslProvider.JDK)
                .setJsseProviderName(FullHandshakes.register())
                .setProtocols(policy.protocols())
                .setCipherSuites(policy.suites())
                .setMutualTls(true)
                .setKeyManager(identity.certificates().keyManager())
                .setTrustManager(identity.trust())
                .build());
    }

    @Override
    public Wire connect(QuorumVoter to, Listener listener) {
        NettyChannelBuilder builder = NettyChannelBuilder.forTarget(to.address())
                // A proxy for HTTPS that the JVM is given is not meant for the controllers.
                .proxyDetector(address -> null)
                .eventLoopGroup(sockets)
                .channelType(NioSocketChannel.class)
                .executor(thread)
                .disableRetry()
                .flowControlWindow(WINDOW_BYTES)
                .maxInboundMessageSize(MAX_ANSWER_BYTES);
        ManagedChannel channel =
                tls.map(builder::sslContext).orElseGet(builder::usePlaintext).build();
        channels.removeIf(ManagedChannel::isTerminated);
        channels.add(channel);
        return new Stream(
                channel, RaftClientProtocolServiceGrpc.newStub(channel).unordered(new Answers(listener)));
    }

    private record Stream(ManagedChannel channel, StreamObserver<RaftClientRequestProto> requests) implements Wire {
        @Override
        public void send(RaftClientRequest request) {
            requests.onNext(ClientProtoUtils.toRaftClientRequestProto(request));
        }

        @Override
        public void close() {
            channel.shutdown();
            CompletableFuture.delayedExecutor(CLOSE_MS, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(channel::shutdownNow);
            requests.onCompleted();
        }
    }

    private record Answers(Listener listener) implements StreamObserver<RaftClientReplyProto> {
        @Override
        public void onNext(RaftClientReplyProto reply) {
            listener.answered(ClientProtoUtils.toRaftClientReply(reply));
        }

        @Override
        public void onError(Throwable failure) {
            listener.failed(GrpcUtil.unwrapIOException(failure));
        }

        @Override
        public void onCompleted() {
            listener.failed(new EOFException("the controller has closed the connection"));
        }
    }

    @Override
    public boolean canFallSilent() {
        return true;
    }

    @Override
    public boolean needsThread() {
        return !channels.stream().allMatch(ManagedChannel::isTerminated);
    }

    /** The threads for host names and handshakes are shared by the whole process, and end by themselves. */
    @Override
    public void close() {}
}
