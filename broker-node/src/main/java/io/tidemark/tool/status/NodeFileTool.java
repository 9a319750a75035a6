package io.tidemark.tool.status;

import io.tidemark.config.HealthConfig;
import io.tidemark.config.NodeConfig;
import io.tidemark.config.QuorumVoter;
import io.tidemark.node.Durations;
import io.tidemark.node.FileWarnings;
import io.tidemark.node.HttpProbe;
import io.tidemark.node.TerminalStream;
import io.tidemark.quorum.ratis.MigrationOrder;
import io.tidemark.quorum.status.NodeFileCluster;
import io.tidemark.quorum.status.StatusTool;
import io.tidemark.tls.Operator;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Runs the reports of {@code tidemark cluster --node-file FILE}, for a cluster without an inventory (the file that
 * lists all nodes). Addresses and certificates come from the properties file of one node.
 */
@Command(
        name = "tidemark cluster",
        description = "Reports on the cluster of a node, with the addresses and the certificate in that node's file.",
        footer = "%nThe commands check and bundle take --node-file too.")
public final class NodeFileTool {
    @Option(
            names = "--node-file",
            paramLabel = "FILE",
            required = true,
            scope = CommandLine.ScopeType.INHERIT,
            description = "the file of a node on this machine")
    private Path file;

    @Option(names = "--json", scope = CommandLine.ScopeType.INHERIT, description = "prints JSON")
    private boolean json;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = CommandLine.ScopeType.INHERIT,
            description = "prints this help")
    private boolean help;

    @Spec
    private CommandSpec spec;

    private NodeConfig node;

    private NodeFileTool() {}

    /** Returns the exit status. */
    public static int run(String... arguments) {
        return new CommandLine(new NodeFileTool())
                .registerConverter(
                        Duration.class,
                        text -> Durations.timeout(text, why -> new CommandLine.TypeConversionException(why)))
                .setExecutionExceptionHandler((failure, command, parsed) -> {
                    System.err.println("tidemark: " + failure.getMessage());
                    return 1;
                })
                .execute(arguments);
    }

    @Command(name = "status", description = "Shows the controllers, the brokers, and partitions that lack replicas.")
    int status() throws IOException, InterruptedException {
        return report(find());
    }

    @Command(name = "health", description = "Shows problems and warnings; the exit status is 0 only without problems.")
    int health() throws IOException, InterruptedException {
        NodeFileCluster cluster = find();
        if (healthIsClosed()) {
            FileWarnings.of(file, node.security())
                    .forEach(warning -> (json ? System.err : System.out)
                            .println("warning: node " + node.nodeId() + ": " + warning));
        }
        return report(cluster, "--health");
    }

    @Command(name = "racks", description = "Shows what the loss of each rack would cost, with the remedies.")
    int racks() throws IOException, InterruptedException {
        return report(find(), "--racks");
    }

    @Command(name = "safe-to-stop", description = "Shows whether clients and the quorum can do without these nodes.")
    int safeToStop(
            @Parameters(paramLabel = "N", arity = "1..*") List<Integer> ids,
            @Option(
                            names = "--wait",
                            paramLabel = "TIME",
                            defaultValue = "0",
                            description = "waits at most this long until they can")
                    Duration patience,
            @Option(
                            names = "--settle",
                            paramLabel = "TIME",
                            defaultValue = "0",
                            description = "lets --wait also last until the other brokers have run this long")
                    Duration settle)
            throws IOException, InterruptedException {
        NodeFileCluster cluster = find();
        Set<Integer> known = new TreeSet<>(cluster.brokerIds());
        cluster.controllers().forEach(controller -> known.add(controller.id()));
        known.add(node.nodeId());
        if (!known.containsAll(ids)) {
            throw new IOException("not all of the nodes " + ids + " are known; the controllers name " + known);
        }
        // Without an answer about the brokers, each node may be one.
        return report(
                cluster,
                "--wait=" + patience.toSeconds(),
                "--settle=" + settle.toSeconds(),
                "--safe-to-stop",
                list(ids),
                "--brokers",
                list(cluster.brokerIds().isEmpty() ? ids : cluster.brokerIds()));
    }

    @Command(name = "why", description = "Asks the brokers about a partition.")
    int why(@Parameters(paramLabel = "TOPIC PARTITION", hideParamSyntax = true, arity = "1..2") List<String> name)
            throws IOException, InterruptedException {
        Matcher partition = Pattern.compile("(.+)-(\\d{1,9})").matcher(String.join("-", name));
        if (!partition.matches()) {
            throw new ParameterException(spec.commandLine(), "why needs a topic and the number of a partition");
        }
        Collection<QuorumVoter> brokers = find().healthOfBrokers().values();
        if (brokers.isEmpty()) {
            throw new IOException("no health port of a broker is known; run the command with the file of a broker");
        }
        return WhyTool.run(
                List.copyOf(brokers),
                TerminalStream.standardOut(),
                "--json=" + json,
                "--",
                partition.group(1),
                partition.group(2));
    }

    @Command(name = "migrate", description = "Brings the metadata of a release before 0.5 to level 6, for good.")
    int migrate(
            @Option(names = "--timeout", paramLabel = "TIME", defaultValue = "60", description = "retries this long")
                    Duration patience)
            throws IOException, InterruptedException {
        NodeFileCluster cluster = find();
        new MigrationOrder(
                        cluster.controllers(),
                        cluster.clusterId(),
                        node.rpc(),
                        Operator.current().identity())
                .give(patience, obstacle -> System.err.println("retrying until --timeout: " + obstacle))
                .forEach(System.out::println);
        return 0;
    }

    @Command(name = "console", description = "Prints the address of this broker's web console.")
    int console() throws IOException, InterruptedException {
        node = NodeConfig.load(file);
        Operator.actAs(file, node);
        QuorumVoter own = NodeFileCluster.healthOf(node)
                .filter(port -> node.broker().isPresent() && !healthIsClosed())
                .orElseThrow(
                        () -> new IOException(
                                "this needs the file of a broker whose health port answers; the broker's log names its console too"));
        Optional<HttpProbe.Reply> found = ConsoleAddress.find(List.of(own));
        found.ifPresent(reply -> System.out.print(reply.body()));
        return found.isPresent() ? 0 : 1;
    }

    private NodeFileCluster find() throws IOException, InterruptedException {
        node = NodeConfig.load(file);
        Operator.actAs(file, node);
        NodeFileCluster cluster = new NodeFileCluster(node);
        System.err.println("cluster " + cluster.clusterId() + " (node file " + file + ")");
        List<Integer> unasked = new ArrayList<>(cluster.brokerIds());
        unasked.removeAll(cluster.healthOfBrokers().keySet());
        if (cluster.brokerIds().isEmpty()) {
            System.err.println("not asked: other brokers, because no controller has named one");
        } else if (!unasked.isEmpty()) {
            System.err.println("not asked: the brokers " + unasked + ", which have no health port for other machines");
        }
        return cluster;
    }

    private boolean healthIsClosed() {
        HealthConfig health = node.health();
        return health.guarded()
                && health.tokenFile().isEmpty()
                && health.tlsListener().isEmpty();
    }

    private int report(NodeFileCluster cluster, String... more) {
        List<String> words = new ArrayList<>(List.of(more));
        words.add("--json=" + json);
        return StatusTool.run(cluster.resolved(), TerminalStream.standardOut(), words.toArray(String[]::new));
    }

    private static String list(Collection<?> items) {
        return items.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
