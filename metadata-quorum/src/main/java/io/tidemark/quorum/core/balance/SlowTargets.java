package io.tidemark.quorum.core.balance;

import io.tidemark.model.metadata.MoveReason;
import io.tidemark.model.metadata.Obstacle;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Keeps the balancer from making a broker with slow disks a leader (R7.115). A follower writes all records of a fetch
 * at once, but a leader writes for each request, so it falls behind first. A new broker's speed shows only while it
 * copies. So {@link Planner} lets this class correct the running moves in each pass.
 */
final class SlowTargets {
    private SlowTargets() {}

    /** Marks the slow brokers. If they are half of all or more, that is the usual speed of this cluster. */
    static void mark(Layout layout, Consumer<Obstacle> obstacles) {
        List<Node> slow = layout.targets.stream()
                .filter(node -> node.report != null && node.report.slow())
                .toList();
        if (2 * slow.size() < layout.targets.size()) {
            for (Node node : slow) {
                node.slow = true;
                obstacles.accept(new Obstacle(
                        "broker " + node.id + " writes slowly, so the balancer gives it no leaders; check its disks"));
            }
        }
    }

    /** Returns other preferred leaders for the partitions that a running move would give to a slow broker to lead. */
    static List<Move> otherLeaders(Layout layout) {
        List<Move> changes = new ArrayList<>();
        for (Move move : layout.running) {
            PlannedPartition part = move.part();
            if (move.to().slow && part.replicas[0] == move.to()) {
                Stream.of(part.replicas)
                        .filter(node -> node.present
                                && !node.slow
                                && !node.retiring
                                && part.state.isr().contains(node.id))
                        .min(Comparator.comparingDouble(node -> layout.growth(Load.OF_LEADERS, node, part, 1)))
                        .map(node -> new Move(
                                part,
                                move.to(),
                                node,
                                MoveReason.LEADERS,
                                "keeps broker " + move.to().id + " from leading, because it writes slowly"))
                        .ifPresent(change -> {
                            layout.apply(change);
                            changes.add(change);
                        });
            }
        }
        return changes;
    }
}
