package io.tidemark.tool.cli.topic;

import io.tidemark.common.json.Mappers;
import io.tidemark.model.Quantities;
import io.tidemark.model.metadata.OwnResource.DeletedTopic;
import io.tidemark.tool.cli.common.ClientCommand;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.OwnCalls;
import io.tidemark.tool.cli.common.Table;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;

/** Runs {@code tidemark topic deleted}: lists the deleted topics that can still be restored, and for how long. */
@Command(name = "deleted", description = "Lists the deleted topics that can be restored.")
final class DeletedList extends ClientCommand {
    @Override
    protected void run(Cluster cluster) throws IOException {
        List<DeletedTopic> topics = new OwnCalls(cluster).deleted();
        print(
                Mappers.lenient().convertValue(topics, List.class),
                topics.isEmpty() ? List.of("the cluster keeps no deleted topic") : lines(topics));
        topics.forEach(topic -> topic.warnings().forEach(line -> terminal.note("warning: " + line)));
    }

    static List<String> lines(List<DeletedTopic> topics) {
        long nowMs = System.currentTimeMillis();
        Table table = new Table("topic", "id", "partitions", "deleted", "staysFor", "by");
        topics.forEach(topic -> table.row(
                topic.name(),
                topic.id(),
                topic.partitions(),
                Quantities.time(Math.max(0, nowMs - topic.deletedMs())) + " ago",
                topic.restoring() ? "restoring" : Quantities.time(Math.max(0, topic.untilMs() - nowMs)),
                topic.by()));
        return table.lines();
    }
}
