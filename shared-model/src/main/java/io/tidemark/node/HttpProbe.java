package io.tidemark.node;

import io.tidemark.config.HostAddresses;
import io.tidemark.config.HostPort;
import io.tidemark.config.QuorumVoter;
import io.tidemark.tls.Operator;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/**
 * Requests pages from the health ports of several nodes at once, with a timeout for each, as the {@link Operator} of
 * this process.
 */
public final class HttpProbe {
    private static final int CONNECT_MS = 2_000;
    private static final int PATIENCE_MS = 6_000;
    private static final int DENIED = -2;
    private static final int LATE = -3;

    private HttpProbe() {}

    /**
     * @param node the node that was asked, with the address of its health port
     * @param status HTTP status, negative if there was no response or the caller was denied; {@code problem} then
     *     contains the reason
     * @param headers names in lower case
     */
    public record Reply(QuorumVoter node, int status, String body, Map<String, String> headers, String problem) {
        public boolean answered() {
            return status >= 0;
        }

        /** True if the node may well run, but this process lacks the certificate, token or protocol to ask it. */
        public boolean denied() {
            return status == DENIED;
        }

        /** True if the time ran out: the node may run, on a machine that is busy or cut off. */
        public boolean late() {
            return status == LATE;
        }

        /** Returns a header of the response, "" if it has no such header. */
        public String header(String name) {
            return headers.getOrDefault(name.toLowerCase(Locale.ROOT), "");
        }
    }

    /** Returns one reply for each node, in the given order. */
    public static List<Reply> ask(List<QuorumVoter> nodes, String path) throws InterruptedException {
        return ask(nodes, path, PATIENCE_MS);
    }

    /** @param patienceMs longest time in milliseconds that a connected node may take to respond */
    public static List<Reply> ask(List<QuorumVoter> nodes, String path, int patienceMs) throws InterruptedException {
        return ask(nodes, List.of(path), patienceMs).get(0);
    }

    /**
     * Requests all paths from all nodes at once. Returns for each path one reply for each node, both in the given
     * order.
     *
     * @param patienceMs longest time in milliseconds that a connected node may take to respond
     */
    public static List<List<Reply>> ask(List<QuorumVoter> nodes, List<String> paths, int patienceMs)
            throws InterruptedException {
        ExecutorService threads = Executors.newCachedThreadPool(Threads.daemon("probe"));
        try {
            List<List<Future<Reply>>> asked = new ArrayList<>();
            for (String path : paths) {
                List<Future<Reply>> ofPath = new ArrayList<>();
                nodes.forEach(node -> ofPath.add(threads.submit(() -> askOne(node, path, patienceMs))));
                asked.add(ofPath);
            }
            List<List<Reply>> replies = new ArrayList<>();
            for (List<Future<Reply>> ofPath : asked) {
                List<Reply> found = new ArrayList<>();
                for (Future<Reply> reply : ofPath) {
                    found.add(reply.get());
                }
                replies.add(found);
            }
            return replies;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        } finally {
            threads.shutdownNow();
        }
    }

    /** Asks one node, on the caller's thread. */
    public static Reply askOne(QuorumVoter node, String path, int patienceMs) {
        try {
            return ask(node, path, patienceMs, Operator.current());
        } catch (IOException e) {
            return denied(node, e.getMessage());
        }
    }

    /** Like {@link #askOne}, with another identity than that of this process. */
    public static Reply ask(QuorumVoter node, String path, int patienceMs, Operator caller) {
        HostPort address = new HostPort(node.host(), node.port());
        HttpURLConnection connection;
        try {
            connection = prepare(address, path, caller);
        } catch (IOException e) {
            return denied(node, e.getMessage());
        }
        boolean tls = connection instanceof HttpsURLConnection;
        try {
            connection.setConnectTimeout(Math.min(CONNECT_MS, patienceMs));
            connection.setReadTimeout(patienceMs);
            int status = connection.getResponseCode();
            try (InputStream in = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
                String body = in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
                return status == HttpURLConnection.HTTP_UNAUTHORIZED
                        ? new Reply(node, DENIED, "", headers(connection), address + " refuses: " + body.strip())
                        : new Reply(node, status, body, headers(connection), null);
            }
        } catch (ConnectException e) {
            return nothing(node, "nothing listens on " + address);
        } catch (SocketTimeoutException e) {
            // A plain server takes a handshake for the beginning of a line, and waits for its end.
            Optional<String> plain = tls ? Operator.explainPlain(address) : Optional.empty();
            return plain.map(cure -> denied(node, cure))
                    .orElseGet(() -> new Reply(node, LATE, "", Map.of(), "no answer from " + address + " in time"));
        } catch (IOException e) {
            return Operator.explain(address, tls, e.getMessage())
                    .map(cure -> denied(node, cure))
                    .orElseGet(() -> nothing(node, address + ": " + e.getMessage()));
        }
    }

    /** Returns a request that is not sent yet. */
    private static HttpURLConnection prepare(HostPort address, String path, Operator operator) throws IOException {
        Optional<SSLSocketFactory> tls = operator.healthSockets();
        HttpURLConnection connection = (HttpURLConnection)
                URI.create((tls.isPresent() ? "https://" + address : "http://" + reachable(address)) + path)
                        .toURL()
                        .openConnection();
        tls.ifPresent(sockets -> ((HttpsURLConnection) connection)
                .setSSLSocketFactory(new AnyAddressSockets(sockets, new HostAddresses())));
        operator.healthToken().ifPresent(token -> connection.setRequestProperty("Authorization", "Bearer " + token));
        // A redirection would take the token to another server.
        connection.setInstanceFollowRedirects(false);
        return connection;
    }

    /**
     * Returns an IP address of the host that is up, since HttpURLConnection tries only the first. The node need not know
     * the name by which this process calls it.
     */
    private static HostPort reachable(HostPort name) {
        try {
            InetAddress found = new HostAddresses()
                    .reachable(name.host(), name.port(), CONNECT_MS)
                    .getAddress();
            return new HostPort(found.getHostAddress(), name.port());
        } catch (IOException e) {
            // The request meets the same failure, and reports it.
            return name;
        }
    }

    private static Map<String, String> headers(HttpURLConnection connection) {
        Map<String, String> headers = new TreeMap<>();
        connection.getHeaderFields().forEach((name, values) -> {
            if (name != null) {
                headers.put(name.toLowerCase(Locale.ROOT), values.get(0));
            }
        });
        return headers;
    }

    private static Reply denied(QuorumVoter node, String cure) {
        return new Reply(node, DENIED, "", Map.of(), cure);
    }

    private static Reply nothing(QuorumVoter node, String problem) {
        return new Reply(node, -1, "", Map.of(), problem);
    }
}
