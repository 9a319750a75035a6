package io.tidemark.broker.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Runs the acceptor thread of the {@link NetServer}, and tracks each connection, even before an event loop has
 * registered it. This thread never touches a disk. So it can refuse and end connections while an event loop hangs in
 * one (D5).
 */
@ChannelHandler.Sharable
final class ConnectionAcceptor extends ChannelInboundHandlerAdapter implements AutoCloseable {
    private final EventLoopGroup thread;
    private final SocketShutdown sockets;
    private final Set<Channel> accepted = ConcurrentHashMap.newKeySet();

    ConnectionAcceptor(IoHandlerFactory transport, SocketShutdown sockets) {
        this.thread = new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("acceptor"), transport);
        this.sockets = sockets;
    }

    /** The thread for the listening channels, each of which has this handler. */
    EventLoopGroup thread() {
        return thread;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        Channel channel = (Channel) message;
        accepted.add(channel);
        channel.closeFuture().addListener(closed -> accepted.remove(channel));
        context.fireChannelRead(channel);
    }

    /**
     * Ends all connections that were accepted so far. Their clients notice that at once, and the event loops free them
     * when they can. May be called on any thread.
     */
    void endAll() {
        if (!thread.isShuttingDown()) {
            thread.execute(() -> accepted.forEach(channel -> {
                sockets.shutDown(channel);
                channel.close();
            }));
        }
    }

    @Override
    public void close() {
        thread.shutdownGracefully(0, 3, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
    }
}
