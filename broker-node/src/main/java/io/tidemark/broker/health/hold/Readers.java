package io.tidemark.broker.health.hold;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.tidemark.broker.coordinator.group.CommittedOffsets;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.SavedOffset;
import io.tidemark.model.metadata.TopicState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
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

    /**
     * Returns the groups that have nothing but their saved offsets in restored topics: the coordinator deletes a group
     * without offsets. Each has rested since the deletion of the topic.
     *
     * @param unlisted true for a group that this broker would coordinate, and does not have
     */
    static List<CommittedOffsets.Group> onlySaved(ClusterImage image, Predicate<String> unlisted, long restedBeforeMs) {
        ListMultimap<String, CommittedOffsets.Offset> offsets = ArrayListMultimap.create();
        for (TopicId id : image.undo().topicsWithOffsets()) {
            TopicState topic = image.topic(id);
            for (SavedOffset one :
                    topic == null ? List.<SavedOffset>of() : image.undo().offsets(id)) {
                if (one.timeMs() >= restedBeforeMs && unlisted.test(one.group())) {
                    offsets.put(
                            one.group(),
                            new CommittedOffsets.Offset(topic.name(), one.partition(), one.offset(), Long.MAX_VALUE));
                }
            }
        }
        return offsets.keySet().stream()
                .map(id -> new CommittedOffsets.Group(id, "classic", "Empty", false, true, offsets.get(id)))
                .toList();
    }

    /**
     * Subscribers need all of a partition of their topic in which they have no offset: it may be new, or its first record
     * may keep failing. So does an unknown offset.
     */
    private static Map<PartitionId, Long> positions(ClusterImage image, CommittedOffsets.Group group, boolean queue) {
        Map<PartitionId, Long> positions = new HashMap<>();
        group.offsets().stream()
                .collect(Collectors.groupingBy(CommittedOffsets.Offset::topic))
                .forEach((name, offsets) -> {
                    TopicState topic = image.topic(name);
                    if (topic == null) {
                        return;
                    }
                    if (queue || group.subscribes()) {
                        topic.partitions().forEach(partition -> positions.put(partition.id(), 0L));
                    }
                    offsets.forEach(one ->
                            positions.put(new PartitionId(topic.id(), one.partition()), Math.max(0, one.offset())));
                });
        return positions;
    }
}
