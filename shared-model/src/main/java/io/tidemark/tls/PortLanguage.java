package io.tidemark.tls;

import io.tidemark.config.HostAddresses;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/** Tells whether a port speaks TLS, so that a tool can explain a failed request (U7.4). */
public enum PortLanguage {
    TLS,
    PLAIN,
    /** The port ends the connection without an answer, as a plain listener of a broker does. */
    CLOSING,
    /** The port refuses connections or does not answer. */
    UNKNOWN;

    private static final int TIMEOUT_MS = 500;
    private static final int ALERT = 0x15;
    private static final int HANDSHAKE = 0x16;

    /**
     * Sends the first message of a handshake and looks at the first byte of the answer. Blocks for up to a second for
     * each address.
     */
    public static PortLanguage of(String host, int port) {
        try (Socket socket = new HostAddresses().connect(host, port, TIMEOUT_MS)) {
            SSLEngine engine = SSLContext.getDefault().createSSLEngine();
            engine.setUseClientMode(true);
            engine.setSSLParameters(ProbeMark.on(engine.getSSLParameters()));
            ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
            engine.wrap(ByteBuffer.allocate(0), hello);
            // An HTTP server answers only complete lines. For TLS these bytes are less than the header of a record.
            hello.put("\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            socket.getOutputStream().write(hello.array(), 0, hello.position());
            return ofAnswer(socket);
        } catch (IOException | NoSuchAlgorithmException e) {
            return UNKNOWN;
        }
    }

    private static PortLanguage ofAnswer(Socket socket) throws IOException {
        try {
            int first = socket.getInputStream().read();
            if (first < 0) {
                return CLOSING;
            }
            return first == ALERT || first == HANDSHAKE ? TLS : PLAIN;
        } catch (SocketException reset) {
            return CLOSING;
        }
    }
}
