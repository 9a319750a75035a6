package io.tidemark.tool.cli.topic;

import io.tidemark.node.Position;
import io.tidemark.tool.cli.common.ClientCommand;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Confirmation;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Offsets;
import io.tidemark.tool.cli.common.PartitionChoice;
import io.tidemark.tool.cli.common.Table;
import io.tidemark.tool.cli.common.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs {@code tidemark topic trim}: after consent, raises a topic's log start offsets with DeleteRecords. */
@Command(
        name = "trim",
        description = "Deletes the records before a position.",
        footer = "%nExample: tidemark topic trim orders --before -7d")
final class TopicTrim extends ClientCommand {
    @Parameters(index = "0", paramLabel = "TOPIC", description = "the topic's name")
    private String name;

    @Option(names = "--before", paramLabel = "POSITION", required = true, description = Position.FORMS)
    private Position before;

    @Mixin
    private PartitionChoice choice;

    @Mixin
    private Confirmation confirmation;

    @Override
    protected void checkUsage() {
        if (before.isInTheFuture()) {
            throw Failure.ofUsage("--before is in the future; 'end' deletes all records");
        }
    }

    @Override
    protected void run(Cluster cluster) throws IOException {
        List<TopicPartition> partitions = choice.in(cluster, name);
        Map<TopicPartition, Long> starts =
                Offsets.at(Position.START, cluster, partitions, IsolationLevel.READ_UNCOMMITTED);
        Map<TopicPartition, RecordsToDelete> cuts = new HashMap<>();
        Table table = new Table("partition", "oldStart", "newStart");
        Offsets.at(before, cluster, partitions, IsolationLevel.READ_COMMITTED).forEach((partition, offset) -> {
            if (offset > starts.get(partition)) {
                cuts.put(partition, RecordsToDelete.beforeOffset(offset));
                table.row(partition.partition(), starts.get(partition), offset);
            }
        });
        if (!cuts.isEmpty()) {
            long records = cuts.entrySet().stream()
                    .mapToLong(cut -> cut.getValue().beforeOffset() - starts.get(cut.getKey()))
                    .sum();
            List<String> loss = new ArrayList<>(table.lines());
            loss.add("this deletes up to " + Text.count(records, "record") + " of " + name + " for good");
            confirmation.require(terminal, loss);
            try {
                cluster.await(cluster.admin.deleteRecords(cuts).all());
            } catch (PolicyViolationException e) {
                throw new Failure("cannot trim " + name
                        + ": its cleanup.policy lacks 'delete', or it has deletion.protection=true");
            }
        }
        print(
                Table.object("topic", name, "partitions", table.rows()),
                List.of("trimmed " + Text.count(cuts.size(), "partition") + " of " + name));
    }
}
