package io.tidemark.node.check;

import io.tidemark.config.HostPort;
import io.tidemark.config.NodeConfig;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.node.HealthServer;
import io.tidemark.node.Page;
import io.tidemark.node.Threads;
import io.tidemark.tls.Operator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Adds the pages to a health port with which the operator's commands examine a node. A node connects only to the addresses of its own
 * cluster, whatever a caller names, so that nobody can use it to explore a network.
 */
public final class CheckPages {
    public static final String PROFILE = "/check/profile";
    public static final String CLOCK = "/check/clock";
    public static final String DISKS = "/check/disks";
    public static final String REACH = "/check/reach";
    public static final String SPEED = "/check/speed";
    public static final String STORE = "/check/store";
    public static final String EVIDENCE = "/check/evidence";
    public static final String LATENCY = "/check/latency";
    static final String BYTES = "/check/bytes";

    private CheckPages() {}

    /** Adds the pages of a running node. It knows the controllers from its file, and the brokers from the metadata. */
    public static void add(HealthServer server, NodeConfig node, Supplier<ClusterImage> image) {
        add(
                server,
                node,
                false,
                address -> Stream.concat(
                                node.voters().stream().map(voter -> new HostPort(voter.host(), voter.port())),
                                image.get().brokers().values().stream()
                                        .flatMap(broker -> broker.endpoints().stream())
                                        .map(endpoint -> new HostPort(endpoint.host(), endpoint.port())))
                        .anyMatch(address::equals));
        server.addForOperator(EVIDENCE, query -> Evidence.ofProcess().page(query.get("name")));
    }

    /** @param isOwn tells whether an address belongs to the node's cluster */
    public static void add(HealthServer server, NodeConfig node, boolean standIn, Predicate<HostPort> isOwn) {
        server.addForOperator(PROFILE, new Trials(query -> NodeProfile.read(node, standIn)));
        server.addForOperator(CLOCK, query -> Page.Answer.json(200, System.currentTimeMillis()));
        server.addForOperator(
                DISKS,
                new Trials(query ->
                        node.directories().stream().map(DiskTimes::measure).toList()));
        // An address of another cluster is left out of the answer.
        server.addForOperator(
                REACH,
                new Trials(query -> Threads.inParallel(
                        addresses(query, "to").stream().filter(isOwn).toList(), "check", NetworkTrials::reach)));
        server.addForOperator(
                SPEED,
                new Trials(query -> addresses(query, "from").stream()
                        .filter(isOwn)
                        .findFirst()
                        .map(from -> NetworkTrials.speed(from, Operator.of(node)))
                        .orElse(new LinkSpeed(0, "that health port is not registered in this node's cluster"))));
        server.addForOperator(BYTES, CheckPages::bytes);
    }

    private static List<HostPort> addresses(Map<String, String> query, String name) {
        return Stream.of(query.getOrDefault(name, "").split(",", -1))
                .map(HostPort::parse)
                .distinct()
                .toList();
    }

    private static Page.Answer bytes(Map<String, String> query) {
        String count = query.getOrDefault("count", "");
        return count.matches("\\d{1,7}") && Integer.parseInt(count) <= NetworkTrials.MOST_BYTES
                ? Page.Answer.text(200, "x".repeat(Integer.parseInt(count)))
                : Page.Answer.text(400, "count must be a number of up to " + NetworkTrials.MOST_BYTES + "\n");
    }
}
