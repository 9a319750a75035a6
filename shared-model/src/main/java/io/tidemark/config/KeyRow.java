package io.tidemark.config;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Builds a {@link Key} for its row in {@link Keys}. */
final class KeyRow {
    private final String name;
    private final Key.Type type;
    private final String standard;
    private final Key.Range range;
    private final List<String> choices;
    private Key.Change change = Key.Change.NEVER;
    private String topicKey;
    private String documentation = "";

    private KeyRow(String name, Key.Type type, String standard, Key.Range range, List<String> choices) {
        this.name = name;
        this.type = type;
        this.standard = standard;
        this.range = range;
        this.choices = choices;
    }

    /** A key of any type, without a default. */
    static KeyRow of(String name, Key.Type type) {
        return new KeyRow(name, type, null, null, List.of());
    }

    static KeyRow flag(String name, boolean standard) {
        return new KeyRow(name, Key.Type.BOOLEAN, String.valueOf(standard), null, List.of());
    }

    /** A key without a default in the table. */
    static KeyRow integer(String name, int min, int max) {
        return new KeyRow(name, Key.Type.INT, null, new Key.Range(min, max), List.of());
    }

    static KeyRow integer(String name, int standard, int min, int max) {
        return new KeyRow(name, Key.Type.INT, String.valueOf(standard), new Key.Range(min, max), List.of());
    }

    /** An integer that Kafka describes as a short. */
    static KeyRow small(String name, int standard, int min) {
        return new KeyRow(
                name, Key.Type.SHORT, String.valueOf(standard), new Key.Range(min, Short.MAX_VALUE), List.of());
    }

    /** A key without a default in the table. */
    static KeyRow number(String name, long min, long max) {
        return new KeyRow(name, Key.Type.LONG, null, new Key.Range(min, max), List.of());
    }

    static KeyRow number(String name, long standard, long min, long max) {
        return new KeyRow(name, Key.Type.LONG, String.valueOf(standard), new Key.Range(min, max), List.of());
    }

    static KeyRow decimal(String name, double standard) {
        return new KeyRow(name, Key.Type.DOUBLE, String.valueOf(standard), null, List.of());
    }

    /** @param standard null if there is no default */
    static KeyRow text(String name, String standard) {
        return new KeyRow(name, Key.Type.STRING, standard, null, List.of());
    }

    /** @param standard null if there is no default */
    static KeyRow list(String name, String standard) {
        return new KeyRow(name, Key.Type.LIST, standard, null, List.of());
    }

    /** A key with a limited choice of texts, the first of which is the default. */
    static KeyRow oneOf(String name, String... choices) {
        return new KeyRow(name, Key.Type.STRING, choices[0], null, List.of(choices));
    }

    /** A key whose values are the constants of an enum, written in lower case. */
    static <T extends Enum<T>> KeyRow choice(String name, T standard) {
        List<String> choices = Arrays.stream(standard.getDeclaringClass().getEnumConstants())
                .map(KeyRow::lower)
                .toList();
        return new KeyRow(name, Key.Type.STRING, lower(standard), null, choices);
    }

    private static String lower(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    /** Allows requests to change the value, for one broker or for all. */
    KeyRow dynamic() {
        change = Key.Change.BROKER;
        return this;
    }

    /** Allows requests to change the value, but only for all brokers together. */
    KeyRow dynamicForAll() {
        change = Key.Change.CLUSTER;
        return this;
    }

    /** Makes the value the default of the topic key {@code key}. */
    KeyRow topics(String key) {
        topicKey = key;
        return this;
    }

    KeyRow says(String sentence) {
        documentation = sentence;
        return this;
    }

    Key readBy(Set<NodeRole> roles) {
        return new Key(name, type, standard, range, choices, roles, change, topicKey, documentation);
    }
}
