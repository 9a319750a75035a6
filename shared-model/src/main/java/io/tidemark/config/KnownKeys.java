package io.tidemark.config;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Lists the known keys: those of Tidemark by role, and those of Kafka that are accepted without effect. */
public final class KnownKeys {
    private static final Map<NodeRole, Set<String>> BY_ROLE = Map.of(
            NodeRole.BROKER, readBy(NodeRole.BROKER),
            NodeRole.CONTROLLER, readBy(NodeRole.CONTROLLER));

    private KnownKeys() {}

    private static Set<String> readBy(NodeRole role) {
        Set<String> keys = new TreeSet<>();
        if (role == NodeRole.BROKER) {
            keys.addAll(GroupKeys.names());
        }
        Keys.all().stream().filter(key -> key.roles().contains(role)).forEach(key -> keys.add(key.name()));
        return Set.copyOf(keys);
    }

    static Set<String> of(NodeRole role) {
        return Objects.requireNonNull(BY_ROLE.get(role));
    }

    /** True if a node with one of these roles reads the key from its file. */
    static boolean readBy(Set<NodeRole> roles, String key) {
        return roles.stream().anyMatch(role -> of(role).contains(key))
                || roles.contains(NodeRole.BROKER) && ListenerKeys.isOfBrokers(key)
                || SecurityKeys.find(key).isPresent();
    }

    /** True if the file of a node may contain the key, with or without an effect. */
    public static boolean contains(String key) {
        return readBy(BY_ROLE.keySet(), key)
                || key.startsWith("config.providers.")
                || KafkaKeys.names().contains(ListenerKeys.general(key));
    }

    /**
     * Returns the known key that was probably meant. A key that only Tidemark has may differ by several characters, since
     * no other program has a similar one. A key of Kafka may differ by a single slip only, because keys of older versions
     * and of plug-ins are similar to it.
     */
    static Optional<String> closest(String key) {
        Set<String> all = new TreeSet<>(of(NodeRole.BROKER));
        all.addAll(of(NodeRole.CONTROLLER));
        Set<String> own = new TreeSet<>(all);
        own.removeAll(KafkaKeys.names());
        all.addAll(KafkaKeys.names());
        return Typos.closest(key, all, 1).or(() -> Typos.closest(key, own, Math.min(5, key.length() / 4)));
    }
}
