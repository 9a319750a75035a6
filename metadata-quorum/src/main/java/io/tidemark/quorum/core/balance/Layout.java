package io.tidemark.quorum.core.balance;

import io.tidemark.model.MonoTime;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.BalanceReport;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.HeapUse;
import io.tidemark.model.metadata.MoveReason;
import io.tidemark.model.metadata.Obstacle;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.RackSettings;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The balancer's model of the cluster as it will be after all moves, those under way and those planned so far. {@link
 * Planner} builds one for each pass from the image and the reported loads. Each step adds its moves with {@link #plan},
 * so that later steps see their effect.
 */
final class Layout {
    /** Bounds the time of a pass. The next pass plans further. */
    static final int MOST_MOVES = 200;

    final ClusterImage image;
    final SortedMap<Integer, Node> nodes = new TreeMap<>();
    /** The brokers that may receive replicas: present, and not retiring. */
    final List<Node> targets;

    final List<PlannedPartition> parts = new ArrayList<>();
    final List<Move> running = new ArrayList<>();
    final List<Move> planned = new ArrayList<>();

    /** The mean of each {@link Load} for one target, by ordinal. */
    private final double[] means = new double[Load.values().length];
    /** The replicas of each topic on a broker; counted on first use. */
    private final Map<Node, Map<TopicId, Integer>> topics = new HashMap<>();

    /** The racks that have a broker which does not retire, present or not. */
    private final Set<String> lasting = new HashSet<>();

    Layout(ClusterImage image, Loads loads, MonoTime now) {
        this.image = image;
        Function<Integer, Node> create = id -> new Node(id, image, loads.of(image.broker(id), now));
        image.brokers().keySet().forEach(id -> nodes.computeIfAbsent(id, create));
        for (TopicState topic : image.allTopics()) {
            List<String> preferred = RackSettings.preferred(image, topic.name());
            for (PartitionState state : topic.partitions()) {
                add(new PlannedPartition(topic, state, preferred, loads), create);
            }
        }
        nodes.values().forEach(node -> node.room.shareOut(node.report == null ? Map.of() : node.report.bytes()));
        nodes.values().stream()
                .filter(node -> node.rack != null && !node.retiring)
                .forEach(node -> lasting.add(node.rack));
        targets = nodes.values().stream()
                .filter(node -> node.present && !node.retiring)
                .toList();
        if (targets.stream().allMatch(node -> node.capacity() > 0)) {
            double meanDisk =
                    targets.stream().mapToLong(Node::capacity).average().orElse(1);
            targets.forEach(node -> node.size = node.capacity() / meanDisk);
        }
        for (Load load : Load.values()) {
            means[load.ordinal()] =
                    nodes.values().stream().mapToDouble(node -> node.load(load)).sum() / Math.max(1, targets.size());
        }
    }

    private void add(PlannedPartition part, Function<Integer, Node> create) {
        PartitionState state = part.state;
        int place = 0;
        for (Integer id : state.replicas()) {
            Node node = nodes.computeIfAbsent(id, create);
            if (state.isr().size() < state.replicas().size() && !state.isr().contains(id)) {
                node.room.catchesUp(part, node.holds(part));
            }
            if (state.removing().contains(id)) {
                node.leaving += part.bytes;
                node.heapRoom -= HeapUse.weightOfReplica(part.topic.name());
            } else {
                put(part, place++, node);
            }
        }
        part.replicas[0].count(Load.OF_LEADERS, part, 1);
        parts.add(part);
        if (state.placing().moving()) {
            running.add(new Move(
                    part,
                    nodes.get(state.removing().get(0)),
                    nodes.get(state.adding().get(0)),
                    state.placing().move()));
        }
    }

    private static void put(PlannedPartition part, int place, Node node) {
        part.replicas[place] = node;
        node.parts.add(part);
        node.used += part.bytes;
        node.heapRoom -= HeapUse.weightOfReplica(part.topic.name());
        node.count(Load.OF_REPLICAS, part, 1);
    }

    void plan(Move move) {
        apply(move);
        planned.add(move);
    }

    /** Shows the effect of a move that needs no admission. */
    void apply(Move move) {
        PlannedPartition part = move.part();
        Node from = move.from();
        part.replicas[0].count(Load.OF_LEADERS, part, -1);
        if (move.reason() == MoveReason.LEADERS) {
            int place = part.placeOf(from);
            part.replicas[part.placeOf(move.to())] = from;
            part.replicas[place] = move.to();
        } else {
            topicsOf(from).merge(part.topic.id(), -1, Integer::sum);
            topicsOf(move.to()).merge(part.topic.id(), 1, Integer::sum);
            part.directory =
                    move.to().room.take(part, Evacuation.limit(move.reason())).orElseThrow();
            put(part, part.placeOf(from), move.to());
            from.parts.remove(part);
            from.used -= part.bytes;
            from.leaving += part.bytes;
            from.count(Load.OF_REPLICAS, part, -1);
        }
        part.replicas[0].count(Load.OF_LEADERS, part, 1);
        part.movable = false;
    }

    boolean racksAllow(PlannedPartition part, Node from, Node to) {
        return part.keepsWantedRacks(from, to)
                && (part.keepsSpread(from.rack, to.rack) || !lasting.contains(from.rack));
    }

    boolean isFull() {
        return planned.size() >= MOST_MOVES;
    }

    Map<TopicId, Integer> topicsOf(Node node) {
        return topics.computeIfAbsent(
                node,
                first -> node.parts.stream()
                        .collect(Collectors.toMap(part -> part.topic.id(), part -> 1, Integer::sum)));
    }

    double mean(Load load) {
        return means[load.ordinal()];
    }

    /**
     * Returns the growth of the sum of squares of relative loads if the broker gains (1) or loses (-1) the partition.
     */
    double growth(Load load, Node node, PlannedPartition part, int sign) {
        // A load whose gaps are all too small to close must not outweigh the others.
        double scale = Math.max(mean(load), load.finest() / LoadEqualizer.BEGINS);
        double change = sign * load.of(part);
        return change * (2 * node.load(load) + change) / node.weight(load) / (scale * scale);
    }

    double growth(List<Load> loads, Node node, PlannedPartition part, int sign) {
        double sum = 0;
        for (Load load : loads) {
            sum += growth(load, node, part, sign);
        }
        return sum;
    }

    String topicOf(PlannedPartition part) {
        return part.topic.hidden()
                ? (part.topic.deleted() ? BalanceReport.DELETED : "")
                        + image.undo().deletion(part.topic.id()).name()
                : part.topic.name();
    }

    /** @param words the rest of a sentence that begins with the partition */
    Obstacle obstacle(PlannedPartition part, String words) {
        return new Obstacle(topicOf(part), part.state.id().partition(), words);
    }
}
