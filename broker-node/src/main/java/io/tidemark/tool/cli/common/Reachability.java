package io.tidemark.tool.cli.common;

import io.tidemark.config.HostAddresses;
import io.tidemark.config.HostPort;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.tls.PortLanguage;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * Probes the bootstrap servers with plain sockets to find out why a cluster does not answer: a closed port, the wrong
 * security protocol, or unreachable advertised listeners. {@link Cluster} uses it while connecting, because Kafka's
 * clients only retry and then report a timeout.
 */
final class Reachability {
    private static final int PATIENCE_MS = 1_000;
    private static final int MOST_BYTES = 1 << 20;
    /** Every broker since Kafka 1.0 has this version. */
    private static final short METADATA_VERSION = 4;
    /** The first version of ApiVersions that lists features. An older broker answers it too, with an error. */
    private static final short FEATURES_VERSION = 3;

    private Reachability() {}

    /** Takes a list as Kafka's clients do, and a host without a port too. */
    static List<HostPort> parse(String servers) {
        try {
            return Stream.of(servers.split(",", -1))
                    .map(server -> server.strip().replaceFirst("^\\w+://", ""))
                    .map(server -> HostPort.parse(server.isEmpty() || server.contains(":") ? server : server + ":9092"))
                    .toList();
        } catch (IllegalArgumentException e) {
            throw Failure.ofUsage("the cluster's address is wrong: " + e.getMessage());
        }
    }

    /** Returns the reasons if every address is certainly out of reach. One that is only slow is left to the client. */
    static Optional<String> noneListens(List<HostPort> addresses) {
        List<String> reasons = new ArrayList<>();
        for (HostPort address : addresses) {
            try (Socket socket = connect(address)) {
                return Optional.empty();
            } catch (SocketTimeoutException e) {
                return Optional.empty();
            } catch (UnknownHostException e) {
                reasons.add("the host " + address.host() + " is unknown");
            } catch (IOException e) {
                reasons.add(
                        e instanceof ConnectException
                                ? address + " refuses the connection"
                                : address + ": " + e.getMessage());
            }
        }
        return reasons.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", reasons));
    }

    private static Socket connect(HostPort address) throws IOException {
        return new HostAddresses().connect(address.host(), address.port(), PATIENCE_MS);
    }

    /**
     * Returns the reason if a client with that {@code security.protocol} cannot work with this address. Tries the
     * client's own protocol first, so that a broker that is only slow has no wrong protocol to warn of.
     */
    static Optional<String> mismatch(HostPort address, String protocol) {
        boolean withTls = protocol.endsWith("SSL");
        if (withTls && PortLanguage.of(address.host(), address.port()) != PortLanguage.CLOSING) {
            return Optional.empty();
        }
        boolean plain = false;
        try (Socket socket = connect(address)) {
            ApiVersionsResponse versions =
                    (ApiVersionsResponse) ask(socket, new ApiVersionsRequest.Builder().build(FEATURES_VERSION));
            plain = true;
            if (withTls) {
                return Optional.of(address + " does not speak TLS, but security.protocol is " + protocol);
            }
            return protocol.equals("PLAINTEXT") && !isStarting(versions)
                    ? ofMetadata(socket, address)
                    : Optional.empty();
        } catch (IOException | RuntimeException noAnswer) {
            return !withTls && !plain && PortLanguage.of(address.host(), address.port()) == PortLanguage.TLS
                    ? Optional.of(address
                            + " speaks TLS; give --command-config a file with security.protocol=SSL or SASL_SSL")
                    : Optional.empty();
        }
    }

    /** A broker without metadata knows no metadata level, and ends connections as if it wanted a login. */
    private static boolean isStarting(ApiVersionsResponse versions) {
        return versions.data().supportedFeatures().find(MetadataLevel.FEATURE) != null
                && versions.data().finalizedFeatures().find(MetadataLevel.FEATURE) == null;
    }

    private static Optional<String> ofMetadata(Socket socket, HostPort address) throws IOException {
        try {
            MetadataResponse metadata = (MetadataResponse)
                    ask(socket, new MetadataRequest.Builder(List.of(), false).build(METADATA_VERSION));
            return noneListens(metadata.brokers().stream()
                            .map(broker -> new HostPort(broker.host(), broker.port()))
                            .toList())
                    .map(reasons ->
                            address + " answers, but the brokers advertise addresses that this machine cannot reach: "
                                    + reasons + "; change their advertised.listeners");
        } catch (EOFException | SocketException closed) {
            return Optional.of(
                    address
                            + " ends the connection, so it probably wants a login; give --command-config a file with security.protocol=SASL_PLAINTEXT and the sasl.* keys");
        }
    }

    private static AbstractResponse ask(Socket socket, AbstractRequest request) throws IOException {
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "tidemark", 1);
        ByteBuffer bytes = request.serializeWithHeader(header);
        socket.getOutputStream()
                .write(ByteBuffer.allocate(Integer.BYTES + bytes.remaining())
                        .putInt(bytes.remaining())
                        .put(bytes)
                        .array());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return AbstractResponse.parseResponse(
                ByteBuffer.wrap(in.readNBytes(Math.min(in.readInt(), MOST_BYTES))), header);
    }
}
