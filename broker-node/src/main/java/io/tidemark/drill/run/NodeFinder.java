package io.tidemark.drill.run;

import io.tidemark.drill.DrillException;
import io.tidemark.drill.PartitionView;
import io.tidemark.drill.Waiting;
import io.tidemark.drill.plan.Layout;
import io.tidemark.drill.plan.NodeWords;
import io.tidemark.drill.plan.Step;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;

/** Finds the nodes that a step means in the current state of the cluster. */
final class NodeFinder {
    private static final int SETTLE_S = 90;

    private final DrillCluster cluster;
    private final Admins admins;
    private final Map<String, Set<Integer>> named = new HashMap<>();

    NodeFinder(DrillCluster cluster, Admins admins) {
        this.cluster = cluster;
        this.admins = admins;
    }

    /** Returns the nodes of a step, and remembers the name that it gives them. Throws DrillException if no node matches. */
    Set<Integer> find(Step step) {
        return find(step, Set.of());
    }

    /** Like {@link #find(Step)}, but takes other nodes for the roles of those that earlier steps will have removed. */
    Set<Integer> find(Step step, Set<Integer> gone) {
        Set<Integer> nodes = new TreeSet<>();
        step.nodeWords().forEach(words -> nodes.addAll(find(words, gone)));
        if (!step.as().isEmpty()) {
            named.put(step.as(), nodes);
        }
        return nodes;
    }

    private Set<Integer> find(String words, Set<Integer> gone) {
        NodeWords meant = NodeWords.of(words, named.keySet());
        Set<Integer> nodes = switch (meant.kind()) {
            case NAME -> named.get(meant.argument());
            case ID -> Set.of(Integer.valueOf(meant.argument()));
            case PLACE -> cluster.layout().places().get(meant.argument());
            case ALL_BROKERS -> cluster.brokers();
            case ALL_CONTROLLERS -> cluster.controllers();
            case ALL_NODES -> new TreeSet<>(cluster.nodes());
            case ACTIVE_CONTROLLER -> Set.of(successor(actingController(), cluster.controllers(), gone));
            case COORDINATOR -> Set.of(successor(coordinator(meant.argument()), cluster.brokers(), gone));
            case OTHER_CONTROLLERS -> {
                Set<Integer> others = cluster.controllers();
                others.remove(actingController());
                yield others;
            }
            default -> replicas(meant, gone);
        };
        if (nodes.isEmpty()) {
            throw new DrillException("no node matches '" + words + "' now");
        }
        return nodes;
    }

    /** True if the active controller shares its rack with a broker. */
    boolean isLedFromSite() {
        Layout layout = cluster.layout();
        return layout.brokers().stream().map(layout::rackOf).anyMatch(layout.rackOf(actingController())::equals);
    }

    private int actingController() {
        int[] leader = {-1};
        Waiting.until("an active controller", SETTLE_S, () -> {
            admins.check();
            try {
                leader[0] = admins.actingController();
            } catch (DrillException e) {
                return false;
            }
            return leader[0] >= 0;
        });
        return leader[0];
    }

    private int coordinator(String transactionalId) {
        return admins.transaction(transactionalId).coordinatorId();
    }

    private Set<Integer> replicas(NodeWords meant, Set<Integer> gone) {
        TopicPartition partition = FaultInjector.partition(meant.argument());
        PartitionView view = admins.insistOnLook(List.of(partition.topic())).get(partition);
        if (view == null) {
            throw new DrillException("the cluster has no partition " + partition);
        }
        int leader = successor(view.leader(), view.isr(), gone);
        Set<Integer> nodes = new TreeSet<>();
        switch (meant.kind()) {
            case LEADER -> nodes.add(leader);
            case FOLLOWER ->
                view.isr().stream()
                        .filter(id -> id != leader && !gone.contains(id))
                        .findFirst()
                        .ifPresent(nodes::add);
            default -> {
                nodes.addAll(view.replicas());
                if (meant.kind() == NodeWords.Kind.FOLLOWERS) {
                    nodes.remove(leader);
                }
            }
        }
        nodes.remove(-1);
        return nodes;
    }

    private static int successor(int present, Collection<Integer> candidates, Set<Integer> gone) {
        return gone.contains(present)
                ? candidates.stream()
                        .filter(id -> !gone.contains(id))
                        .findFirst()
                        .orElse(present)
                : present;
    }
}
