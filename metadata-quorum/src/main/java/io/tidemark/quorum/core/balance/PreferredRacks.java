package io.tidemark.quorum.core.balance;

import io.tidemark.model.metadata.MoveReason;
import io.tidemark.model.metadata.RackSettings;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Sorts the replicas of partitions by {@code preferred.leader.racks} (RK9). Elections follow that order, so the leaders
 * move to the first rack, and stay there while it has a replica in sync. No records are copied.
 */
final class PreferredRacks {
    private static final String WHY = "sorts the replicas by " + RackSettings.PREFERRED;

    /** Most partitions that one broker takes over in one pass. Hundreds at once would hold up its loops. */
    private static final int MOST_TAKEOVERS = 25;

    private PreferredRacks() {}

    /** Plans one exchange for each partition that is out of order. The controller sorts the rest with it. */
    static void plan(Layout layout) {
        Map<Node, Integer> takeovers = new HashMap<>();
        for (PlannedPartition part : layout.parts) {
            if (layout.isFull()) {
                return;
            } else if (part.prefersRacks() && part.isAtRest()) {
                exchange(part)
                        .filter(move -> takeovers.merge(move.to(), 1, Integer::sum) <= MOST_TAKEOVERS)
                        .ifPresent(layout::plan);
            }
        }
    }

    /** Finds the first replica that has a better one behind it. Of equal ones, a broker that is not slow wins, and then the one with the fewest leaders. */
    private static Optional<Move> exchange(PlannedPartition part) {
        for (int place = 0; place < part.replicas.length; place++) {
            Node from = part.replicas[place];
            Node best = Stream.of(part.replicas)
                    .skip(place)
                    .min(Comparator.comparingInt(part::rank)
                            .thenComparing(node -> node.slow)
                            .thenComparingDouble(node -> node.load(Load.LEADERS)))
                    .orElseThrow();
            if (part.rank(best) < part.rank(from)) {
                return Optional.of(new Move(part, from, best, MoveReason.LEADERS, WHY));
            }
        }
        return Optional.empty();
    }
}
