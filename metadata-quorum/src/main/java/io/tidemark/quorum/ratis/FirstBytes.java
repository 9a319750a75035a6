package io.tidemark.quorum.ratis;

import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.grpc.netty.ProtocolNegotiationEvent;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;

/**
 * Tells Kafka clients from nodes on a controller's port without TLS, and passes the clients to {@link KafkaCaller}.
 * gRPC greets each caller as soon as it has the connection, so it receives that only with the first bytes.
 */
final class FirstBytes implements InternalProtocolNegotiator.ProtocolNegotiator {
    private final InternalProtocolNegotiator.ProtocolNegotiator plain = InternalProtocolNegotiators.serverPlaintext();
    private final ConnectionLimit connections = new ConnectionLimit();

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
        return new ChannelInboundHandlerAdapter() {
            private Object start;

            @Override
            public void handlerAdded(ChannelHandlerContext context) {
                connections.admit(context.channel());
            }

            @Override
            public void userEventTriggered(ChannelHandlerContext context, Object event) {
                if (event instanceof ProtocolNegotiationEvent) {
                    start = event;
                } else {
                    context.fireUserEventTriggered(event);
                }
            }

            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                ByteBuf bytes = (ByteBuf) message;
                // A request of Kafka begins with its size, and HTTP/2 with a word.
                if (bytes.getByte(bytes.readerIndex()) == 0) {
                    context.pipeline().addAfter(context.name(), null, new KafkaCaller());
                } else {
                    context.pipeline().addAfter(context.name(), null, plain.newHandler(grpc));
                    context.fireUserEventTriggered(start);
                }
                context.pipeline().remove(this);
                context.fireChannelRead(bytes);
            }
        };
    }

    @Override
    public AsciiString scheme() {
        return plain.scheme();
    }

    @Override
    public void close() {
        plain.close();
    }
}
