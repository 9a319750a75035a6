package io.tidemark.tool.cli.mirror;

import com.google.common.collect.Lists;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.MirrorStatus;
import io.tidemark.model.metadata.MirrorView;
import io.tidemark.tool.cli.common.ClientCommand;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Confirmation;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Runs {@code tidemark mirror unseal}, in a source whose twin can no longer undo its switch. */
@Command(
        name = "unseal",
        description =
                "Makes the topics writable that another cluster's switch has sealed here, if that cluster is lost.")
final class UnsealTopics extends ClientCommand {
    @Parameters(paramLabel = "TOPIC", description = "only these topics")
    private List<String> topics = new ArrayList<>();

    @Mixin
    private Confirmation confirmation;

    @Override
    protected void run(Cluster cluster) throws IOException {
        try (LiveMirrorCluster site = new LiveMirrorCluster(cluster)) {
            MirrorView view = site.view();
            List<MirrorView.Topic> sealed = view.topics().stream()
                    .filter(topic -> topic.mode() == CopyState.Mode.SEALED
                            && (topics.isEmpty() || topics.contains(topic.name())))
                    .filter(topic -> topic.mirror().isEmpty()
                            || view.named(topic.mirror()).phase() != Mirror.Phase.UNDOING)
                    .toList();
            List<String> names = Lists.transform(sealed, MirrorView.Topic::name);
            if (sealed.isEmpty() || !names.containsAll(topics)) {
                throw new Failure("no other cluster has sealed "
                        + topics.stream()
                                .filter(topic -> !names.contains(topic))
                                .findFirst()
                                .orElse("a topic") + " here");
            }
            confirmation.require(
                    terminal,
                    List.of("If the other cluster has completed its switch, both will take writes for: "
                            + MirrorStatus.some(names)));
            for (List<MirrorView.Topic> alike : sealed.stream()
                    .collect(Collectors.groupingBy(topic -> Map.entry(topic.sealedBy(), topic.sealVersion())))
                    .values()) {
                site.give(new MirrorOrder.Seal(
                        alike.get(0).sealedBy(),
                        alike.get(0).sealVersion() + 1,
                        Lists.transform(alike, MirrorView.Topic::id),
                        false));
            }
            print(Table.object("unsealed", names), Lists.transform(names, topic -> "unsealed " + topic));
        }
    }
}
