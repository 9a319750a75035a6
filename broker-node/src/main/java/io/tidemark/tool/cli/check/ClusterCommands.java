package io.tidemark.tool.cli.check;

import io.tidemark.config.ConfigReader;
import io.tidemark.config.HealthConfig;
import io.tidemark.config.NodeConfig;
import io.tidemark.config.QuorumVoter;
import io.tidemark.node.InventoryFacts;
import io.tidemark.node.ResolvedCluster;
import io.tidemark.quorum.status.NodeFileCluster;
import io.tidemark.tls.Operator;
import io.tidemark.tool.check.survey.StandIns;
import io.tidemark.tool.check.survey.Target;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Inventory;
import io.tidemark.tool.cli.common.Terminal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/**
 * Groups the subcommands of {@code tidemark cluster} that are written in Java, and finds their cluster. The script of the
 * inventory has the help for its users.
 */
@Command(
        name = "cluster",
        hidden = true,
        subcommands = {CheckCluster.class, BundleCluster.class})
public final class ClusterCommands {
    @Option(
            names = "--node-file",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "the file of a running node on this machine")
    private Path file;

    Target target(Terminal terminal) throws IOException, InterruptedException {
        if (file != null) {
            return ofNodeFile(terminal);
        }
        ResolvedCluster cluster = ResolvedCluster.ofProcess()
                .orElseThrow(() -> Failure.ofUsage("name the file of a node with --node-file"));
        cluster.noteUnasked(terminal.err());
        InventoryFacts inventory = cluster.inventory().orElseThrow();
        Map<Integer, Target.State> states = new TreeMap<>();
        Inventory.states(inventory)
                .forEach((id, state) -> states.put(id, Target.State.valueOf(state.toUpperCase(Locale.ROOT))));
        Map<Integer, QuorumVoter> ports = new TreeMap<>();
        cluster.healthPorts().forEach(port -> ports.put(port.id(), port));
        return new Target(
                cluster.controllers(), cluster.id(), cluster.rpc(), states, ports, new StandIns(inventory.script()));
    }

    /** Controllers register no health port. They are taken to choose theirs as the node of the file does. */
    private Target ofNodeFile(Terminal terminal) throws IOException, InterruptedException {
        NodeConfig node = NodeConfig.load(file);
        Operator.actAs(file, node);
        NodeFileCluster cluster = new NodeFileCluster(node);
        terminal.note("cluster " + cluster.clusterId() + " (node file " + file + ")");
        Map<Integer, QuorumVoter> ports = cluster.healthOfAll();
        boolean fixed = ConfigReader.load(file).has("health.port");
        Map<Integer, Target.State> states = new TreeMap<>(Map.of(node.nodeId(), Target.State.RUNNING));
        for (QuorumVoter controller : cluster.controllers()) {
            int port = fixed ? node.health().port() : controller.port() + HealthConfig.DISTANCE;
            if (port > 0) {
                ports.putIfAbsent(controller.id(), new QuorumVoter(controller.id(), controller.host(), port));
            }
            states.put(controller.id(), Target.State.RUNNING);
        }
        cluster.brokerIds().forEach(id -> states.put(id, Target.State.RUNNING));
        return new Target(
                cluster.controllers(), cluster.clusterId(), node.rpc(), states, ports, new StandIns(List.of()));
    }
}
