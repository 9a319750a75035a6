package io.tidemark.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.UnixChannel;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that another thread can shut a socket down while its event loop hangs. Runs with NIO and with the usual
 * transport, which is epoll on Linux.
 */
@Tag("cluster")
class SocketShutdownTest {
    private final SocketShutdown sockets = new SocketShutdown();
    private final CompletableFuture<Void> thaw = new CompletableFuture<>();
    private EventLoopGroup loop;
    private Channel channel;
    private RawClient peer;

    private void connect(boolean nio) throws Exception {
        IoHandlerFactory transport = nio ? NioIoHandler.newFactory() : NetServer.transport();
        loop = new MultiThreadIoEventLoopGroup(1, sockets.guarding(transport));
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            channel = new Bootstrap()
                    .group(loop)
                    .channel(nio ? NioSocketChannel.class : NetServer.clientChannel())
                    .handler(new ChannelInboundHandlerAdapter())
                    .connect(server.getLocalSocketAddress())
                    .sync()
                    .channel();
            peer = new RawClient(server.accept());
        }
    }

    @AfterEach
    void stop() throws Exception {
        thaw.complete(null);
        peer.close();
        loop.shutdownGracefully(0, 3, TimeUnit.SECONDS).sync();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void peerSeesTheEndWhileTheLoopHangs(boolean nio) throws Exception {
        connect(nio);
        loop.execute(thaw::join);
        sockets.shutDown(channel);
        assertThat(peer.closedByPeer()).isTrue();
    }

    /** Holds Netty to the order on which the lock relies. */
    @Test
    void descriptorIsNotFreedDuringAShutdown() throws Exception {
        connect(false);
        Thread thread = loop.submit(Thread::currentThread).get();
        synchronized (sockets) {
            channel.close();
            await().until(() -> thread.getState() == Thread.State.BLOCKED);
            assertThat(channel.isActive()).isFalse();
            assertThat(!(channel instanceof UnixChannel epoll) || epoll.fd().isOpen())
                    .isTrue();
        }
        assertThat(peer.closedByPeer()).isTrue();
    }
}
