package io.tidemark.tool.cli.common;

import com.google.common.base.Throwables;
import io.tidemark.config.HostPort;
import io.tidemark.config.SavedText;
import io.tidemark.node.InventoryFacts;
import io.tidemark.node.ResolvedCluster;
import io.tidemark.node.UserNames;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.DescribeClusterResult;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The base class of the commands that act as a client of a cluster. It takes the address and the login from options,
 * environment or inventory, connects, and passes the {@link Cluster} to the subclass. Results are printed as text, or
 * as JSON with {@code --json}.
 */
public abstract class ClientCommand implements Callable<Integer> {
    private static final String LOCAL = "127.0.0.1:9092";

    @Option(
            names = {"-b", "--bootstrap-server"},
            paramLabel = "HOST:PORT",
            description = "the cluster; else TIDEMARK_BOOTSTRAP, else that of the inventory, else " + LOCAL)
    private String bootstrap;

    @Option(
            names = "--command-config",
            paramLabel = "FILE",
            description = "properties of a Java client, for TLS and the login; else TIDEMARK_COMMAND_CONFIG")
    private String file;

    @Option(
            names = {"-X", "--property"},
            paramLabel = "KEY=VALUE",
            description = "one such property")
    private List<String> properties = new ArrayList<>();

    // The launcher reads these two, and passes what it finds as a ResolvedCluster.
    @Option(
            names = "--inventory",
            paramLabel = "FILE",
            description = "the cluster of this inventory; else TIDEMARK_INVENTORY")
    private String inventory;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "the inventory's data directory, if that is not the default")
    private String data;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            description = "longest wait for the cluster, such as 90s or 2m (30s)")
    private Duration timeout = Duration.ofSeconds(30);

    @Option(names = "--json", description = "JSON in place of text")
    protected boolean json;

    @Spec
    private CommandSpec spec;

    protected Terminal terminal;

    /** The exit status, unless the command fails. */
    protected int status;

    /** The bootstrap servers that were chosen, with commas. */
    private String servers;

    /** Null if the launcher has found no inventory. */
    private ResolvedCluster listed;

    /** Throws {@link Failure#ofUsage} if the arguments cannot work on any cluster. */
    protected void checkUsage() {}

    /** Returns this command's defaults for the client's properties. The user's properties take precedence. */
    protected Map<String, String> defaults() {
        return Map.of();
    }

    /** Returns the client's properties that this command sets, whatever the user's say. */
    protected Map<String, String> fixed() {
        return Map.of();
    }

    protected abstract void run(Cluster cluster) throws IOException;

    @Override
    public final Integer call() throws IOException {
        terminal = Terminal.of(spec);
        if (timeout.toSeconds() < 1 || timeout.toSeconds() > 86_400) {
            throw Failure.ofUsage("--timeout needs 1 to 86400 seconds");
        }
        checkUsage();
        String resolved = terminal.variable(ResolvedCluster.VARIABLE);
        listed = resolved == null ? null : ResolvedCluster.parse(resolved);
        try (Cluster cluster = Cluster.connect(settings(), "with -b HOST:PORT", timeout, terminal)) {
            run(cluster);
        } catch (RuntimeException e) {
            boolean ofAdmin = file == null
                    && terminal.variable("TIDEMARK_COMMAND_CONFIG") == null
                    && listed != null
                    && facts().login()
                            .filter(login -> login.endsWith("admin.properties"))
                            .isPresent();
            if (ofAdmin
                    && Throwables.getCausalChain(e).stream().anyMatch(SaslAuthenticationException.class::isInstance)) {
                throw new Failure("the brokers refuse the login. " + UserNames.adminRemedy());
            }
            throw e;
        }
        return status;
    }

    private Map<String, String> settings() throws IOException {
        String login = file != null ? file : terminal.variable("TIDEMARK_COMMAND_CONFIG");
        Map<String, String> settings = new HashMap<>(read(login));
        properties.stream().map(Text::pair).forEach(pair -> settings.put(pair.getKey(), pair.getValue()));
        servers = LOCAL;
        String source = "the default";
        if (bootstrap != null) {
            servers = bootstrap;
            source = "-b";
        } else if (inventory == null && data == null && terminal.variable("TIDEMARK_BOOTSTRAP") != null) {
            servers = terminal.variable("TIDEMARK_BOOTSTRAP");
            source = "TIDEMARK_BOOTSTRAP";
        } else if (inventory == null && data == null && settings.containsKey(Cluster.SERVERS)) {
            servers = settings.get(Cluster.SERVERS);
            source = Cluster.SERVERS;
        } else if (listed != null) {
            if (listed.brokers().isEmpty()) {
                throw new Failure("the inventory " + facts().file() + " lists no broker");
            }
            servers = listed.bootstrap();
            source = "inventory " + facts().file();
            // The administrator's password goes to no other cluster than its own.
            Map<String, String> found = new HashMap<>(
                    read(login == null ? facts().login().map(Path::toString).orElse(null) : null));
            if (found.containsKey("ssl.keystore.location")) {
                if (settings.keySet().stream().anyMatch(key -> key.matches("sasl\\..*|security\\.protocol"))) {
                    // The user names a login of its own, which the operator's certificate must not replace.
                    found.keySet().removeIf(key -> key.startsWith("ssl.keystore."));
                    found.putAll(Map.of("security.protocol", "SASL_SSL", "sasl.mechanism", "SCRAM-SHA-512"));
                } else {
                    servers = found.get(Cluster.SERVERS);
                }
            }
            found.forEach(settings::putIfAbsent);
        }
        if (terminal.variable("TIDEMARK_NAMED") == null) {
            terminal.note("cluster " + servers + " (" + source + ")");
        }
        defaults().forEach(settings::putIfAbsent);
        settings.putAll(fixed());
        settings.put(Cluster.SERVERS, servers);
        return settings;
    }

    /**
     * Returns the inventory that the launcher has found, if it describes this cluster. The client's properties can name
     * another cluster, and a command for that one must not stop this inventory's nodes.
     */
    protected Optional<Inventory> inventory(Cluster cluster) {
        return listed != null && isListed(cluster, Reachability.parse(listed.bootstrap()))
                ? Optional.of(new Inventory(facts(), terminal))
                : Optional.empty();
    }

    private InventoryFacts facts() {
        return listed.inventory().orElseThrow();
    }

    /**
     * True if the inventory's brokers belong to this cluster. A client may reach them under another name or on another
     * listener; then the cluster id and a host must match, because a copy of the cluster elsewhere can have the same
     * id.
     */
    private boolean isListed(Cluster cluster, List<HostPort> brokers) {
        if (!Collections.disjoint(brokers, Reachability.parse(servers))) {
            return true;
        }

        List<String> hosts = brokers.stream().map(HostPort::host).toList();
        DescribeClusterResult reached = cluster.admin.describeCluster();
        return listed.id().equals(cluster.await(reached.clusterId()))
                && cluster.await(reached.nodes()).stream().anyMatch(node -> hosts.contains(node.host()));
    }

    private static Map<String, String> read(String file) throws IOException {
        return file == null ? Map.of() : SavedText.withHome(SavedText.properties(Path.of(file)));
    }

    protected void print(Table table) {
        print(table.rows(), table.lines());
    }

    /** Prints the result in one of its two forms. */
    protected void print(Object asJson, List<String> asText) {
        terminal.print(json, asJson, asText);
    }

    /** Prints the names that were deleted, and then fails with the reasons of the others. */
    protected void printDeleted(Cluster cluster, Map<String, KafkaFuture<Void>> answers) {
        List<String> deleted = new ArrayList<>();
        List<String> refused = new ArrayList<>();
        new TreeMap<>(answers).forEach((name, answer) -> {
            try {
                cluster.await(answer);
                deleted.add(name);
            } catch (KafkaException e) {
                refused.add("cannot delete " + name + ": " + Failure.describe(e));
            }
        });
        print(
                Table.object("deleted", deleted),
                deleted.stream().map(name -> "deleted " + name).toList());
        if (!refused.isEmpty()) {
            throw new Failure(String.join(". ", refused));
        }
    }
}
