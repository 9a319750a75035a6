package io.tidemark.config;

import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Lists the keys of TLS, logins and access. A node passes their values unread to Kafka's classes, which have their
 * defaults and limits. Only the node's own file can set them (U4.8).
 */
public final class SecurityKeys {
    /** A key for one mechanism has the mechanism's name in front, as in {@code scram-sha-512.sasl.jaas.config}. */
    private static final Pattern MECHANISM = Pattern.compile("^[\\w-]+\\.(?=sasl\\.|connections\\.max\\.reauth\\.ms$)");

    private SecurityKeys() {}

    public static Set<String> names() {
        return KafkaKeys.security().keySet();
    }

    /** Returns the key, also if the name has a listener or a mechanism in front; empty for all other names. */
    public static Optional<Key> find(String name) {
        String general = MECHANISM.matcher(ListenerKeys.general(name)).replaceFirst("");
        return Optional.ofNullable(KafkaKeys.security().get(general));
    }

    /** True if a node reads this key, and its value is a secret. */
    public static boolean isSecret(String name) {
        return find(name).or(() -> Keys.find(name)).filter(Key::sensitive).isPresent();
    }
}
