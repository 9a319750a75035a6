package io.tidemark.tool.cli.mirror;

import com.google.common.collect.Lists;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.MirrorView;
import io.tidemark.tool.cli.common.Confirmation;
import io.tidemark.tool.cli.common.Table;
import io.tidemark.tool.mirror.MirrorHandle;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Runs {@code tidemark mirror drop}. */
@Command(
        name = "drop",
        description = "Takes topics out of the mirror, and deletes their copies. The source keeps them.")
final class DropTopics extends MirrorCommand {
    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "TOPIC",
            description = "a topic, or '*' for all that have a copy")
    private Set<String> topics;

    @Mixin
    private Confirmation confirmation;

    @Override
    void run(MirrorHandle local) throws IOException {
        requireNoFence(local.mirror());
        Set<String> copies = new TreeSet<>(Lists.transform(local.topics(), MirrorView.Topic::name));
        if (topics.remove("*")) {
            topics.addAll(copies);
        }
        List<String> dropped = List.copyOf(topics);
        confirmation.require(
                terminal,
                Lists.transform(
                        dropped,
                        topic -> topic + " leaves the mirror"
                                + (copies.contains(topic) ? ", and its copy is deleted" : "")));
        local.require(local.give(new MirrorOrder.Drop(name, local.version(), dropped))
                || local.mirror().dropped().containsAll(dropped));
        print(Table.object("mirror", name, "dropped", dropped), Lists.transform(dropped, topic -> "dropped " + topic));
    }
}
