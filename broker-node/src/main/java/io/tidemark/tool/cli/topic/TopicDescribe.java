package io.tidemark.tool.cli.topic;

import io.tidemark.model.codec.Json;
import io.tidemark.tool.cli.common.Causes;
import io.tidemark.tool.cli.common.ClientCommand;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Logs;
import io.tidemark.tool.cli.common.Table;
import io.tidemark.tool.cli.common.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Runs {@code tidemark topic describe}: prints the settings of a topic, and each partition's leader, replicas, offsets
 * and problems.
 */
@Command(
        name = "describe",
        description = "Shows the settings and partitions of a topic, and what keeps clients from using them.")
final class TopicDescribe extends ClientCommand {
    @Parameters(index = "0", paramLabel = "TOPIC", description = "the topic's name")
    private String name;

    private record Described(String topic, String id, Map<String, String> config, List<Map<String, Object>> partitions)
            implements Json.Output {}

    @Override
    protected void run(Cluster cluster) {
        TopicDescription topic = cluster.topic(name);
        Optional<Config> config = cluster.ifAllowed(cluster.config(ConfigResource.Type.TOPIC, name));
        Logs logs = Logs.of(cluster, List.of(topic));
        List<Integer> live = cluster.liveBrokers();
        Table table = new Table("partition", "leader", "replicas", "isr", "elr", "start", "end", "causes");
        for (TopicPartitionInfo state : topic.partitions()) {
            TopicPartition partition = new TopicPartition(name, state.partition());
            List<String> causes = Causes.ofReplicas(state, live, Causes.minIsr(config));
            logs.openTransaction(partition).ifPresent(causes::add);
            table.row(
                    state.partition(),
                    Causes.hasLeader(state) ? state.leader().id() : null,
                    Causes.ids(state.replicas()),
                    Causes.ids(state.isr()),
                    Causes.ids(state.elr()),
                    logs.starts().get(partition),
                    logs.ends().get(partition),
                    causes);
        }
        Map<String, String> own = new TreeMap<>();
        config.ifPresent(all -> all.entries().stream()
                .filter(TopicConfig::isOwn)
                .forEach(entry -> own.put(entry.name(), entry.value())));
        List<String> lines = new ArrayList<>();
        lines.add(name + ": " + Text.count(topic.partitions().size(), "partition") + ", id " + topic.topicId());
        own.forEach((key, value) -> lines.add("  " + key + "=" + value));
        lines.add("");
        lines.addAll(table.lines());
        print(new Described(name, topic.topicId().toString(), config.isPresent() ? own : null, table.rows()), lines);
    }
}
