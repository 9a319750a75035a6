package io.tidemark.tool.cli.topic;

import io.tidemark.config.TopicKeys;
import io.tidemark.node.Amounts;
import io.tidemark.tool.cli.common.ClientCommand;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Table;
import io.tidemark.tool.cli.common.Text;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs {@code tidemark topic config}: prints a topic's settings with their sources, or sets and unsets some. */
@Command(
        name = "config",
        description = "Shows the settings of a topic, or changes them.",
        footer = "%nExample: tidemark topic config orders retention.ms=86400000 --unset segment.ms")
final class TopicConfig extends ClientCommand {
    @Parameters(index = "0", paramLabel = "TOPIC", description = "the topic's name")
    private String name;

    @Parameters(index = "1..*", paramLabel = "KEY=VALUE", description = "sets this")
    private List<String> settings = new ArrayList<>();

    @Option(names = "--unset", paramLabel = "KEY", description = "returns this setting to the cluster's default")
    private List<String> unset = new ArrayList<>();

    static boolean isOwn(ConfigEntry entry) {
        return entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG;
    }

    @Override
    protected void run(Cluster cluster) {
        cluster.topic(name);
        Config before = cluster.await(cluster.config(ConfigResource.Type.TOPIC, name));
        Map<String, String> changes = new TreeMap<>();
        unset.forEach(key -> changes.put(key, null));
        settings.stream()
                .map(Text::pair)
                .forEach(pair -> changes.put(pair.getKey(), stored(pair.getKey(), pair.getValue())));
        print(changes.isEmpty() ? shown(before) : changed(cluster, before, changes));
    }

    private static Table shown(Config config) {
        Table table = new Table("key", "value", "source");
        config.entries().stream()
                .sorted(Comparator.comparing((ConfigEntry entry) -> !isOwn(entry))
                        .thenComparing(ConfigEntry::name))
                .forEach(entry -> table.row(
                        entry.name(),
                        entry.value(),
                        isOwn(entry) ? "topic" : entry.isDefault() ? "default" : "cluster"));
        return table;
    }

    private Table changed(Cluster cluster, Config before, Map<String, String> changes) {
        Table table = new Table("key", "before", "after");
        List<AlterConfigOp> edits = new ArrayList<>();
        changes.forEach((key, value) -> {
            ConfigEntry old = before.get(key);
            // A broker describes some keys only once they are set.
            if (old == null && TopicKeys.documentation(key) == null) {
                throw new Failure("topics have no setting " + key + "; 'tidemark topic config " + name + "' shows all");
            }
            edits.add(new AlterConfigOp(new ConfigEntry(key, value), value == null ? OpType.DELETE : OpType.SET));
            table.row(key, old == null ? null : old.value(), value);
        });
        cluster.await(cluster.admin
                .incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, name), edits))
                .all());
        return table;
    }

    /** Reads a time or a size with its unit, such as retention.ms=7d. */
    static String stored(String key, String typed) {
        try {
            return Amounts.ofSetting(key, typed);
        } catch (IllegalArgumentException e) {
            throw new Failure(e.getMessage());
        }
    }
}
