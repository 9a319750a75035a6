package io.tidemark.tool.cli.backup;

import io.tidemark.config.Keys;
import io.tidemark.model.codec.Json;
import io.tidemark.model.metadata.BrokerDefaults;
import io.tidemark.model.metadata.ClusterDefaults;
import io.tidemark.tool.cli.common.Text;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.ConfigResource.Type;

/**
 * Collects the settings that a restore adds to topics, groups and the cluster, and describes them to the user (W10).
 */
final class AddedSettings {
    private record Setting(Type type, String key, String value) {
        boolean canDelete() {
            String topicKey = type == Type.BROKER ? BrokerDefaults.topicKey(key) : type == Type.TOPIC ? key : null;
            return topicKey != null && ClusterDefaults.canDelete(topicKey, value);
        }

        /** As in the brokers' answers, the value of an unknown key counts as a secret. */
        String shownValue() {
            return type != Type.BROKER
                            || Keys.all().stream().anyMatch(one -> one.name().equals(key) && !one.sensitive())
                    ? value
                    : "[hidden]";
        }

        String text() {
            return key + "=" + Text.printable(shownValue());
        }
    }

    record Added(String type, List<String> names, String key, String value, boolean canDelete) implements Json.Output {}

    /** The names of the resources that get each setting. */
    private final Map<Setting, Set<String>> names = new TreeMap<>(
            Comparator.comparing(Setting::type).thenComparing(Setting::key).thenComparing(Setting::value));

    void add(ConfigResource resource, String key, String value) {
        names.computeIfAbsent(new Setting(resource.type(), key, value), first -> new TreeSet<>())
                .add(resource.name());
    }

    /** Returns a line for the settings that go to the same resources. Those that can delete records get their own. */
    List<String> lines(boolean dryRun) {
        Map<String, List<String>> byEnding = new LinkedHashMap<>();
        names.forEach((setting, resources) -> byEnding.computeIfAbsent(
                        receivers(setting.type, resources) + (setting.canDelete() ? "; this can delete records" : ""),
                        first -> new ArrayList<>())
                .add(setting.text()));
        List<String> lines = new ArrayList<>();
        byEnding.forEach((ending, settings) ->
                lines.add((dryRun ? "would add " : "added ") + String.join(", ", settings) + " to " + ending));
        return lines;
    }

    /** Returns a warning for each setting of topics that can delete records, for a backup of release 0.4 (W13). */
    List<String> doubts() {
        return names.entrySet().stream()
                .filter(one -> one.getKey().type == Type.TOPIC && one.getKey().canDelete())
                .map(one -> "the restore adds " + one.getKey().text() + " to " + receivers(Type.TOPIC, one.getValue())
                        + ", which can delete records. Release 0.4 took this default from a single broker;"
                        + " check it, and choose another value with --config")
                .toList();
    }

    List<Added> json() {
        return names.entrySet().stream()
                .map(one -> new Added(
                        one.getKey().type.name().toLowerCase(Locale.ROOT),
                        List.copyOf(one.getValue()),
                        one.getKey().key,
                        one.getKey().shownValue(),
                        one.getKey().canDelete()))
                .toList();
    }

    private static String receivers(Type type, Set<String> resources) {
        String noun = Map.of(Type.TOPIC, "topic", Type.GROUP, "group", Type.CLIENT_METRICS, "subscription")
                .get(type);
        return noun == null ? "the cluster" : BackupRestore.some(noun, resources);
    }
}
