package io.tidemark.broker.net;

import io.netty.channel.Channel;
import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.channel.unix.Socket;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shuts down the socket of a channel without the help of its event loop, which Netty needs for every close.
 *
 * <p>The loop may close that socket at the same moment, and the kernel may then give its descriptor to another one.
 * With NIO the JDK prevents a shutdown from reaching that. With epoll this object's lock does: Netty marks a channel as
 * inactive, cancels its registration, and only then closes the descriptor, and the cancellation waits for the lock.
 */
final class SocketShutdown {
    private static final Logger LOG = LoggerFactory.getLogger(SocketShutdown.class);

    /** Returns the transport for the event loops whose channels are passed to {@link #shutDown}. */
    IoHandlerFactory guarding(IoHandlerFactory transport) {
        return executor -> new Handler(transport.newHandler(executor));
    }

    /** The peer reads the end of the stream. The channel must still be closed. May be called on any thread. */
    synchronized void shutDown(Channel channel) {
        if (!channel.isActive()) {
            return;
        }
        try {
            if (channel instanceof UnixChannel epoll) {
                ((Socket) epoll.fd()).shutdown();
            } else {
                ((SocketChannel) ((AbstractNioChannel.NioUnsafe) channel.unsafe()).ch())
                        .shutdownOutput()
                        .shutdownInput();
            }
        } catch (IOException e) {
            LOG.debug("{} has ended already: {}", channel, e.toString());
        }
    }

    /** Only passes the lock. Holding it longer would let a loop that hangs block every shutdown. */
    private synchronized void awaitShutdown() {}

    /** Netty's handler, whose registrations are {@link Registration}s. */
    private final class Handler implements IoHandler {
        private final IoHandler netty;

        private Handler(IoHandler netty) {
            this.netty = netty;
        }

        @Override
        public IoRegistration register(IoHandle handle) throws Exception {
            return new Registration(netty.register(handle));
        }

        @Override
        public void initialize() {
            netty.initialize();
        }

        @Override
        public int run(IoHandlerContext context) {
            return netty.run(context);
        }

        @Override
        public void prepareToDestroy() {
            netty.prepareToDestroy();
        }

        @Override
        public void destroy() {
            netty.destroy();
        }

        @Override
        public void wakeup() {
            netty.wakeup();
        }

        @Override
        public boolean isCompatible(Class<? extends IoHandle> type) {
            return netty.isCompatible(type);
        }
    }

    /** Netty's registration, whose cancellation waits for a shutdown that is under way. */
    private final class Registration implements IoRegistration {
        private final IoRegistration netty;

        private Registration(IoRegistration netty) {
            this.netty = netty;
        }

        @Override
        public boolean cancel() {
            awaitShutdown();
            return netty.cancel();
        }

        @Override
        @SuppressWarnings("TypeParameterUnusedInFormals") // Netty's interface has this signature.
        public <T> T attachment() {
            return netty.attachment();
        }

        @Override
        public long submit(IoOps ops) {
            return netty.submit(ops);
        }

        @Override
        public boolean isValid() {
            return netty.isValid();
        }
    }
}
