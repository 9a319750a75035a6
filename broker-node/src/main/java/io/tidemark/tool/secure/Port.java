package io.tidemark.tool.secure;

import io.tidemark.config.HostAddresses;
import io.tidemark.config.HostPort;
import io.tidemark.tls.Issued;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.requests.SaslHandshakeResponse;

/**
 * Describes the protocol of a port from the view of a caller (U7.4).
 *
 * @param certificate the server's; null without TLS
 * @param tlsVersion "" without TLS, or if the handshake failed
 * @param clientIssuers the issuers whose certificates the port asks for; null if it asks for none
 * @param mechanisms the SASL mechanisms of a Kafka listener; empty without SASL
 */
record Port(
        Service service,
        X509Certificate certificate,
        String tlsVersion,
        List<String> clientIssuers,
        List<String> mechanisms) {
    private static final int PATIENCE_MS = 3_000;
    private static final int LARGEST_ANSWER = 1 << 20;
    private static final int CORRELATION = 0x7469_6465;
    /** The type of the frame with which a server of HTTP/2 begins; it is the fourth byte. */
    private static final int SETTINGS_FRAME = 4;

    /** The protocol inside the connection. */
    enum Service {
        KAFKA,
        /** A broker that answers only ApiVersions, because it has no metadata yet. Its logins are unknown. */
        STARTING,
        QUORUM,
        HEALTH,
        /** The port gave no answer, for example because it has refused the caller's certificate. */
        UNKNOWN
    }

    /**
     * Connects a few times to find out. Sends no secret, and trusts any certificate: the caller judges it.
     *
     * @param identity the certificate to show if the port asks for one; null for none
     * @throws IOException if the port accepts no connection
     */
    static Port probe(HostPort address, Issued identity) throws IOException {
        Handshake handshake = new Handshake(identity);
        Port port = ask(address, handshake);
        return port.tls() ? port : ask(address, null);
    }

    static boolean isOpen(HostPort address) {
        try (Socket socket = connect(address)) {
            return socket.isConnected();
        } catch (IOException closed) {
            return false;
        }
    }

    /** @param handshake null for a plain connection */
    private static Port ask(HostPort address, Handshake handshake) throws IOException {
        Service service = Service.UNKNOWN;
        List<String> mechanisms = List.of();
        try (Socket plain = connect(address)) {
            try {
                Socket socket = handshake == null ? plain : handshake.over(plain, address, true);
                service = greet(socket);
                if (service == Service.KAFKA) {
                    Optional<List<String>> answer = mechanisms(socket);
                    service = answer.isPresent() ? Service.KAFKA : Service.STARTING;
                    mechanisms = answer.orElse(List.of());
                }
            } catch (IOException noAnswer) {
                // A server of HTTP still waits for the end of a line, or has closed the connection.
                if ((handshake == null || !handshake.version().isEmpty()) && speaksHttp(address, handshake)) {
                    service = Service.HEALTH;
                }
            }
        }
        return handshake == null
                ? new Port(service, null, "", null, mechanisms)
                : new Port(service, handshake.certificate(), handshake.version(), handshake.issuers(), mechanisms);
    }

    private static Socket connect(HostPort address) throws IOException {
        return new HostAddresses().connect(address.host(), address.port(), PATIENCE_MS);
    }

    /** Sends ApiVersions. Its client id ends with an empty line, so that a server of HTTP answers at once too. */
    private static Service greet(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        if (socket instanceof SSLSocket tls && "h2".equals(tls.getApplicationProtocol())) {
            in.readInt();
            return Service.QUORUM;
        }
        send(socket, new ApiVersionsRequest.Builder().build((short) 0), "secure-check\r\n\r\n");
        int size = in.readInt();
        if (in.readInt() == CORRELATION && size >= Integer.BYTES && size <= LARGEST_ANSWER) {
            in.skipNBytes(size - Integer.BYTES);
            return Service.KAFKA;
        }
        if ((size & 0xff) == SETTINGS_FRAME) {
            return Service.QUORUM;
        }
        throw new IOException("the answer is not Kafka's");
    }

    /** Asks for a mechanism that does not exist: the refusal lists those that do (U2.3). Empty without an answer. */
    private static Optional<List<String>> mechanisms(Socket socket) {
        try {
            RequestHeader header = send(
                    socket,
                    new SaslHandshakeRequest.Builder(new SaslHandshakeRequestData().setMechanism("SECURE-CHECK"))
                            .build((short) 1),
                    "secure-check");
            DataInputStream in = new DataInputStream(socket.getInputStream());
            byte[] bytes = in.readNBytes(Math.min(in.readInt(), LARGEST_ANSWER));
            SaslHandshakeResponse answer =
                    (SaslHandshakeResponse) AbstractResponse.parseResponse(ByteBuffer.wrap(bytes), header);
            return Optional.of(
                    answer.error() == Errors.UNSUPPORTED_SASL_MECHANISM ? answer.enabledMechanisms() : List.of());
        } catch (IOException | RuntimeException noAnswer) {
            return Optional.empty();
        }
    }

    private static RequestHeader send(Socket socket, AbstractRequest request, String client) throws IOException {
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), client, CORRELATION);
        ByteBuffer bytes = request.serializeWithHeader(header);
        socket.getOutputStream()
                .write(ByteBuffer.allocate(Integer.BYTES + bytes.remaining())
                        .putInt(bytes.remaining())
                        .put(bytes)
                        .array());
        return header;
    }

    private static boolean speaksHttp(HostPort address, Handshake handshake) {
        try (Socket plain = connect(address)) {
            Socket socket = handshake == null ? plain : handshake.over(plain, address, false);
            socket.getOutputStream().write("GET /livez HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readNBytes(4), StandardCharsets.US_ASCII).equals("HTTP");
        } catch (IOException noAnswer) {
            return false;
        }
    }

    boolean tls() {
        return certificate != null;
    }

    /** True if the port has asked for a certificate, and has not answered afterwards. */
    boolean refused() {
        return service == Service.UNKNOWN && clientIssuers != null;
    }

    /** Returns the {@code security.protocol} that a client needs. */
    String protocol() {
        return (mechanisms.isEmpty() ? "" : "SASL_") + (tls() ? "SSL" : "PLAINTEXT");
    }

    /** Returns the protocols in a few words. */
    String speaks() {
        return switch (service) {
            case KAFKA -> "Kafka's protocol with " + protocol();
            case STARTING ->
                "Kafka's protocol " + (tls() ? "with" : "without") + " TLS; the broker has no metadata yet";
            case QUORUM -> "the controllers' protocol " + (tls() ? "with" : "without") + " TLS";
            case HEALTH -> (tls() ? "HTTPS" : "HTTP") + ", for health and metrics";
            case UNKNOWN ->
                refused()
                        ? "TLS, and only to clients with a certificate"
                        : tls() ? "TLS, and an unknown protocol in it" : "an unknown protocol, or does not answer";
        };
    }
}
