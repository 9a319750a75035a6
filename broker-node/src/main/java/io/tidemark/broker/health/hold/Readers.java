package io.tidemark.broker.health.hold;

import io.tidemark.broker.coordinator.group.CommittedOffsets;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.TopicState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Selects the groups for which deletion waits: all queues, and the groups that have had a member lately (G2.21). */
final class Readers {
    static final long LONGEST_REST_MS = TimeUnit.DAYS.toMillis(7);

    private Readers() {}

    /**
     * Returns the slowest such group of each partition.
     *
     * @param resting the groups that have had neither a member nor a commit for {@link #LONGEST_REST_MS}
     */
    static Map<PartitionId, HoldQuery.Reader> slowest(
            ClusterImage image, List<CommittedOffsets.Group> groups, Set<String> resting) {
        Map<PartitionId, HoldQuery.Reader> slowest = new HashMap<>();
        for (CommittedOffsets.Group group : groups) {
            boolean queue = group.type().equals("share");
            if (queue || !resting.contains(group.id())) {
                positions(image, group, queue)
                        .forEach((id, offset) -> slowest.merge(
                                id, new HoldQuery.Reader(group.id(), queue, offset), HoldQuery.Reader::slower));
            }
        }
        return slowest;
    }

    /**
     * True if a reading of the groups between these two images lists their offsets in the topic. Those in a deleted topic
     * are put aside, and the asker may know of its deletion or its return earlier or later than the coordinator.
     */
    static boolean areListed(TopicId topic, ClusterImage before, ClusterImage after) {
        return before.topic(topic) != null
                && after.topic(topic) != null
                && Objects.equals(before.undo().deletion(topic), after.undo().deletion(topic));
    }

    /** A queue needs all of a partition that was added to its topic while no worker ran. So does an unknown offset. */
    private static Map<PartitionId, Long> positions(ClusterImage image, CommittedOffsets.Group group, boolean queue) {
        Map<PartitionId, Long> positions = new HashMap<>();
        group.offsets().stream()
                .collect(Collectors.groupingBy(CommittedOffsets.Offset::topic))
                .forEach((name, offsets) -> {
                    TopicState topic = image.topic(name);
                    if (topic == null) {
                        return;
                    }
                    if (queue) {
                        topic.partitions().forEach(partition -> positions.put(partition.id(), 0L));
                    }
                    offsets.forEach(one ->
                            positions.put(new PartitionId(topic.id(), one.partition()), Math.max(0, one.offset())));
                });
        return positions;
    }
}
