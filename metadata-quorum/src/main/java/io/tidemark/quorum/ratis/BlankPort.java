package io.tidemark.quorum.ratis;

import com.google.common.util.concurrent.Uninterruptibles;
import io.tidemark.config.ControllerConfig;
import io.tidemark.config.HostAddresses;
import io.tidemark.config.QuorumVoter;
import io.tidemark.config.Variables;
import io.tidemark.node.Threads;
import io.tidemark.tls.Certificates;
import io.tidemark.tls.NodeIdentity;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;

/**
 * Holds the port of a controller that has no Raft server yet, so that other blank controllers can tell it from one that
 * is down ({@link BlankStart}). It answers one fixed question, with TLS if the port has that.
 */
final class BlankPort implements Closeable {
    /** As long as the greeting of HTTP/2, so that a Raft server refuses it at once. */
    private static final byte[] QUESTION = "TIDEMARK: ARE YOU BLANK?".getBytes(StandardCharsets.US_ASCII);

    private static final String YES = "BLANK: ";
    private static final String OF_CLUSTER = " of the cluster ";
    private static final int TIMEOUT_MS = 2_000;
    private static final int MOST_BYTES = 512;

    /** Says that a controller is blank. It has a cluster id only if its operator has named one. */
    record Blank(Optional<String> clusterId) {}

    private final Optional<String> clusterId;
    private final Optional<Certificates> tls;
    private final ServerSocket server = new ServerSocket();
    private final Thread answering;

    BlankPort(ControllerConfig config, Optional<String> clusterId, Optional<NodeIdentity> identity) throws IOException {
        this.clusterId = clusterId;
        this.tls = identity.map(NodeIdentity::certificates);
        try {
            server.bind(new InetSocketAddress(config.bindHost(), config.self().port()));
        } catch (IOException e) {
            server.close();
            throw new IOException(
                    Variables.explain(
                            "cannot listen on " + config.self() + " of controller.quorum.voters: " + e.getMessage()),
                    e);
        }
        answering = Threads.daemon("blank-port").newThread(() -> answer(config.nodeId()));
        answering.start();
    }

    private void answer(int nodeId) {
        while (!server.isClosed()) {
            try (Socket plain = server.accept();
                    Socket caller = secured(plain, false)) {
                if (Arrays.equals(caller.getInputStream().readNBytes(QUESTION.length), QUESTION)) {
                    caller.getOutputStream().write(answerOf(nodeId, clusterId).getBytes(StandardCharsets.US_ASCII));
                }
            } catch (IOException e) {
                // Brokers and Raft servers call too. They retry.
            }
        }
    }

    /**
     * Returns empty if something else than a blank controller listens there. Throws IOException if nothing does, or a
     * blank controller with another node id, or with another cluster id than this one was given.
     */
    Optional<Blank> ask(QuorumVoter other) throws IOException {
        String answer;
        try (Socket plain = new HostAddresses().connect(other.host(), other.port(), TIMEOUT_MS)) {
            try (Socket socket = secured(plain, true)) {
                socket.getOutputStream().write(QUESTION);
                answer = new String(socket.getInputStream().readNBytes(MOST_BYTES), StandardCharsets.US_ASCII);
            } catch (IOException refused) {
                return Optional.empty();
            }
        }
        if (!answer.startsWith(YES)) {
            return Optional.empty();
        }
        int at = answer.indexOf(OF_CLUSTER);
        Optional<String> named = at < 0 ? Optional.empty() : Optional.of(answer.substring(at + OF_CLUSTER.length()));
        if (!answer.equals(answerOf(other.id(), named.map(clusterId::orElse)))) {
            throw new ProtocolException(
                    "it is " + answer.substring(YES.length()) + "; check CLUSTER_ID and KAFKA_NODE_ID");
        }
        return Optional.of(new Blank(named));
    }

    private static String answerOf(int nodeId, Optional<String> clusterId) {
        return YES + "controller " + nodeId + clusterId.map(OF_CLUSTER::concat).orElse("");
    }

    private Socket secured(Socket plain, boolean client) throws IOException {
        plain.setSoTimeout(TIMEOUT_MS);
        if (tls.isEmpty()) {
            return plain;
        }
        SSLSocket socket =
                (SSLSocket) tls.get().context().getSocketFactory().createSocket(plain, null, plain.getPort(), true);
        socket.setUseClientMode(client);
        socket.setSSLParameters(tls.get().parameters());
        return socket;
    }

    /** The port is free only when the thread has left its wait for a caller. */
    @Override
    public void close() throws IOException {
        server.close();
        Uninterruptibles.joinUninterruptibly(answering, TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }
}
