package io.tidemark.tool.cli.loss;

import io.tidemark.tool.cli.common.Cluster;
import java.io.IOException;
import picocli.CommandLine.Command;

/** Runs {@code tidemark loss list}. */
@Command(name = "list", description = "Lists the partitions and offsets whose records may be missing.")
final class LossList extends LossCommand {
    @Override
    protected void run(Cluster cluster) throws IOException {
        print(notices(cluster));
    }
}
