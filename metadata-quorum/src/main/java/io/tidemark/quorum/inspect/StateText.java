package io.tidemark.quorum.inspect;

import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.DiskUse;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.LossNotice;
import io.tidemark.model.metadata.PartitionText;
import io.tidemark.model.metadata.PossibleLoss;
import io.tidemark.model.metadata.ReplicaDisk;
import io.tidemark.model.metadata.TierPointer;
import io.tidemark.quorum.status.ClusterStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Formats a state, or a part of it, as text. */
final class StateText {
    private StateText() {}

    static List<String> lines(Locator.Located located, StateSelection selection, Output output) {
        ClusterImage image = located.image();
        List<String> lines = new ArrayList<>();
        if (located.outage() != null) {
            lines.add(
                    output.style().bold(located.outage().words(output.moments().zone())));
            lines.add("this is the last state before that time:");
        }
        lines.add(output.style()
                .bold("state at index " + located.index() + " (term " + located.term() + "), "
                        + (image.tip() < 0
                                ? "before the first decision"
                                : output.moments().dayAndTime(image.timestampMs()))));
        lines.add(String.format(
                "last entry that took effect %d, history %016x, metadata level %d, next producer id %d, digest %016x",
                image.tip(), image.historyId(), image.level(), image.nextProducerId(), image.digest()));
        brokers(lines, selection.brokers(image), image);
        List<ClusterStatus.Partition> partitions = selection.partitions(image);
        if (!partitions.isEmpty()) {
            lines.add("");
            for (ClusterStatus.Partition row : partitions) {
                lines.add(row.name() + ": " + PartitionText.of(row.state()));
                ReplicaDisk.of(image, row.state()).forEach(replica -> lines.add("  " + replica.words()));
                TierPointer pointer = image.tier().pointer(row.state().id());
                if (pointer.number() > 0) {
                    lines.add("  cold tier: commit " + pointer.number() + ", remote start " + pointer.remoteStart()
                            + ", remote end " + pointer.remoteEnd() + ", local start " + pointer.localStart());
                }
                for (LossNotice notice : image.losses().of(row.state().id())) {
                    lines.add("  "
                            + PossibleLoss.of(row.topic(), notice)
                                    .words(output.moments().zone()));
                }
            }
        }
        selection.configs(image).forEach((resource, values) -> {
            if (!values.isEmpty()) {
                lines.add("");
                lines.add("configuration of " + resource);
                values.forEach((key, value) -> lines.add("  " + key + "=" + value));
            }
        });
        List<AccessWords.Item> access = selection.access(image);
        if (!access.isEmpty()) {
            lines.add("");
            access.forEach(item -> lines.add(item.line()));
        }
        return lines;
    }

    private static void brokers(List<String> lines, List<BrokerState> brokers, ClusterImage image) {
        if (brokers.isEmpty()) {
            return;
        }
        lines.add("");
        for (BrokerState broker : brokers) {
            lines.add("broker " + broker.id() + " epoch=" + broker.epoch() + " " + state(broker)
                    + (broker.rack().isEmpty() ? "" : " rack=" + broker.rack()) + " "
                    + Endpoint.listeners(broker.endpoints()).stream()
                            .map(RecordFields::of)
                            .collect(Collectors.joining(","))
                    + " incarnation=" + broker.incarnationId());
            DiskUse.of(image, broker.id())
                    .forEach(disk -> lines.add("  disk " + disk.path() + " id=" + disk.id() + ": " + disk.words()));
        }
    }

    static String state(BrokerState broker) {
        return (broker.fenced() ? "fenced" : "unfenced") + (broker.shuttingDown() ? ",shutting-down" : "");
    }
}
