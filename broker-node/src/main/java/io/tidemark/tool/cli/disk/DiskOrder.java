package io.tidemark.tool.cli.disk;

import io.tidemark.tool.cli.common.ClientCommand;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Table;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Parameters;

/**
 * The base class of the {@code disk} commands that change one log directory of one broker. It takes the arguments
 * BROKER and PATH, and checks that the broker is live and supports such commands.
 */
abstract class DiskOrder extends ClientCommand {
    @Parameters(index = "0", paramLabel = "BROKER", description = "its id")
    int broker;

    @Parameters(index = "1", paramLabel = "PATH", description = "the directory as in 'tidemark disk list', or its end")
    String typed;

    abstract void run(Directories directories) throws IOException;

    /** A broker answers within 20 s. With a shorter timeout, the client would send the request twice. */
    @Override
    protected final Map<String, String> defaults() {
        return Map.of("request.timeout.ms", "25000");
    }

    @Override
    protected final void run(Cluster cluster) throws IOException {
        Directories directories = new Directories(cluster, broker);
        directories.requireOrders();
        run(directories);
    }

    void report(String path, String state, String more) {
        print(
                Table.object("broker", broker, "path", path, "state", state),
                List.of(path + " of broker " + broker + " is " + state + more));
    }
}
