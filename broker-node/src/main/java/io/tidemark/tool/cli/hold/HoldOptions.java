package io.tidemark.tool.cli.hold;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Option;

/** The options with which the script says who holds a cluster, and how to reach its machines. */
final class HoldOptions {
    @Option(names = "--machine", required = true)
    private Map<String, String> machines;

    @Option(names = "--from", required = true)
    private String machine;

    @Option(names = "--process", required = true)
    private String process;

    @Option(names = "--command", required = true)
    private String command;

    /** Returns a hold that is not taken yet. */
    ClusterHold open() throws IOException {
        Holder holder =
                new Holder(System.currentTimeMillis(), System.getProperty("user.name"), machine, process, command);
        return new ClusterHold(new TreeMap<>(machines), holder, ClusterHold.LEASE);
    }
}
