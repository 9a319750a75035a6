package io.tidemark.tool.cli.loss;

import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.PossibleLoss;
import io.tidemark.tool.cli.common.ClientCommand;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.OwnCalls;
import io.tidemark.tool.cli.common.Table;
import java.io.IOException;
import java.time.ZoneId;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Parameters;

/** The base class of the commands of {@code tidemark loss}: selects the notices of a topic, and prints them. */
abstract class LossCommand extends ClientCommand {
    @Parameters(index = "0", arity = "0..1", paramLabel = "TOPIC", description = "only the notices of this topic")
    protected String topic;

    /** Returns the notices of the topic, or all without one. */
    protected List<PossibleLoss> notices(Cluster cluster) throws IOException {
        PossibleLoss[] all = new OwnCalls(cluster)
                .read(OwnResource.LOSS, PossibleLoss[].class)
                .orElseThrow(() -> new Failure("the broker that was asked keeps no such notices: it runs Kafka"));
        List<PossibleLoss> found = Stream.of(all)
                .filter(loss -> topic == null || loss.topic().equals(topic))
                .toList();
        if (found.isEmpty() && topic != null) {
            Collection<String> topics = cluster.topicNames(true);
            if (!topics.contains(topic)) {
                throw Failure.unknown("topic", topic, topics);
            }
        }
        return found;
    }

    protected void print(List<PossibleLoss> losses) {
        Table table = new Table("topic", "partition", "firstOffset", "lastOffset", "elected");
        losses.forEach(loss -> table.row(
                loss.topic(),
                loss.partition(),
                loss.firstOffset(),
                loss.lastOffset(),
                loss.time(ZoneId.systemDefault())));
        print(
                losses.stream().map(PossibleLoss::json).toList(),
                losses.isEmpty()
                        ? List.of(
                                "there is no notice of records that may be missing in the topics that you may describe")
                        : table.lines());
    }
}
