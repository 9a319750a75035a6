package io.tidemark.config;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds the known security keys that would have no effect on the ports of this node, such as a key store without a TLS
 * listener. {@link IgnoredSecurity} refuses the node's file for them (U4.13).
 */
record IdleSafeguards(ConfigReader reader, OwnPorts ports) {
    private static final Set<String> CLIENT_AUTH_VALUES = Set.of("", "none", "requested", "required");

    /** Returns the problem of a key, with its remedy; empty if it has its effect or asks for nothing. */
    Optional<String> problem(String key, String value) {
        String general = Safeguards.general(key);
        if (general.equals(Safeguards.CLIENT_AUTH) && !CLIENT_AUTH_VALUES.contains(value.toLowerCase(Locale.ROOT))) {
            return Optional.of("expected required, requested or none, without quotes or a comment");
        } else if (!Safeguards.asks(key, value)) {
            return Optional.empty();
        } else if (general.equals(Safeguards.TOKEN_SECRET)) {
            return Optional.of(
                    "there are no delegation tokens: remove the key, and let such clients log in with SCRAM");
        } else if (!ports.known()) {
            return Optional.empty();
        }
        return Optional.ofNullable(ListenerKeys.listener(key)
                .map(listener -> ofListener(listener, general, value))
                .orElseGet(() -> key.equals(general) ? ofNode(key, value) : null));
    }

    private String ofNode(String key, String value) {
        if (key.equals(Safeguards.CONTROLLER_MECHANISM)) {
            return ports.quorum().encrypted()
                    ? null
                    : "the controllers' port is plain, and would ask for no login; remove the key, or let that port know"
                            + " nodes by their certificates. " + Listeners.certificatesHint(reader);
        } else if (key.equals(SecurityConfig.SUPER_USERS) || key.equals(SecurityConfig.EVERYONE)) {
            // A controllers' port with TLS admits super users also without an authorizer (U4.12).
            boolean effective = !reader.peek(SecurityConfig.AUTHORIZER).isEmpty()
                    || ports.clients().isEmpty() && ports.quorum().encrypted();
            return effective ? null : SecurityConfig.NO_AUTHORIZER;
        } else if (!ports.offer(needs(key))) {
            return "no listener has " + lack(key) + ", so the key would be ignored; " + remedy(key, "a listener");
        }
        return key.equals(Safeguards.CLIENT_AUTH) && value.equalsIgnoreCase("required") ? ofClientAuth() : null;
    }

    /** As in Kafka, the general key does not apply to SASL_SSL (U1.5). */
    private String ofClientAuth() {
        List<String> missing = ports.clients().stream()
                .filter(listener -> listener.protocol() == SecurityProtocol.SASL_SSL)
                .map(listener -> SecurityConfig.prefix(listener.name()) + Safeguards.CLIENT_AUTH)
                .filter(own -> reader.peek(own).isEmpty())
                .toList();
        return missing.isEmpty() || ports.offer(SecurityProtocol.SSL::equals)
                ? null
                : "the key does not apply to SASL_SSL, so no client would need a certificate; set "
                        + String.join(" and ", missing) + " to required, or remove the key";
    }

    private String ofListener(String listener, String key, String value) {
        if (!key.startsWith("ssl.") && !key.startsWith("sasl.")) {
            // The controllers' port reads these two from its own keys (U4.12).
            boolean ofQuorum = ports.quorumNames().contains(listener.toUpperCase(Locale.ROOT))
                    && (key.equals(SecurityConfig.SUPER_USERS) || key.equals(SecurityConfig.EVERYONE));
            return value.equals(reader.peek(key)) || ofQuorum && ports.quorum().encrypted()
                    ? null
                    : "this key applies only to the whole node; set " + key + " instead";
        } else if (!listener.equals(listener.toLowerCase(Locale.ROOT))) {
            return "the key would be ignored; write the name of the listener in lower case";
        }
        String name = listener.toUpperCase(Locale.ROOT);
        SecurityProtocol protocol = ports.byName().get(listener);
        if (protocol == null) {
            // Nodes with different listeners may share their keys.
            boolean ofOthers = ports.mapped().containsKey(name)
                    || ports.clients().isEmpty() && ports.mapped().isEmpty();
            return ofOthers && ports.offer(needs(key))
                    ? null
                    : "this node has no listener " + listener
                            + ", so the key would be ignored; correct the name, add the"
                            + " listener to listeners, or remove the key";
        }
        // Certificates take the place of SASL on the controllers' port.
        boolean replaced = ports.quorumNames().contains(name) && protocol.encrypted();
        return replaced || needs(key).test(protocol)
                ? null
                : "the listener " + name + " has no " + lack(key).replace("a ", "") + ", so the key would be ignored; "
                        + (ports.quorumNames().contains(name) ? remedy("ssl.", name) : remedy(key, name));
    }

    private static Predicate<SecurityProtocol> needs(String key) {
        return protocol ->
                key.startsWith("ssl.") ? protocol.encrypted() : !key.startsWith("sasl.") || protocol.logsIn();
    }

    private static String lack(String key) {
        return key.startsWith("ssl.") ? "TLS" : "a login";
    }

    private static String remedy(String key, String listener) {
        return "map " + listener + " to " + (key.startsWith("ssl.") ? "SSL" : "SASL_SSL or SASL_PLAINTEXT") + " in "
                + Safeguards.PROTOCOLS + ", or remove the key";
    }
}
