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
        return closest(key, all, 1).or(() -> closest(key, own, Math.min(5, key.length() / 4)));
    }

    private static Optional<String> closest(String key, Set<String> candidates, int limit) {
        String best = null;
        int bestDistance = limit + 1;
        for (String candidate : candidates) {
            int distance = distance(key, candidate);
            if (distance < bestDistance) {
                best = candidate;
                bestDistance = distance;
            }
        }
        return Optional.ofNullable(best);
    }

    /** Returns the edit distance: the least number of inserted, removed, replaced or swapped characters. */
    public static int distance(String left, String right) {
        int[][] rows = new int[left.length() + 1][right.length() + 1];
        for (int i = 0; i <= left.length(); i++) {
            for (int j = 0; j <= right.length(); j++) {
                if (i == 0 || j == 0) {
                    rows[i][j] = i + j;
                    continue;
                }
                boolean same = left.charAt(i - 1) == right.charAt(j - 1);
                int least = Math.min(rows[i - 1][j - 1] + (same ? 0 : 1), 1 + Math.min(rows[i - 1][j], rows[i][j - 1]));
                boolean swapped = i > 1
                        && j > 1
                        && left.charAt(i - 1) == right.charAt(j - 2)
                        && left.charAt(i - 2) == right.charAt(j - 1);
                rows[i][j] = swapped ? Math.min(least, rows[i - 2][j - 2] + 1) : least;
            }
        }
        return rows[left.length()][right.length()];
    }
}
