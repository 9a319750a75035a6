package io.tidemark.tool.cli.topic;

import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.OwnResource.DeletedTopic;
import io.tidemark.tool.cli.common.ClientCommand;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Confirmation;
import io.tidemark.tool.cli.common.OwnCalls;
import io.tidemark.tool.cli.common.Table;
import io.tidemark.tool.cli.common.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * Runs {@code tidemark topic purge}: erases a deleted topic for good, before {@code undo.retention.ms} is over. It
 * names the brokers that are down, because they keep their files until they start.
 */
@Command(name = "purge", description = "Erases a deleted topic now, so that it cannot be restored.")
final class TopicPurge extends ClientCommand {
    @Parameters(index = "0", paramLabel = "TOPIC", description = "its id, or a name for all that were deleted under it")
    private String wanted;

    @Mixin
    private Confirmation confirmation;

    @Override
    protected void run(Cluster cluster) throws IOException {
        OwnCalls calls = new OwnCalls(cluster);
        List<DeletedTopic> found = calls.deleted(wanted);
        List<String> loss = new ArrayList<>(DeletedList.lines(found));
        loss.add("this erases " + Text.count(found.size(), "deleted topic") + " for good");
        confirmation.require(terminal, loss);
        found.forEach(topic -> calls.order(OwnResource.DELETED, OwnResource.PURGE, topic.id()));
        List<Integer> absent = found.stream()
                .flatMap(topic -> topic.absentBrokers().stream())
                .distinct()
                .sorted()
                .toList();
        absent.forEach(broker -> terminal.note(keepsFiles(broker, found.get(0).name())));
        print(
                Table.object("purged", found.stream().map(DeletedTopic::id).toList(), "absentBrokers", absent),
                List.of("purged " + found.get(0).name()));
    }

    static String keepsFiles(int broker, String topic) {
        return "broker " + broker + " is absent, and keeps its files of " + topic + " until it starts again";
    }
}
