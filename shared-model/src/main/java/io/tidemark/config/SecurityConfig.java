package io.tidemark.config;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The configuration of TLS, logins and access. It contains secrets, which {@link #toString} leaves out.
 *
 * @param values the node's whole file with its references replaced, since plug-ins read keys of their own; empty if the
 *     file secures nothing
 * @param quorumListener name of the controllers' listener if its protocol is SSL (U4.2)
 */
public record SecurityConfig(Map<String, String> values, Optional<String> quorumListener) {
    public static final SecurityConfig NONE = new SecurityConfig(Map.of(), Optional.empty());

    public static final String STRICT = "security.strict";
    public static final String ANONYMOUS = "User:ANONYMOUS";

    static final String AUTHORIZER = "authorizer.class.name";
    static final String SUPER_USERS = "super.users";
    static final String EVERYONE = "allow.everyone.if.no.acl.found";
    static final String NO_AUTHORIZER =
            "without " + AUTHORIZER + " every client may do everything; set an authorizer or remove the key";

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

    /** True if a client of this listener must log in, or present a certificate. */
    boolean knowsUsers(Listener listener) {
        return listener.protocol().logsIn()
                || listener.protocol().encrypted()
                        && "required"
                                .equalsIgnoreCase(ofListener(listener.name()).get("ssl.client.auth"));
    }

    /** U4.12. The values of a node always have the key; those of a tool are strict without it. */
    public static boolean isStrict(Map<String, String> values) {
        return !"false".equalsIgnoreCase(values.get(STRICT));
    }

    public Set<String> superUsers() {
        return Stream.of(values.getOrDefault(SUPER_USERS, "").split(";"))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .collect(Collectors.toSet());
    }

    /** True if a resource without an ACL is open to everyone. */
    public boolean allowsEveryone() {
        return Boolean.parseBoolean(values.get(EVERYONE));
    }

    /** Returns the protections that the file suggests and the node lacks. A strict node does not start with any. */
    public List<String> gaps() {
        if (authorizer().isEmpty()) {
            return Stream.of(SUPER_USERS, EVERYONE)
                    .filter(key -> !values.getOrDefault(key, "").isEmpty())
                    .map(key -> key + ": " + NO_AUTHORIZER)
                    .toList();
        }
        return quorumListener.isPresent()
                ? List.of()
                : List.of(AUTHORIZER + ": everyone who reaches the controllers' plain port can change the access"
                        + " lists; map controller.listener.names to SSL in listener.security.protocol.map on all nodes"
                        + " (docs/operating/own-certificates.md#controllers)");
    }

    @Override
    public String toString() {
        return "SecurityConfig[hidden]";
    }

    /** @param listeners those that this node opens for clients and other brokers; none for a controller */
    static SecurityConfig read(ConfigReader reader, List<Listener> listeners) {
        reader.number("ssl.reload.interval.ms");
        Optional<String> quorumListener = Listeners.securedControllers(reader);
        boolean secured = quorumListener.isPresent()
                || listeners.stream().anyMatch(listener -> listener.protocol() != SecurityProtocol.PLAINTEXT);
        if (secured && reader.peek("quorum.rpc").equals("netty")) {
            reader.problem("quorum.rpc=netty cannot check who calls, so it cannot run beside a secured listener; set"
                    + " quorum.rpc=grpc on all nodes");
        }
        boolean strict = reader.flag(STRICT);
        Map<String, String> values = new HashMap<>(reader.all());
        values.put(STRICT, String.valueOf(strict));
        SecurityConfig config = new SecurityConfig(values, quorumListener);
        // The refusal of SASL has the same remedy as these.
        if (!Listeners.controllersLogIn(reader)) {
            if (strict) {
                config.gaps().forEach(reader::problem);
            } else if (listeners.isEmpty() && config.locksOutPlainCallers()) {
                reader.problem(AUTHORIZER + ": nodes are " + ANONYMOUS
                        + " on the controllers' plain port, and that user has" + " no rights; add it to " + SUPER_USERS
                        + ", or give the port TLS. " + Listeners.certificatesHint(reader));
            }
        }
        boolean given =
                values.keySet().stream().anyMatch(key -> SecurityKeys.find(key).isPresent());
        return secured || given ? config : NONE;
    }

    /** True if a controller of Kafka with this file would refuse all other nodes (U4.4). */
    private boolean locksOutPlainCallers() {
        return authorizer().isPresent()
                && quorumListener.isEmpty()
                && !allowsEveryone()
                && !superUsers().contains(ANONYMOUS);
    }
}
