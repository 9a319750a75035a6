package io.tidemark.tool.cli.topic;

import io.tidemark.tool.cli.common.Causes;
import io.tidemark.tool.cli.common.ClientCommand;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Table;
import java.util.List;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartitionInfo;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs {@code tidemark topic list}: prints the topics, and counts their offline and under-replicated partitions. */
@Command(name = "list", description = "Lists the topics.")
final class TopicList extends ClientCommand {
    @Option(names = "--internal", description = "includes the topics of groups and transactions")
    private boolean internal;

    @Option(names = "--names", description = "prints only the names")
    private boolean onlyNames;

    @Override
    protected void run(Cluster cluster) {
        List<String> names = List.copyOf(cluster.topicNames(internal));
        if (onlyNames) {
            print(names, names);
            return;
        }
        Table table = new Table("topic", "partitions", "replicas", "underReplicated", "offline");
        for (TopicDescription topic : cluster.topics(names)) {
            List<TopicPartitionInfo> all = topic.partitions();
            table.row(
                    topic.name(),
                    all.size(),
                    all.get(0).replicas().size(),
                    all.stream()
                            .filter(one -> one.isr().size() < one.replicas().size())
                            .count(),
                    all.stream().filter(one -> !Causes.hasLeader(one)).count());
        }
        print(table);
    }
}
