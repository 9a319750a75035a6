package io.tidemark.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The HTTP port on which a node reports its health and metrics.
 *
 * @param host address to listen on; empty for every interface
 * @param port 0 for any free port, -1 for none
 * @param partitionBeans true if the metrics of single partitions are registered as MBeans too
 * @param tlsListener the listener whose certificate the port uses; empty for plain HTTP
 * @param tokenFile holds the bearer token
 * @param security has the keys of that listener
 * @param logins true if a port of the node asks for a password or a certificate
 * @param allowedHosts the names of the node, under which a port that is neither guarded nor encrypted is served
 */
public record HealthConfig(
        String host,
        int port,
        boolean partitionBeans,
        Optional<String> tlsListener,
        Optional<Path> tokenFile,
        SecurityConfig security,
        boolean logins,
        AllowedHosts allowedHosts) {
    public static final String SSL = "health.ssl";
    public static final String TOKEN_FILE = "health.token.file";
    public static final String ALLOWED_HOSTS = "health.allowed.hosts";

    /** The default port is this far above the port that the node serves on. */
    public static final int DISTANCE = 1_000;

    private static final int HIGHEST = 65_535;

    /** A plain port that answers everybody. */
    public HealthConfig(String host, int port, boolean partitionBeans) {
        this(
                host,
                port,
                partitionBeans,
                Optional.empty(),
                Optional.empty(),
                SecurityConfig.NONE,
                false,
                AllowedHosts.of(Stream.of(host)));
    }

    public boolean enabled() {
        return port >= 0;
    }

    /** True if only callers with the token or with a certificate of the nodes' issuer may read the pages (U4.7). */
    public boolean guarded() {
        return tokenFile.isPresent() || logins || security.authorizer().isPresent();
    }

    /**
     * Returns this port with the security that the file gives it.
     *
     * @param interBroker name of the inter-broker listener if it has TLS
     * @param listeners those that this node opens for clients and other brokers; none for a controller
     */
    HealthConfig secured(
            ConfigReader reader, SecurityConfig node, Optional<String> interBroker, List<Listener> listeners) {
        boolean tls = reader.flag(SSL);
        Optional<String> listener = tls ? node.quorumListener().or(() -> interBroker) : Optional.empty();
        if (tls && listener.isEmpty()) {
            reader.problem(SSL + "=true needs a certificate: map the controllers' listener, or a broker's inter-broker"
                    + " listener, to SSL in listener.security.protocol.map");
        }
        Optional<Path> token = reader.value(
                TOKEN_FILE, Optional.empty(), text -> text.isEmpty() ? Optional.empty() : Optional.of(Path.of(text)));
        boolean known = node.quorumListener().isPresent() || listeners.stream().anyMatch(node::knowsUsers);
        return new HealthConfig(host, port, partitionBeans, listener, token, node, known, allowedHosts);
    }

    /**
     * @param host address that the node serves on
     * @param port port that the node serves on; 0 for any free port
     * @param names further hosts that the file gives this node
     */
    static HealthConfig read(ConfigReader reader, String host, int port, Stream<String> names) {
        int fallback = port == 0 ? 0 : port + DISTANCE;
        reader.computed("health.port", fallback);
        reader.computed("health.host", host);
        int chosen = reader.integer("health.port", fallback);
        if (chosen > HIGHEST) {
            reader.problem("health.port is missing: its default, " + DISTANCE + " above the listener's port " + port
                    + ", is too high for a port");
        }
        String own = reader.has("health.host") ? reader.text("health.host") : host;
        // A name without its domain belongs to no site, and is usual among the targets of Prometheus.
        Stream<String> ofNode = Stream.concat(Stream.of(host, own), names)
                .flatMap(name -> Stream.of(name, name.replaceFirst("\\..*", "")));
        return new HealthConfig(
                own,
                chosen,
                reader.flag("health.partition.mbeans"),
                Optional.empty(),
                Optional.empty(),
                SecurityConfig.NONE,
                false,
                AllowedHosts.of(Stream.concat(ofNode, AllowedHosts.read(reader, ALLOWED_HOSTS).stream())));
    }
}
