package io.tidemark.quorum.core.balance;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Remembers the partitions that the controller has just placed, so that evening out takes older ones. Their loads are
 * not known yet, and clients that are just finding a leader cope badly with its change. Immutable.
 *
 * @param seen the image of the last pass; null before the first
 * @param targets the brokers that could get replicas in the last pass
 * @param sinceMs when a pass first saw each new partition; monotonic
 */
record NewPartitions(ClusterImage seen, Set<Integer> targets, Map<PartitionId, Long> sinceMs) {
    static final NewPartitions UNKNOWN = new NewPartitions(null, Set.of(), Map.of());

    private static final long NEW_MS = 10 * 60_000L;

    /** Sets {@link PlannedPartition#isNew}, and returns the memory for the next pass. */
    NewPartitions mark(Layout layout, long nowMs) {
        List<Node> joined = layout.targets.stream()
                .filter(node -> !targets.contains(node.id))
                .toList();
        Map<PartitionId, Long> stillNew = new HashMap<>();
        for (PlannedPartition part : seen == null ? List.<PlannedPartition>of() : layout.parts) {
            PartitionId id = part.state.id();
            // Any change ends the grace, such as an operator's unpinning.
            if (part.state.partitionEpoch() == 0 && wasPlacedWith(joined, part, layout)) {
                Long firstMs = seen.partition(id) == null ? Long.valueOf(nowMs) : sinceMs.get(id);
                if (firstMs != null && nowMs - firstMs < NEW_MS) {
                    stillNew.put(id, firstMs);
                    part.isNew = true;
                }
            }
        }
        return new NewPartitions(
                layout.image, layout.targets.stream().map(node -> node.id).collect(Collectors.toSet()), stillNew);
    }

    /** False if a broker has joined since the topic was placed: that broker gets its share at once. */
    private static boolean wasPlacedWith(List<Node> joined, PlannedPartition part, Layout layout) {
        for (Node node : joined) {
            if (!layout.topicsOf(node).containsKey(part.topic.id())) {
                return false;
            }
        }
        return true;
    }
}
