package io.tidemark.tool.cli.check;

import io.tidemark.config.ConfigReader;
import io.tidemark.config.HealthConfig;
import io.tidemark.config.NodeConfig;
import io.tidemark.config.QuorumRpc;
import io.tidemark.config.QuorumVoter;
import io.tidemark.quorum.status.NodeFileCluster;
import io.tidemark.tls.Operator;
import io.tidemark.tool.check.survey.StandIns;
import io.tidemark.tool.check.survey.Target;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Inventory;
import io.tidemark.tool.cli.common.Terminal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/**
 * Groups the subcommands of {@code tidemark cluster} that are written in Java, and finds their cluster. The script of the
 * inventory passes the hidden options, and has the help for its users.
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

    @Option(names = "--script", hidden = true, scope = ScopeType.INHERIT)
    private List<String> script = new ArrayList<>();

    @Option(names = "--controllers", hidden = true, scope = ScopeType.INHERIT)
    private String controllers;

    @Option(names = "--cluster-id", hidden = true, scope = ScopeType.INHERIT)
    private String clusterId;

    @Option(names = "--rpc", hidden = true, scope = ScopeType.INHERIT)
    private String rpc;

    @Option(names = "--health-ports", hidden = true, scope = ScopeType.INHERIT)
    private String healthPorts;

    Target target(Terminal terminal) throws IOException, InterruptedException {
        if (file == null && script.isEmpty()) {
            throw Failure.ofUsage("name the file of a node with --node-file");
        }
        return file == null ? ofInventory() : ofNodeFile(terminal);
    }

    private Target ofInventory() throws IOException {
        Map<Integer, Target.State> states = new TreeMap<>();
        Inventory.states(script)
                .forEach((id, state) -> states.put(id, Target.State.valueOf(state.toUpperCase(Locale.ROOT))));
        Map<Integer, QuorumVoter> ports = new TreeMap<>();
        if (!healthPorts.isEmpty()) {
            QuorumVoter.parseList(healthPorts).forEach(port -> ports.put(port.id(), port));
        }
        return new Target(
                QuorumVoter.parseList(controllers),
                clusterId,
                QuorumRpc.valueOf(rpc.toUpperCase(Locale.ROOT)),
                states,
                ports,
                new StandIns(script));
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
