package io.tidemark.node;

import com.google.common.base.Splitter;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import io.tidemark.config.QuorumRpc;
import io.tidemark.config.QuorumVoter;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Says where the nodes of a cluster are, for every command that reaches them. The scripts read the inventory once, and pass what
 * {@code tidemark cluster resolve} prints in the variable {@value #VARIABLE}. A node's file gives the same value.
 *
 * @param id empty while the cluster is not formatted
 * @param brokers the brokers of the inventory, with the addresses for clients
 * @param healthPorts lacks the nodes without a fixed health port
 */
public record ResolvedCluster(
        String id,
        QuorumRpc rpc,
        List<QuorumVoter> controllers,
        List<QuorumVoter> brokers,
        List<QuorumVoter> healthPorts,
        Optional<InventoryFacts> inventory) {
    public static final String VARIABLE = "TIDEMARK_RESOLVED";

    /** Describes a cluster without an inventory. */
    public static ResolvedCluster of(
            String id, QuorumRpc rpc, List<QuorumVoter> controllers, List<QuorumVoter> healthPorts) {
        return new ResolvedCluster(id, rpc, controllers, List.of(), healthPorts, Optional.empty());
    }

    /** Returns the cluster that the script of this process has resolved, if it has. */
    public static Optional<ResolvedCluster> ofProcess() {
        return Optional.ofNullable(System.getenv(VARIABLE)).map(ResolvedCluster::parse);
    }

    /** Each line has a key, a space and a value. The key of a list comes once for each item. */
    public static ResolvedCluster parse(String text) {
        ListMultimap<String, String> lines = ArrayListMultimap.create();
        text.lines()
                .map(Splitter.on(' ').limit(2)::splitToList)
                .forEach(line -> lines.put(line.getFirst(), line.getLast()));
        ListMultimap<Integer, Path> directories = ArrayListMultimap.create();
        lines.get("directory").stream()
                .map(Splitter.on(' ').limit(2)::splitToList)
                .forEach(line -> directories.put(Integer.valueOf(line.getFirst()), Path.of(line.getLast())));
        InventoryFacts facts = new InventoryFacts(
                Path.of(Iterables.getOnlyElement(lines.get("inventory"))),
                lines.get("script"),
                lines.get("login").stream().map(Path::of).findFirst(),
                lines.get("local").stream().map(Integer::valueOf).toList(),
                directories);
        return new ResolvedCluster(
                Iterables.getOnlyElement(lines.get("id")),
                QuorumRpc.valueOf(Iterables.getOnlyElement(lines.get("rpc")).toUpperCase(Locale.ROOT)),
                addresses(lines.get("controller")),
                addresses(lines.get("broker")),
                addresses(lines.get("health")),
                Optional.of(facts));
    }

    private static List<QuorumVoter> addresses(List<String> each) {
        return each.stream().flatMap(one -> QuorumVoter.parseList(one).stream()).toList();
    }

    /** Returns the brokers' addresses as a client's {@code bootstrap.servers}. */
    public String bootstrap() {
        return String.join(",", brokers.stream().map(QuorumVoter::address).toList());
    }

    /** Returns the health ports of the nodes that are not only controllers. */
    public List<QuorumVoter> healthOfBrokers() {
        return healthPorts.stream()
                .filter(port -> has(brokers, port.id()) || !has(controllers, port.id()))
                .toList();
    }

    /** Names the nodes of the inventory that no command can ask, if there are any. */
    public void noteUnasked(PrintStream err) {
        List<String> unasked = Stream.concat(controllers.stream(), brokers.stream())
                .filter(node -> !has(healthPorts, node.id()))
                .map(node -> String.valueOf(node.id()))
                .toList();
        inventory
                .filter(_ -> !unasked.isEmpty())
                .ifPresent(facts -> err.println(
                        "not asked, because they have no fixed port for health and metrics (set ROLE health.port=PORT in "
                                + facts.file() + "): " + String.join(" ", unasked)));
    }

    public static boolean has(List<QuorumVoter> nodes, int id) {
        return nodes.stream().anyMatch(node -> node.id() == id);
    }
}
