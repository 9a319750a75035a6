package io.tidemark.tool.check.rules;

import io.tidemark.common.check.Finding;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.node.check.DiskTimes;
import io.tidemark.node.check.LinkSpeed;
import io.tidemark.node.check.NodeProfile;
import io.tidemark.node.check.Reach;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All that is known about a cluster and its machines. The maps have a node's id as their key, and lack the nodes that were not measured.
 *
 * @param controllerIds all controllers, also those that have not answered
 * @param image empty if no controller has answered
 * @param portless the nodes that are stopped, and for which no stand-in listens
 * @param dataBytes the size of each running broker's logs
 * @param topicRates the bytes a second that producers have written to each topic, on average since the brokers' starts
 * @param reaches the result of each node's connections to the others
 * @param speeds the speed with which each broker receives from the others
 * @param fromHere the result of the command's own connections to the advertised addresses, by address
 */
public record Survey(
        long nowMs,
        List<Integer> controllerIds,
        ClusterImage image,
        Map<Integer, NodeProfile> nodes,
        Set<Integer> portless,
        Map<Integer, Long> dataBytes,
        Map<String, Double> topicRates,
        Map<Integer, List<DiskTimes>> diskTimes,
        Map<Integer, List<Reach>> reaches,
        Map<Integer, Map<Integer, LinkSpeed>> speeds,
        Map<Integer, Clock> clocks,
        Map<String, Reach> fromHere) {
    private static final int MOST_NAMES = 6;

    /** A node's clock is {@code aheadMs} ahead of the command's, give or take {@code errorMs}. */
    public record Clock(long aheadMs, long errorMs) {
        long earliestMs() {
            return aheadMs - errorMs;
        }

        long latestMs() {
            return aheadMs + errorMs;
        }
    }

    /** Returns a survey whose maps are still to be filled. */
    public static Survey empty(long nowMs, List<Integer> controllerIds, ClusterImage image) {
        return new Survey(
                nowMs,
                controllerIds,
                image,
                new TreeMap<>(),
                new ConcurrentSkipListSet<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                new TreeMap<>());
    }

    /** Applies all rules. */
    public List<Finding> findings() {
        return Stream.of(
                        DiskRules.judge(this),
                        RetentionRule.judge(this),
                        ProcessRules.judge(this),
                        NetworkRules.judge(this),
                        ReplicaRules.judge(this),
                        SiteRules.judge(this))
                .flatMap(List::stream)
                .toList();
    }

    public List<NodeProfile> brokers() {
        return nodes.values().stream().filter(node -> node.broker() != null).toList();
    }

    Stream<NodeProfile.Controller> controllers() {
        return nodes.values().stream().map(NodeProfile::controller).filter(Objects::nonNull);
    }

    /** Returns the nodes of each machine. A node whose machine is unknown counts as having one of its own. */
    public Collection<List<NodeProfile>> machines() {
        return nodes.keySet().stream()
                .collect(Collectors.groupingBy(
                        this::machineOf, TreeMap::new, Collectors.mapping(nodes::get, Collectors.toList())))
                .values();
    }

    String machineOf(int id) {
        NodeProfile node = nodes.get(id);
        return node == null || node.process().machine().isEmpty()
                ? "node " + id
                : node.process().machine();
    }

    /** Returns a name such as "broker 1". */
    public static String name(NodeProfile node) {
        return (node.broker() == null ? "controller " : node.controller() == null ? "broker " : "node ") + node.id();
    }

    /** Joins the first few names, and counts the others. */
    static String some(Collection<?> names) {
        int named = names.size() > MOST_NAMES ? MOST_NAMES - 1 : MOST_NAMES;
        List<String> shown =
                new ArrayList<>(names.stream().limit(named).map(String::valueOf).toList());
        if (names.size() > named) {
            shown.add(names.size() - named + " more");
        }
        int last = shown.size() - 1;
        return last == 0 ? shown.get(0) : String.join(", ", shown.subList(0, last)) + " and " + shown.get(last);
    }
}
