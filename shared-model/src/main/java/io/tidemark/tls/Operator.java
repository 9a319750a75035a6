package io.tidemark.tls;

import io.tidemark.config.ConfigException;
import io.tidemark.config.HealthConfig;
import io.tidemark.config.HostPort;
import io.tidemark.config.NodeConfig;
import io.tidemark.config.SecurityConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLSocketFactory;

/**
 * The identity with which a tool calls the controllers and the health ports. The environment variable
 * {@value #VARIABLE}, or the system property {@value #PROPERTY}, names a properties file with Kafka's {@code ssl.*}
 * keys and optionally {@code health.token.file} and {@code health.ssl}. Without it a tool speaks plain. Failures are
 * IOExceptions with one line for the operator.
 */
public final class Operator {
    public static final String VARIABLE = "TIDEMARK_OPERATOR";
    public static final String PROPERTY = "tidemark.operator";

    /** Marks keys whose certificate is for the health ports only. */
    private static final String PLAIN_CONTROLLERS = "plain.controllers";

    private static final Operator NOBODY = new Operator("", Map.of());
    private static final Map<String, Operator> READ = new ConcurrentHashMap<>();

    private final String file;
    private final Map<String, String> keys;
    /** Null if the file has no key of TLS. */
    private final Certificates certificates;

    private Operator(String file, Map<String, String> keys) {
        this.file = file;
        this.keys = keys;
        boolean tls = keys.keySet().stream().anyMatch(key -> key.startsWith("ssl."));
        this.certificates = tls ? Certificates.open("the operator", keys) : null;
    }

    /** Returns the operator of this process. Reads its files only once. */
    public static Operator current() throws IOException {
        String file = System.getProperty(PROPERTY, System.getenv(VARIABLE));
        if (file == null || file.isEmpty()) {
            return NOBODY;
        }
        try {
            return READ.computeIfAbsent(file, name -> new Operator(name, SecretProperties.check(Path.of(name))));
        } catch (ConfigException e) {
            throw unusable(file, e);
        }
    }

    /** Makes this process call as the node of that file does, unless the user has named an operator. */
    public static void actAs(Path file, NodeConfig node) {
        if (!System.getenv().getOrDefault(VARIABLE, "").isEmpty()) {
            return;
        }
        READ.put(file.toString(), new Operator(file.toString(), keysOf(node)));
        System.setProperty(PROPERTY, file.toString());
    }

    /** Returns the identity with which a node calls the health ports of others. */
    public static Operator of(NodeConfig node) {
        return new Operator("", keysOf(node));
    }

    private static Map<String, String> keysOf(NodeConfig node) {
        SecurityConfig security = node.security();
        Map<String, String> keys = new HashMap<>(security.quorumListener()
                .or(node.health()::tlsListener)
                .map(security::ofListener)
                .orElse(Map.of()));
        keys.put(HealthConfig.SSL, String.valueOf(node.health().tlsListener().isPresent()));
        keys.put(PLAIN_CONTROLLERS, String.valueOf(security.quorumListener().isEmpty()));
        node.health().tokenFile().ifPresent(token -> keys.put(HealthConfig.TOKEN_FILE, token.toString()));
        return keys;
    }

    /** Has no cause, because tools print the message of the root cause. */
    private static IOException unusable(String file, ConfigException problem) {
        return new IOException(VARIABLE + "=" + file + ": " + String.join("; ", problem.problems()));
    }

    /** Returns the identity for the controllers' port; empty for a plain port. */
    public Optional<NodeIdentity> identity() throws IOException {
        try {
            return Optional.ofNullable(certificates)
                    .filter(own -> !Boolean.parseBoolean(keys.get(PLAIN_CONTROLLERS)))
                    .map(own -> new NodeIdentity(own, keys));
        } catch (ConfigException e) {
            throw unusable(file, e);
        }
    }

    /** Returns the sockets for health ports; empty for plain HTTP. */
    public Optional<SSLSocketFactory> healthSockets() {
        return certificates == null || "false".equalsIgnoreCase(keys.get(HealthConfig.SSL))
                ? Optional.empty()
                : Optional.of(certificates.context().getSocketFactory());
    }

    /** Returns the bearer token for health ports. */
    public Optional<String> healthToken() throws IOException {
        String tokenFile = keys.getOrDefault(HealthConfig.TOKEN_FILE, "");
        return tokenFile.isEmpty() ? Optional.empty() : Optional.of(HealthToken.read(Path.of(tokenFile)));
    }

    /**
     * Finds out whether TLS is the reason why a connection to a node has failed, and returns the cure if so. Connects
     * again, and blocks for up to a second.
     *
     * @param usedTls true if the failed connection began with a handshake
     * @param failure the reason that the connection gave
     */
    public static Optional<String> explain(HostPort address, boolean usedTls, String failure) {
        PortLanguage language = PortLanguage.of(address.host(), address.port());
        if (language == PortLanguage.TLS) {
            return Optional.of(
                    usedTls
                            ? "TLS with " + address + " failed (" + failure + "); the file in " + VARIABLE
                                    + " needs a valid certificate operator-NAME of the nodes' issuer and that issuer"
                                    + " as its trust store, and the node's certificate must name " + address.host()
                            : address + " speaks TLS; set " + VARIABLE + " to a properties file with the ssl.* keys of"
                                    + " an operator's certificate (docs/operating/own-certificates.md)");
        }
        return language == PortLanguage.PLAIN && usedTls ? Optional.of(plain(address)) : Optional.empty();
    }

    /** Returns the cure if a handshake got no answer because the port is plain. Blocks for up to a second. */
    public static Optional<String> explainPlain(HostPort address) {
        return PortLanguage.of(address.host(), address.port()) == PortLanguage.PLAIN
                ? Optional.of(plain(address))
                : Optional.empty();
    }

    private static String plain(HostPort address) {
        return address + " does not speak TLS; unset " + VARIABLE + " for a plain cluster, or add " + HealthConfig.SSL
                + "=false to its file if only the health ports are plain";
    }
}
