package io.tidemark.quorum.status;

import com.google.common.base.Joiner;
import io.tidemark.model.Quantities;
import io.tidemark.model.codec.Json;
import io.tidemark.node.ClusterCommand;
import io.tidemark.quorum.status.NodeDiff.Difference;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * How a cluster differs from its inventory.
 *
 * @param equal true only if everything was compared, and nothing differs
 * @param restart the nodes that need a restart
 * @param unknown why the cluster's members could not be compared; null if they were
 */
record ClusterDiff(boolean equal, List<Integer> restart, List<NodeDiff> nodes, String unknown) implements Json.Output {
    private static final int NOT_COMPARED = 2;

    /** @param members the role of each node that the active controller knows */
    static ClusterDiff of(List<Launch> launches, Map<Integer, String> members) {
        Map<Integer, NodeDiff> nodes = new TreeMap<>();
        members.forEach((id, role) -> nodes.put(
                id,
                new NodeDiff(id, role, Launch.UNKNOWN, false, List.of(Difference.of("member", "yes", "no")), null)));
        for (Launch launch : launches) {
            NodeDiff node = NodeDiff.of(launch);
            nodes.put(
                    node.id(), members.containsKey(node.id()) ? node : node.with(Difference.of("member", "no", "yes")));
        }
        return ofNodes(List.copyOf(nodes.values()), null);
    }

    static ClusterDiff withoutMembers(List<Launch> launches, String reason) {
        return ofNodes(
                launches.stream()
                        .map(NodeDiff::of)
                        .sorted(Comparator.comparingInt(NodeDiff::id))
                        .toList(),
                "it is unknown which nodes the cluster has: " + reason);
    }

    private static ClusterDiff ofNodes(List<NodeDiff> nodes, String unknown) {
        return new ClusterDiff(
                unknown == null
                        && nodes.stream().allMatch(node -> node.differences().isEmpty() && node.unknown() == null),
                nodes.stream().filter(NodeDiff::restart).map(NodeDiff::id).toList(),
                nodes,
                unknown);
    }

    /** Returns the warning of {@code health}, if a roll would change a node. */
    static Optional<String> pendingRoll(List<Launch> launches) {
        List<Integer> ids = launches.stream()
                .filter(NodeDiff::awaitsRoll)
                .map(Launch::id)
                .sorted()
                .toList();
        return ids.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "a roll is pending: the inventory or the installed version has changed since the start of "
                                + (ids.size() == 1 ? "node " : "nodes ")
                                + Joiner.on(", ").join(ids) + "; see: "
                                + ClusterCommand.of("diff"));
    }

    int exitStatus() {
        return unknown != null || nodes.stream().anyMatch(node -> node.unknown() != null)
                ? NOT_COMPARED
                : equal ? 0 : 1;
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        int same = 0;
        for (NodeDiff node : nodes) {
            String name = (node.role() == null ? "node" : node.role()) + " " + node.id();
            if (!node.differences().isEmpty()) {
                lines.add(name + (node.restart() ? " needs a restart" : " differs") + " (now -> inventory):");
                node.differences().forEach(difference -> lines.add("  " + difference.words()));
            } else if (node.unknown() == null) {
                same++;
            }
            if (node.unknown() != null) {
                lines.add(name + " could not be compared: " + node.unknown());
            }
        }
        if (unknown != null) {
            lines.add(unknown);
        }
        lines.add(
                equal
                        ? "no difference: " + Quantities.count(same, "node")
                        : same + " of " + nodes.size() + " nodes show no difference");
        if (!restart.isEmpty()) {
            lines.add("to apply the inventory: "
                    + ClusterCommand.of("roll " + Joiner.on(' ').join(restart)));
        }
        return lines;
    }
}
