package io.tidemark.tool.cli.topic;

import io.tidemark.model.codec.Json;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.OwnResource.DeletedTopic;
import io.tidemark.tool.cli.common.ClientCommand;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.OwnCalls;
import io.tidemark.tool.cli.common.Text;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.errors.TopicExistsException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Runs {@code tidemark topic restore}: undoes the deletion of a topic that the cluster still keeps. If its name is
 * taken, the user chooses another name or replaces the newer topic.
 */
@Command(
        name = "restore",
        description = "Brings a deleted topic back, with its records, settings and the offsets of its groups.")
final class TopicRestore extends ClientCommand {
    @Parameters(index = "0", paramLabel = "TOPIC", description = "its name, or its id from 'tidemark topic deleted'")
    private String wanted;

    @Option(names = "--as", paramLabel = "NAME", description = "another name for it")
    private String as;

    @Option(
            names = "--replace",
            description = "deletes a topic that has the name now; that one can be restored in turn")
    private boolean replace;

    private record Restored(String restored, String id, int partitions, List<Integer> lostPartitions)
            implements Json.Output {}

    @Override
    protected void run(Cluster cluster) throws IOException {
        OwnCalls calls = new OwnCalls(cluster);
        List<DeletedTopic> found = calls.deleted(wanted);
        if (found.size() > 1) {
            // At most one is the unfinished restore of a backup, which this command cannot end.
            found = found.stream().filter(one -> !one.restoring()).toList();
        }
        if (found.size() > 1) {
            DeletedList.lines(found).forEach(terminal::note);
            throw new Failure(found.size() + " topics were deleted as " + wanted + "; name one by its id");
        }
        DeletedTopic topic = found.get(0);
        String name = as == null ? topic.name() : as;
        try {
            calls.order(
                    OwnResource.DELETED, replace ? OwnResource.REPLACE : OwnResource.RESTORE, topic.id() + " " + name);
        } catch (TopicExistsException e) {
            throw new Failure(
                    "another topic has the name " + name + " now; add --as NAME, or --replace to delete that one");
        }
        print(
                new Restored(name, topic.id(), topic.partitions(), topic.lostPartitions()),
                List.of("restored " + topic.name() + (as == null ? "" : " as " + as) + " with "
                        + Text.count(topic.partitions(), "partition")));
        topic.warnings().forEach(line -> terminal.note("warning: " + line));
    }
}
