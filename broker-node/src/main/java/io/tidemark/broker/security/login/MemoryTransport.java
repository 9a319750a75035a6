package io.tidemark.broker.security.login;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.security.Principal;
import org.apache.kafka.common.network.TransportLayer;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** Gives one of Kafka's authenticators a received frame to read, and collects the bytes that it writes. */
final class MemoryTransport implements TransportLayer {
    private final AddressOnlyChannel channel;
    private ByteArrayOutputStream written = new ByteArrayOutputStream();
    private ByteBuffer received = ByteBuffer.allocate(0);

    MemoryTransport(Remote remote) throws IOException {
        channel = new AddressOnlyChannel(remote);
    }

    /** @param frame without its length */
    void receive(byte[] frame) {
        received = ByteBuffer.allocate(Integer.BYTES + frame.length)
                .putInt(frame.length)
                .put(frame)
                .flip();
    }

    /** Returns the frames, with their lengths, that were written since the last call, and frees the buffers. */
    byte[] takeWritten() {
        byte[] bytes = written.toByteArray();
        written = new ByteArrayOutputStream();
        received = ByteBuffer.allocate(0);
        return bytes;
    }

    @Override
    public int read(ByteBuffer into) {
        int count = Math.min(into.remaining(), received.remaining());
        into.put(received.slice(received.position(), count));
        received.position(received.position() + count);
        return count;
    }

    @Override
    public long read(ByteBuffer[] into, int offset, int length) {
        long count = 0;
        for (int i = offset; i < offset + length; i++) {
            count += read(into[i]);
        }
        return count;
    }

    @Override
    public long read(ByteBuffer[] into) {
        return read(into, 0, into.length);
    }

    @Override
    public int write(ByteBuffer from) {
        byte[] bytes = new byte[from.remaining()];
        from.get(bytes);
        written.writeBytes(bytes);
        return bytes.length;
    }

    @Override
    public long write(ByteBuffer[] from, int offset, int length) {
        long count = 0;
        for (int i = offset; i < offset + length; i++) {
            count += write(from[i]);
        }
        return count;
    }

    @Override
    public long write(ByteBuffer[] from) {
        return write(from, 0, from.length);
    }

    @Override
    public long transferFrom(FileChannel file, long position, long count) throws IOException {
        return file.transferTo(position, count, this);
    }

    @Override
    public SocketChannel socketChannel() {
        return channel;
    }

    @Override
    public SelectionKey selectionKey() {
        return channel.key();
    }

    @Override
    public Principal peerPrincipal() {
        return KafkaPrincipal.ANONYMOUS;
    }

    @Override
    public boolean ready() {
        return true;
    }

    @Override
    public boolean finishConnect() {
        return true;
    }

    @Override
    public boolean isConnected() {
        return true;
    }

    @Override
    public boolean isOpen() {
        return true;
    }

    @Override
    public boolean isMute() {
        return false;
    }

    @Override
    public boolean hasBytesBuffered() {
        return false;
    }

    @Override
    public boolean hasPendingWrites() {
        return false;
    }

    @Override
    public void handshake() {}

    @Override
    public void addInterestOps(int operations) {}

    @Override
    public void removeInterestOps(int operations) {}

    @Override
    public void disconnect() {}

    @Override
    public void close() {}
}
