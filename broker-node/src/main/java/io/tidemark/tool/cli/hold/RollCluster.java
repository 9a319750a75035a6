package io.tidemark.tool.cli.hold;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.node.ClusterCommand;
import io.tidemark.node.ResolvedCluster;
import io.tidemark.node.TerminalStream;
import io.tidemark.quorum.status.StatusTool;
import io.tidemark.tool.cli.common.Failure;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs a {@link Roll} for {@code tidemark cluster roll} while it holds the cluster. The script stops and starts the processes. */
@Command(name = "roll", hidden = true)
public final class RollCluster implements Callable<Integer>, Roll.Cluster {
    @Mixin
    private HoldOptions options;

    @Option(names = "--timeout", required = true)
    private String timeout;

    @Option(names = "--launches")
    private List<String> launches = new ArrayList<>();

    @Parameters(arity = "1..*")
    private List<String> nodes;

    private final PrintStream out = TerminalStream.standardOut();
    private ResolvedCluster cluster;
    private ClusterHold hold;

    /** The node between its stop and its start; null if there is none. */
    private volatile String restarting;

    @Override
    public Integer call() throws IOException, InterruptedException {
        cluster = ResolvedCluster.ofProcess().orElseThrow();
        try (ClusterHold opened = options.open()) {
            hold = opened;
            hold.take();
            hold.requireMajority();
            cluster.noteUnasked(System.err);
            requireFitCluster();
            Runtime.getRuntime().addShutdownHook(new Thread(this::noteStoppedNode));
            new Roll(this, out, () -> TimeUnit.NANOSECONDS.toSeconds(System.nanoTime())).run(order());
        }
        return 0;
    }

    /** Runs however the roll ends, also after Ctrl-C. */
    private void noteStoppedNode() {
        if (restarting != null) {
            System.err.println(
                    "node " + restarting + " may be stopped; to start it: " + ClusterCommand.of("start " + restarting));
        }
    }

    private void requireFitCluster() {
        String[] question = Stream.concat(
                        Stream.of("--may-restart"), launches.stream().map(pipe -> "--launches=" + pipe))
                .toArray(String[]::new);
        if (StatusTool.run(cluster, out, question) != 0) {
            throw new Failure("nothing was restarted");
        }
        out.println("waiting until the cluster is healthy (--timeout " + timeout + ")");
        int health = awaitHealth();
        if (health != 0) {
            throw new Failure("nothing was restarted: "
                    + (health == 2
                            ? "--timeout " + timeout + " is wrong"
                            : "a cluster that is not healthy is not rolled; to start stopped nodes: "
                                    + ClusterCommand.of("up")));
        }
    }

    private List<Integer> order() {
        ByteArrayOutputStream lines = new ByteArrayOutputStream();
        if (StatusTool.run(cluster, new PrintStream(lines, true, UTF_8), "--roll-order", String.join(",", nodes))
                != 0) {
            throw new Failure("nothing was restarted: no controller answers");
        }
        return lines.toString(UTF_8).lines().map(Integer::valueOf).toList();
    }

    private int awaitHealth() {
        return StatusTool.run(cluster, out, "--health", "--wait", timeout, "--with-reasons");
    }

    @Override
    public boolean becomesHealthy() {
        return awaitHealth() == 0;
    }

    @Override
    public boolean safeToStop(int node) {
        return StatusTool.run(cluster, out, "--safe-to-stop=" + node) == 0;
    }

    @Override
    public boolean stillHeld() {
        return hold.confirm();
    }

    @Override
    public boolean stop(int node) throws IOException {
        restarting = String.valueOf(node);
        return cluster.inventory().orElseThrow().run(out, "stop", restarting, "--force") == 0;
    }

    @Override
    public boolean start(int node) throws IOException {
        boolean started = cluster.inventory().orElseThrow().run(out, "launch", String.valueOf(node)) == 0;
        restarting = started ? null : restarting;
        return started;
    }

    @Override
    public String roleOf(int node) {
        return ResolvedCluster.has(cluster.controllers(), node) ? "controller" : "broker";
    }
}
