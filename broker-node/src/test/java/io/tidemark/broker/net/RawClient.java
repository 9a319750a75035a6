package io.tidemark.broker.net;

import io.tidemark.node.TestWaits;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;

/** A client that can send any bytes. */
public final class RawClient implements Closeable {
    /**
     * A broker ends an unfinished login after 30 s by itself, and most requests of tests have that timeout. A client
     * that waited so long would take this end for the answer that its test expects.
     */
    public static final int TIMEOUT_MS = 25_000;

    private final Socket socket;
    private final DataInputStream in;
    private int correlationId;

    public RawClient(int port) throws IOException {
        this(connected(port));
    }

    private static Socket connected(int port) throws IOException {
        Socket socket = new Socket();
        socket.connect(new InetSocketAddress("127.0.0.1", port), TIMEOUT_MS);
        return socket;
    }

    /** Uses a socket that is connected already, such as one with TLS. */
    public RawClient(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(TIMEOUT_MS);
        in = new DataInputStream(socket.getInputStream());
    }

    /** Lets this client wait as long as a condition may take, for requests that are much work. */
    public RawClient patient() throws IOException {
        socket.setSoTimeout((int) TestWaits.PATIENCE.toMillis());
        return this;
    }

    /** Returns the port of the server. */
    public int port() {
        return socket.getPort();
    }

    public void send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    public static byte[] ints(int... values) {
        ByteBuffer buffer = ByteBuffer.allocate(4 * values.length);
        for (int value : values) {
            buffer.putInt(value);
        }
        return buffer.array();
    }

    public static byte[] frame(ByteBuffer content) {
        ByteBuffer buffer = ByteBuffer.allocate(4 + content.remaining());
        buffer.putInt(content.remaining()).put(content);
        return buffer.array();
    }

    /** Returns the bytes of a request with its length and the next correlation id. */
    public byte[] frame(AbstractRequest request) {
        return frame(request.serializeWithHeader(
                new RequestHeader(request.apiKey(), request.version(), "raw", correlationId++)));
    }

    public void send(AbstractRequest request) throws IOException {
        send(frame(request));
    }

    /** Reads the next response, which must belong to {@code request} and have that correlation id. */
    public AbstractResponse receive(AbstractRequest request, int correlation) throws IOException {
        return AbstractResponse.parseResponse(
                ByteBuffer.wrap(receive()), new RequestHeader(request.apiKey(), request.version(), "raw", correlation));
    }

    public AbstractResponse call(AbstractRequest request) throws IOException {
        send(request);
        return receive(request, correlationId - 1);
    }

    /** Returns the content of the next frame. */
    public byte[] receive() throws IOException {
        byte[] content = new byte[in.readInt()];
        in.readFully(content);
        return content;
    }

    /** Waits until the server has closed the connection without sending a byte. Fails at the timeout. */
    public boolean closedByPeer() throws IOException {
        try {
            return in.read() < 0;
        } catch (EOFException | SocketException e) {
            return true;
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
