package io.tidemark.config;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The configuration of TLS, logins and access. It contains secrets, which {@link #toString} leaves out.
 *
 * @param values the node's whole file with its references replaced, since plug-ins read keys of their own; empty if the
 *     file secures nothing
 * @param quorumListener name of the controllers' listener if its protocol is SSL (U4.2)
 */
public record SecurityConfig(Map<String, String> values, Optional<String> quorumListener) {
    public static final SecurityConfig NONE = new SecurityConfig(Map.of(), Optional.empty());

    private static final String AUTHORIZER = "authorizer.class.name";

    public SecurityConfig {
        values = Map.copyOf(values);
    }

    /** Returns the prefix of the keys for a single listener. */
    public static String prefix(String listener) {
        return "listener.name." + listener.toLowerCase(Locale.ROOT) + ".";
    }

    /** Returns all values as one listener sees them: a key with the listener's prefix replaces the general key. */
    public Map<String, String> ofListener(String listener) {
        String prefix = prefix(listener);
        Map<String, String> own = new HashMap<>(values);
        values.forEach((key, value) -> {
            if (key.startsWith(prefix)) {
                own.put(key.substring(prefix.length()), value);
            }
        });
        return own;
    }

    /** Returns the name of the authorizer's class; empty if every client may do everything. */
    public Optional<String> authorizer() {
        return Optional.ofNullable(values.get(AUTHORIZER)).filter(name -> !name.isEmpty());
    }

    @Override
    public String toString() {
        return "SecurityConfig[hidden]";
    }

    /** @param listeners those that this node opens for clients and other brokers */
    static SecurityConfig read(ConfigReader reader, List<Listener> listeners) {
        reader.number("ssl.reload.interval.ms");
        Optional<String> quorumListener = Listeners.securedControllers(reader);
        boolean secured = quorumListener.isPresent()
                || listeners.stream().anyMatch(listener -> listener.protocol() != SecurityProtocol.PLAINTEXT);
        if (secured && reader.peek("quorum.rpc").equals("netty")) {
            reader.problem("quorum.rpc=netty cannot check who calls, so it cannot run beside a secured listener; set"
                    + " quorum.rpc=grpc on all nodes");
        }
        if (reader.peek(AUTHORIZER).isEmpty()) {
            refuseWithoutAuthorizer(reader);
        } else if (quorumListener.isEmpty()) {
            reader.problem(AUTHORIZER + ": everyone who reaches the controllers' plain port could change the access"
                    + " lists; map controller.listener.names to SSL in listener.security.protocol.map on all nodes, or"
                    + " run 'cluster.sh secure' (docs/operating/security.md)");
        }
        boolean given = reader.all().keySet().stream()
                .anyMatch(key -> SecurityKeys.find(key).isPresent());
        return secured || given ? new SecurityConfig(reader.all(), quorumListener) : NONE;
    }

    /** These keys promise a protection that only an authorizer gives. */
    private static void refuseWithoutAuthorizer(ConfigReader reader) {
        for (String key : List.of("super.users", "allow.everyone.if.no.acl.found")) {
            if (!reader.peek(key).isEmpty()) {
                reader.problem(key + ": without " + AUTHORIZER
                        + " every client may do everything; set an authorizer or remove the key");
            }
        }
    }
}
