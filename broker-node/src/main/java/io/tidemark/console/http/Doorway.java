package io.tidemark.console.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.tidemark.node.PortClaim;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;

/**
 * The first Netty handler of a console connection, ahead of TLS and HTTP. It closes the connection if the broker
 * refuses its address, also if the refusal is newer than the connection. It also recognizes a {@link PortClaim}, with
 * which a node on this machine makes the console give way: close its default port, which that node needs.
 */
final class Doorway extends ChannelInboundHandlerAdapter {
    private final InetAddress from;
    private final Predicate<InetAddress> allowed;
    private final Runnable claimed;
    /** True until the first bytes of a connection from this machine, if the port is one that gives way. */
    private boolean mayClaim;
    /** Null once it has run. */
    private Runnable entered;

    /** @param claimed closes the port; null if the port does not give way */
    Doorway(Channel channel, Predicate<InetAddress> allowed, Runnable claimed) {
        this.from = ((InetSocketAddress) channel.remoteAddress()).getAddress();
        this.allowed = allowed;
        this.claimed = claimed;
        this.mayClaim = claimed != null
                && (from.isLoopbackAddress() || from.equals(((InetSocketAddress) channel.localAddress()).getAddress()));
    }

    /** False if the connection is to be closed unread. */
    boolean admits() {
        return mayClaim || allowed.test(from);
    }

    /** @param entered adds the further handlers; called before the first bytes pass */
    void install(Channel channel, Runnable entered) {
        this.entered = entered;
        channel.pipeline().addLast(this);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        boolean claims = mayClaim && bytes.toString(StandardCharsets.US_ASCII).equals(PortClaim.LINE);
        mayClaim = false;
        if (claims) {
            bytes.release();
            claimed.run();
        } else if (allowed.test(from)) {
            if (entered != null) {
                entered.run();
                entered = null;
            }
            context.fireChannelRead(message);
        } else {
            bytes.release();
            context.close();
        }
    }
}
