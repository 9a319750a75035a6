package io.tidemark.broker.security.login;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketOption;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.Set;

/** Tells Kafka's classes the address of the other end, which they can only get from a channel. It carries no bytes. */
final class AddressOnlyChannel extends SocketChannel {
    private final Socket socket;

    AddressOnlyChannel(Remote remote) throws IOException {
        super(null);
        // An address that has a name is never looked up.
        InetAddress named =
                InetAddress.getByAddress(remote.host(), remote.address().getAddress());
        socket = new Socket() {
            @Override
            public InetAddress getInetAddress() {
                return named;
            }

            @Override
            public InetAddress getLocalAddress() {
                return InetAddress.getLoopbackAddress();
            }
        };
    }

    /** Returns a key that belongs to no selector. */
    SelectionKey key() {
        return new SelectionKey() {
            @Override
            public SelectableChannel channel() {
                return AddressOnlyChannel.this;
            }

            @Override
            public Selector selector() {
                return null;
            }

            @Override
            public boolean isValid() {
                return false;
            }

            @Override
            public void cancel() {}

            @Override
            public int interestOps() {
                return 0;
            }

            @Override
            public SelectionKey interestOps(int operations) {
                return this;
            }

            @Override
            public int readyOps() {
                return 0;
            }
        };
    }

    @Override
    public Socket socket() {
        return socket;
    }

    @Override
    public boolean isConnected() {
        return false;
    }

    @Override
    public boolean isConnectionPending() {
        return false;
    }

    @Override
    public Set<SocketOption<?>> supportedOptions() {
        return Set.of();
    }

    @Override
    protected void implCloseSelectableChannel() {}

    @Override
    protected void implConfigureBlocking(boolean block) {}

    @Override
    public SocketChannel bind(SocketAddress local) throws IOException {
        throw new ClosedChannelException();
    }

    @Override
    public <T> SocketChannel setOption(SocketOption<T> name, T value) throws IOException {
        throw new ClosedChannelException();
    }

    @Override
    public <T> T getOption(SocketOption<T> name) throws IOException {
        throw new ClosedChannelException();
    }

    @Override
    public SocketChannel shutdownInput() throws IOException {
        throw new ClosedChannelException();
    }

    @Override
    public SocketChannel shutdownOutput() throws IOException {
        throw new ClosedChannelException();
    }

    @Override
    public boolean connect(SocketAddress remote) throws IOException {
        throw new ClosedChannelException();
    }

    @Override
    public boolean finishConnect() throws IOException {
        throw new ClosedChannelException();
    }

    @Override
    public SocketAddress getRemoteAddress() throws IOException {
        throw new ClosedChannelException();
    }

    @Override
    public SocketAddress getLocalAddress() throws IOException {
        throw new ClosedChannelException();
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        throw new ClosedChannelException();
    }

    @Override
    public long read(ByteBuffer[] into, int offset, int length) throws IOException {
        throw new ClosedChannelException();
    }

    @Override
    public int write(ByteBuffer from) throws IOException {
        throw new ClosedChannelException();
    }

    @Override
    public long write(ByteBuffer[] from, int offset, int length) throws IOException {
        throw new ClosedChannelException();
    }
}
