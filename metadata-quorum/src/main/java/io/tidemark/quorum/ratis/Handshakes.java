package io.tidemark.quorum.ratis;

import io.tidemark.node.Complaints;
import io.tidemark.node.Threads;
import io.tidemark.tls.NodeIdentity;
import io.tidemark.tls.Operator;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.io.grpc.ServerCredentials;
import org.apache.ratis.thirdparty.io.grpc.internal.FixedObjectPool;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalNettyServerCredentials;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.NettySslContextServerCredentials;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.NotSslRecordException;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandshakeCompletionEvent;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;

/**
 * Runs the TLS handshakes of a controller's port, and logs the failed ones with their address and reason (U1.10). The
 * transport alone would drop such callers without a word, and would start a thread for each handshake.
 */
final class Handshakes implements InternalProtocolNegotiator.ProtocolNegotiator {
    private static final int THREADS = 2;

    private final InternalProtocolNegotiator.ProtocolNegotiator tls;
    private final Complaints complaints = new Complaints();
    private final ConnectionLimit connections = new ConnectionLimit();

    Handshakes(NodeIdentity identity) {
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                THREADS, THREADS, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), Threads.daemon("handshakes"));
        // Idle threads end by themselves, so nothing has to shut the pool down.
        threads.allowCoreThreadTimeOut(true);
        ServerCredentials credentials = NettySslContextServerCredentials.create(
                GrpcUtil.buildSslContextForServer(RatisProperties.tls(identity)));
        tls = InternalNettyServerCredentials.toNegotiator(credentials).newNegotiator(new FixedObjectPool<>(threads));
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
        ChannelHandler negotiation = tls.newHandler(grpc);
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void handlerAdded(ChannelHandlerContext context) {
                context.pipeline().addAfter(context.name(), null, negotiation);
                connections.admit(context.channel());
            }

            /** The transport has added its TLS by the first bytes. A caller that sends none is not logged. */
            @Override
            public void channelRead(ChannelHandlerContext context, Object bytes) {
                SslHandler connection = context.pipeline().get(SslHandler.class);
                logFailure(connection, context.channel().remoteAddress());
                ByteBuf first = (ByteBuf) bytes;
                if (first.getByte(first.readerIndex()) == 0) {
                    context.pipeline().addAfter(context.name(), null, new KafkaCaller());
                } else {
                    context.pipeline()
                            .addAfter(context.pipeline().context(connection).name(), null, new WithoutHttp(connection));
                }
                context.pipeline().remove(this);
                context.fireChannelRead(bytes);
            }
        };
    }

    /** Takes a caller for a Kafka client if its handshake has not asked for HTTP/2. */
    private static final class WithoutHttp extends ChannelInboundHandlerAdapter {
        private final SslHandler connection;

        WithoutHttp(SslHandler connection) {
            this.connection = connection;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof SslHandshakeCompletionEvent done
                    && done.isSuccess()
                    && connection.applicationProtocol() == null) {
                context.pipeline().replace(this, null, new KafkaCaller());
            } else {
                context.fireUserEventTriggered(event);
            }
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the listener handles the result
    private void logFailure(SslHandler connection, SocketAddress from) {
        connection.handshakeFuture().addListener(done -> {
            if (!done.isSuccess() && !(done.cause() instanceof ClosedChannelException)) {
                complaints.log("refused " + from + " on the controllers' port: " + reason(done.cause()));
            }
        });
    }

    private static String reason(Throwable failure) {
        return failure instanceof NotSslRecordException
                ? "it speaks plain to a TLS port; a node must map controller.listener.names to SSL in"
                        + " listener.security.protocol.map, a tool needs " + Operator.VARIABLE
                : "the TLS handshake failed: "
                        + String.valueOf(failure.getMessage()).replaceAll("\\p{Cntrl}", " ");
    }

    @Override
    public AsciiString scheme() {
        return tls.scheme();
    }

    @Override
    public void close() {
        tls.close();
    }
}
