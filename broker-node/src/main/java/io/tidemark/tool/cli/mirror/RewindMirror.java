package io.tidemark.tool.cli.mirror;

import com.google.common.collect.Lists;
import io.tidemark.model.metadata.MirrorProgress;
import io.tidemark.model.metadata.MirrorView;
import io.tidemark.model.metadata.Protection;
import io.tidemark.tool.cli.common.Confirmation;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Table;
import io.tidemark.tool.mirror.MirrorHandle;
import io.tidemark.tool.mirror.Rewind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Runs {@code tidemark mirror rewind}. */
@Command(
        name = "rewind",
        description = "Lets stopped partitions follow the source again, and sets aside the records that it lacks.")
final class RewindMirror extends MirrorCommand {
    @Parameters(index = "1..*", paramLabel = "TOPIC", description = "only these topics")
    private List<String> topics = new ArrayList<>();

    @Mixin
    private Confirmation confirmation;

    @Override
    void run(MirrorHandle local) throws IOException {
        requireNoFence(local.mirror());
        List<String> copies = Lists.transform(local.topics(), MirrorView.Topic::name);
        for (String topic : topics) {
            if (!copies.contains(topic)) {
                throw new Failure("the mirror " + name + " has no topic " + topic + "; its status lists them");
            }
        }
        Rewind plan = Rewind.plan(local, row -> topics.isEmpty() || topics.contains(row.topic()));
        if (!plan.isEmpty()) {
            // The controllers refuse too, but only after the offsets of groups were lowered.
            site.settings(Stream.concat(
                                    plan.anew().stream(),
                                    plan.truncations().stream().map(MirrorProgress::topic))
                            .distinct()
                            .toList())
                    .forEach((topic, config) -> {
                        if (config.get(Protection.KEY) != null
                                && Boolean.parseBoolean(
                                        config.get(Protection.KEY).value())) {
                            throw new Failure(Protection.refusal(topic, "be rewound"));
                        }
                    });
            confirmation.require(terminal, lines(plan));
            plan.run(local);
        }
        print(
                asJson(name, plan),
                List.of(plan.isEmpty() ? "no partition needs a rewind" : "the mirror " + name + " is rewound"));
    }

    static List<String> lines(Rewind plan) {
        return Stream.concat(
                        plan.truncations().stream()
                                .map(row -> MirrorHandle.partitionOf(row) + ": the offsets "
                                        + row.stop().cutAt() + " to " + (row.logEnd() - 1)
                                        + " are set aside at its leader"),
                        plan.anew().stream()
                                .map(
                                        topic -> topic
                                                + " is copied anew; its records stay in a topic with the suffix .before-rewind"))
                .toList();
    }

    static Map<String, Object> asJson(String mirror, Rewind plan) {
        Table cuts = new Table("topic", "partition", "from", "end");
        plan.truncations()
                .forEach(
                        row -> cuts.row(row.topic(), row.partition(), row.stop().cutAt(), row.logEnd()));
        return Table.object("mirror", mirror, "setAside", cuts.rows(), "copiedAnew", plan.anew());
    }
}
