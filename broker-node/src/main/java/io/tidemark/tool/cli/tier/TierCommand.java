package io.tidemark.tool.cli.tier;

import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.TierPointer;
import io.tidemark.model.metadata.TierView;
import io.tidemark.model.metadata.Tiering;
import io.tidemark.tool.cli.common.ClientCommand;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.OwnCalls;
import io.tidemark.tool.cli.common.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.internals.Topic;
import picocli.CommandLine.Parameters;

/** The base class of the commands that work on all tiered topics, or on one. */
abstract class TierCommand extends ClientCommand {
    private static final int LINES_SHOWN = 20;

    @Parameters(arity = "0..1", paramLabel = "TOPIC", description = "only this topic")
    protected String topic;

    /** Returns the chosen partitions. Fails if the topic is not tiered. */
    TierView view(Cluster cluster, boolean asksLeaders) throws IOException {
        if (topic != null) {
            Topic.validate(topic);
        }
        TierView view = read(cluster, "leaders=" + asksLeaders + (topic == null ? "" : "&topic=" + topic));
        if (topic != null && view.partitions().isEmpty()) {
            throw new Failure("the topic " + cluster.topic(topic).name() + " is not tiered; it needs " + Tiering.ENABLE
                    + "=true");
        }
        return view;
    }

    /** Returns the newest pointer of a partition; nothing if it is no longer tiered. */
    static Optional<TierPointer> pointer(Cluster cluster, TierView.Partition row) throws IOException {
        return read(
                        cluster,
                        "leaders=false&topic=" + row.topic() + "&partition="
                                + row.id().partition())
                .partitions()
                .stream()
                .filter(now -> now.id().equals(row.id()))
                .map(TierView.Partition::pointer)
                .findFirst();
    }

    private static TierView read(Cluster cluster, String query) throws IOException {
        return new OwnCalls(cluster)
                .read(OwnResource.TIER + "?" + query, TierView.class)
                .orElseThrow(() -> new Failure("the broker that was asked runs Kafka"));
    }

    /** Shortens a list that may have a line for each of thousands of partitions. */
    static List<String> first(List<String> all) {
        List<String> lines = new ArrayList<>(
                all.stream().limit(LINES_SHOWN).map(Text::printable).toList());
        if (all.size() > LINES_SHOWN) {
            lines.add("... and " + (all.size() - LINES_SHOWN) + " more; --json lists all");
        }
        return lines;
    }
}
