package io.tidemark.tool.cli.loss;

import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.PossibleLoss;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.OwnCalls;
import io.tidemark.tool.cli.common.Text;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs {@code tidemark loss dismiss}. It removes only the notices that it prints, and none that comes meanwhile. */
@Command(name = "dismiss", description = "Removes notices from health and the console, and prints them.")
final class LossDismiss extends LossCommand {
    @Option(
            names = {"-p", "--partition"},
            paramLabel = "N",
            description = "only those of this partition of the topic")
    private Integer partition;

    @Option(names = "--all", description = "those of all topics")
    private boolean all;

    @Override
    protected void checkUsage() {
        if (all == (topic != null)) {
            throw Failure.ofUsage("name either a topic or --all");
        } else if (partition != null && (all || partition < 0)) {
            throw Failure.ofUsage("--partition needs a topic, and a number of 0 or more");
        }
    }

    @Override
    protected void run(Cluster cluster) throws IOException {
        List<PossibleLoss> losses = notices(cluster).stream()
                .filter(loss -> partition == null || loss.partition() == partition)
                .toList();
        // Without a notice the order removes nothing, but the cluster still checks the rights and the partition.
        long newest = losses.stream().mapToLong(PossibleLoss::index).max().orElse(0);
        new OwnCalls(cluster)
                .order(OwnResource.LOSS, OwnResource.DISMISS, OwnResource.dismissal(newest, topic, partition));
        print(losses);
        if (!losses.isEmpty()) {
            terminal.note("dismissed " + Text.count(losses.size(), "notice"));
        }
    }
}
