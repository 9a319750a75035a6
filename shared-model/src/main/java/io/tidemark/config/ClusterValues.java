package io.tidemark.config;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * The values of a controller's file that count for the whole cluster, each in one spelling. The controller reports them, so that
 * the result does not depend on which controller is active.
 *
 * @param byKey lacks the keys that the file does not set
 */
public record ClusterValues(Map<String, String> byKey) {
    /** The values of {@code balance.mode}. */
    enum Mode {
        ON,
        ADVISE
    }

    /** The values of {@code unclean.recovery.strategy}. */
    enum Strategy {
        NONE,
        BALANCED,
        AGGRESSIVE
    }

    /** Requests cannot set these. */
    private static final Set<String> OF_FILES_ONLY = Set.of("default.replication.factor", "delete.topic.enable");

    static ClusterValues read(ConfigReader reader) {
        Map<String, String> given = new HashMap<>();
        for (Key key : Keys.all()) {
            if ((key.change() == Key.Change.CLUSTER || OF_FILES_ONLY.contains(key.name())) && reader.has(key.name())) {
                given.put(key.name(), value(reader, key));
            }
        }
        return new ClusterValues(Map.copyOf(given));
    }

    /**
     * Returns the values of a broker's file that only controllers act on. It leaves out invalid ones, which do not keep a broker
     * from starting.
     */
    static ClusterValues inBrokersFile(Map<String, String> file) {
        ConfigReader reader = new ConfigReader("a broker's file", file);
        Map<String, String> given = new HashMap<>(read(reader).byKey);
        given.keySet()
                .removeIf(key ->
                        reader.isInvalid(key) || KnownKeys.of(NodeRole.BROKER).contains(key));
        return new ClusterValues(Map.copyOf(given));
    }

    /** True if a file can give that key this value, in this spelling. */
    public static boolean isLegal(String key, String value) {
        ConfigReader reader = new ConfigReader("a controller's report", Map.of(key, value));
        return value.equals(read(reader).byKey.get(key)) && !reader.isInvalid(key);
    }

    private static String value(ConfigReader reader, Key key) {
        String name = key.name();
        return switch (key.type()) {
            case BOOLEAN -> Boolean.toString(reader.flag(name));
            case INT, LONG -> Long.toString(reader.number(name));
            case LIST -> reader.text(name);
            default ->
                (name.equals("balance.mode")
                                ? reader.choice(name, Mode.class).name()
                                : reader.choice(name, Strategy.class).name())
                        .toLowerCase(Locale.ROOT);
        };
    }
}
