package io.tidemark.tool.cli.topic;

import io.tidemark.tool.cli.common.ClientCommand;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Table;
import io.tidemark.tool.cli.common.Text;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewPartitions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs {@code tidemark topic grow}: raises a topic's number of partitions to the given total. */
@Command(
        name = "grow",
        description = "Adds partitions to a topic. That cannot be undone, and keys then go to other partitions.",
        footer = "%nExample: tidemark topic grow orders -p 12")
final class TopicGrow extends ClientCommand {
    @Parameters(index = "0", paramLabel = "TOPIC", description = "the topic's name")
    private String name;

    @Option(
            names = {"-p", "--partitions"},
            paramLabel = "N",
            required = true,
            description = "the new number of partitions")
    private int partitions;

    @Override
    protected void run(Cluster cluster) {
        int before = cluster.topic(name).partitions().size();
        if (partitions < before) {
            throw new Failure(
                    "the topic " + name + " has " + before + " partitions and cannot shrink; -p is the new total");
        }
        if (partitions > before) {
            cluster.await(cluster.admin
                    .createPartitions(Map.of(name, NewPartitions.increaseTo(partitions)))
                    .all());
        }
        print(
                Table.object("topic", name, "before", before, "partitions", partitions),
                List.of(name + " has " + Text.count(partitions, "partition") + ", and had " + before));
    }
}
