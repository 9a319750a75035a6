package io.tidemark.config;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The broker keys of Kafka 4.4.0, and the reasons why some of them have no effect here. The file {@code kafka-keys.txt}
 * has them in groups.
 */
public final class KafkaKeys {
    private static final String FILE = "kafka-keys.txt";

    private static final Set<String> NAMES = new TreeSet<>();
    private static final Map<String, Key> WITHOUT_EFFECT = new LinkedHashMap<>();

    private static final Map<String, Key> SECURITY = new LinkedHashMap<>();

    /** Heads the group of {@link SecurityKeys} in the file. */
    private static final String SECURITY_GROUP = "security";

    static {
        load();
    }

    private KafkaKeys() {}

    /** Names of all keys, with an effect here or without. */
    public static Set<String> names() {
        return Collections.unmodifiableSet(NAMES);
    }

    /** The keys that a node takes without an effect, in groups; the documentation of each is the reason. */
    public static Collection<Key> withoutEffect() {
        return Collections.unmodifiableCollection(WITHOUT_EFFECT.values());
    }

    /** That key if a node takes it without an effect; also with the name of a listener in front. */
    public static Optional<Key> withoutEffect(String name) {
        return Optional.ofNullable(WITHOUT_EFFECT.get(ListenerKeys.general(name)));
    }

    static Map<String, Key> security() {
        return Collections.unmodifiableMap(SECURITY);
    }

    private static void load() {
        try (InputStream in = Objects.requireNonNull(KafkaKeys.class.getResourceAsStream(FILE), FILE);
                BufferedReader lines = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8))) {
            String reason = "";
            for (String line : (Iterable<String>) lines.lines()::iterator) {
                if (line.startsWith("[")) {
                    reason = line.substring(1, line.length() - 1);
                } else if (!line.isBlank() && !line.startsWith("#")) {
                    add(List.of(line.split(" ", -1)), reason);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void add(List<String> words, String reason) {
        String name = words.get(0);
        NAMES.add(name);
        Key.Type type = words.contains("secret") ? Key.Type.PASSWORD : Key.Type.STRING;
        if (reason.equals(SECURITY_GROUP)) {
            Set<NodeRole> roles = Set.of(NodeRole.values());
            String sentence =
                    "As in Kafka, but only the node's own file can set it (docs/operating/own-certificates.md).";
            SECURITY.put(name, new Key(name, type, null, null, List.of(), roles, Key.Change.NEVER, null, sentence));
        } else if (!reason.isEmpty()) {
            Key.Change change = words.contains("dynamic") ? Key.Change.BROKER : Key.Change.NEVER;
            WITHOUT_EFFECT.put(
                    name, new Key(name, type, null, null, List.of(), Set.of(), change, null, "No effect: " + reason));
        }
    }
}
