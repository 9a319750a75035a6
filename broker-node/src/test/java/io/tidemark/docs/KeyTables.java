package io.tidemark.docs;

import static io.tidemark.docs.Table.code;

import io.tidemark.config.KafkaKeys;
import io.tidemark.config.Key;
import io.tidemark.config.Keys;
import io.tidemark.config.NodeRole;
import io.tidemark.config.TopicKeys;
import io.tidemark.model.metadata.Protection;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.kafka.storage.internals.log.LogConfig;

/** Generates the tables of configuration keys. */
final class KeyTables {
    private static final String NO_EFFECT = "No effect";
    /** These values stand for "no limit". */
    private static final Set<String> LARGEST =
            Set.of(String.valueOf(Integer.MAX_VALUE), String.valueOf(Long.MAX_VALUE), String.valueOf(Double.MAX_VALUE));

    private KeyTables() {}

    static String ofAllNodes() {
        return nodeKeys(key -> key.roles().size() > 1);
    }

    static String ofControllers() {
        return nodeKeys(key -> key.roles().equals(Set.of(NodeRole.CONTROLLER)));
    }

    /** Includes the keys that only requests set. The defaults of topics are in {@link #ofTopics}. */
    static String ofBrokers() {
        return nodeKeys(key -> !key.roles().contains(NodeRole.CONTROLLER)
                && key.topicKey() == null
                && !key.name().startsWith("remote."));
    }

    static String ofTier() {
        return nodeKeys(key -> key.name().startsWith("remote."));
    }

    static String ofTopics() {
        Table table = new Table("key", "node's key", "default", "meaning");
        for (String name : topicKeys()) {
            String meaning = TopicKeys.documentation(name);
            if (!meaning.startsWith(NO_EFFECT)) {
                List<Key> defaults = defaultsOf(name);
                String standard = defaults.stream()
                        .filter(key -> key.standard() != null)
                        .findFirst()
                        .map(key -> standard(key) + (key.name().endsWith(".hours") ? " hours" : ""))
                        .orElse("");
                String choices = defaults.isEmpty() ? "" : choices(defaults.get(0));
                table.row(code(name), code(names(defaults)), standard, meaning + choices);
            }
        }
        return table.toString();
    }

    static String ofTopicsWithoutEffect() {
        Table table = new Table("key", "node's key", "reason");
        for (String name : topicKeys()) {
            String meaning = TopicKeys.documentation(name);
            if (meaning.startsWith(NO_EFFECT)) {
                table.row(code(name), code(names(defaultsOf(name))), reason(meaning));
            }
        }
        return table.toString();
    }

    static String ofNodesWithoutEffect() {
        Map<String, List<String>> byReason = new LinkedHashMap<>();
        for (Key key : KafkaKeys.withoutEffect()) {
            byReason.computeIfAbsent(reason(key.documentation()), reason -> new ArrayList<>())
                    .add(key.name());
        }
        Table table = new Table("reason", "keys");
        byReason.forEach((reason, names) -> table.row(reason, code(names)));
        return table.toString();
    }

    private static String nodeKeys(Predicate<Key> which) {
        Table table = new Table("key", "default", "meaning");
        for (Key key : Keys.all().stream().filter(which).toList()) {
            table.row(code(key.name()), standard(key), key.documentation() + choices(key) + change(key));
        }
        return table.toString();
    }

    private static Set<String> topicKeys() {
        Set<String> names = new TreeSet<>(LogConfig.configKeys().keySet());
        names.add(Protection.KEY);
        Keys.all().stream().filter(key -> key.topicKey() != null).forEach(key -> names.add(key.topicKey()));
        return names;
    }

    private static List<Key> defaultsOf(String topicKey) {
        return Keys.all().stream()
                .filter(key -> topicKey.equals(key.topicKey()))
                .toList();
    }

    private static List<String> names(List<Key> keys) {
        return keys.stream().map(Key::name).toList();
    }

    private static String standard(Key key) {
        if (key.standard() == null) {
            return "";
        }
        return LARGEST.contains(key.standard()) ? "no limit" : key.standard();
    }

    private static String choices(Key key) {
        return key.choices().isEmpty() ? "" : " One of " + code(key.choices()) + ".";
    }

    private static String change(Key key) {
        return switch (key.change()) {
            case NEVER -> "";
            case CLUSTER -> " *Live*, for the whole cluster.";
            case BROKER -> key.roles().isEmpty() ? " *Live* only: no file sets it." : " *Live*.";
        };
    }

    private static String reason(String documentation) {
        return documentation.substring(documentation.indexOf(": ") + 2);
    }
}
