package io.tidemark.config;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Keys for one listener, as in Kafka: the key for all listeners with {@code listener.name.NAME.} in front, the name in
 * lower case. Only the limits for connections, {@code ssl.engine} and {@link SecurityKeys} have an effect.
 */
final class ListenerKeys {
    private static final String PREFIX = "listener.name.";
    private static final List<String> OF_BROKERS =
            List.of("max.connections", "max.connection.creation.rate", "ssl.engine");

    private ListenerKeys() {}

    /** The key for all listeners; the same key if it is not for a single one. */
    static String general(String key) {
        int end = key.startsWith(PREFIX) ? key.indexOf('.', PREFIX.length()) : -1;
        return end < 0 ? key : key.substring(end + 1);
    }

    /** Returns the name of the key's listener as it is written; empty if the key is for all. */
    static Optional<String> listener(String key) {
        int end = key.length() - general(key).length() - 1;
        return end < 0 ? Optional.empty() : Optional.of(key.substring(PREFIX.length(), end));
    }

    /** True if the key is for a single listener, and only brokers read it. */
    static boolean isOfBrokers(String key) {
        return key.startsWith(PREFIX) && OF_BROKERS.contains(general(key));
    }

    /** The value of a limit for each listener that has one of its own. */
    static Map<String, Integer> limits(ConfigReader reader, String limit, List<Listener> listeners) {
        Map<String, Integer> limits = new HashMap<>();
        for (Listener listener : listeners) {
            String key = PREFIX + listener.name().toLowerCase(Locale.ROOT) + "." + limit;
            if (!reader.peek(key).isEmpty()) {
                limits.put(listener.name(), reader.integerAs(limit, key));
            }
        }
        return Map.copyOf(limits);
    }
}
