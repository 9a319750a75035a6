package io.tidemark.tool.cli.mirror;

import io.tidemark.common.client.LocalEnvironment;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.tool.cli.common.ClientCommand;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Text;
import io.tidemark.tool.mirror.MirrorHandle;
import io.tidemark.tool.mirror.Patience;
import java.io.IOException;
import java.io.PrintStream;
import picocli.CommandLine.Parameters;

/**
 * The base class of the commands for one mirror. It takes the name, and reads the mirror in the cluster that holds it.
 */
abstract class MirrorCommand extends ClientCommand {
    static final String FROM = "properties of a Kafka client that may read the other cluster; else the brokers' file";
    static final String ADMIN = "properties of a Kafka client that may change the source's ACLs and settings";

    @Parameters(index = "0", paramLabel = "NAME", description = "the mirror")
    String name;

    /** The cluster that holds the mirror. */
    LiveMirrorCluster site;

    Patience patience;

    abstract void run(MirrorHandle local) throws IOException;

    @Override
    protected final void run(Cluster cluster) throws IOException {
        try (LocalEnvironment environment = new LocalEnvironment("mirror");
                LiveMirrorCluster opened = new LiveMirrorCluster(cluster)) {
            site = opened;
            patience = new Patience(environment, cluster.timeout.toMillis());
            run(new MirrorHandle(site, name, patience));
        }
    }

    @Override
    protected void checkUsage() {
        checkName(name);
    }

    static void checkName(String name) {
        if (name != null && Mirror.nameProblem(name) != null) {
            throw Failure.ofUsage(Mirror.nameProblem(name));
        }
    }

    LiveMirrorCluster connect(ClientFile file) {
        return file.connect(site.cluster.timeout, terminal);
    }

    /** Prints a line at once, so that it is seen even if the command is killed. */
    void report(String line) {
        PrintStream stream = json ? terminal.err() : terminal.out();
        stream.println(Text.printable(line));
        stream.flush();
    }

    /**
     * A topic that left the mirror while the source is fenced would stay fenced at the source. No undo follows a forced
     * switch.
     */
    static void requireNoFence(Mirror mirror) {
        if (!mirror.fence().isEmpty() && mirror.phase() != Mirror.Phase.FORCED) {
            throw new Failure(
                    "the mirror " + mirror.name() + " has fenced its source; run 'tidemark mirror undo' first");
        }
    }
}
