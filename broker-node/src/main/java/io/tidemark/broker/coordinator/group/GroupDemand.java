package io.tidemark.broker.coordinator.group;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.TopicState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ObjectSerializationCache;

/**
 * The items that a request would leave in a group, with their weights. A weight is at most that of the record which the
 * request causes, so a client that repeats itself needs no further room.
 */
public final class GroupDemand {
    /** The coordinator has written the record of a request by then, or has failed to. */
    private static final long WRITE_MS = 10_000;

    private static final AtomicLong NAMELESS = new AtomicLong();

    final String group;

    /** Empty if the request cannot make the group grow. */
    final Map<GroupItem, Integer> items = new HashMap<>();

    /** Null unless the request is one of a member that joins or subscribes. */
    GroupItem member;

    /** For so long the items count without a record. */
    long claimMs = WRITE_MS;

    private GroupDemand(String group) {
        this.group = group;
    }

    public static GroupDemand of(OffsetCommitRequestData commit) {
        GroupDemand demand = new GroupDemand(commit.groupId());
        commit.topics()
                .forEach(topic -> topic.partitions()
                        .forEach(row -> demand.addOffset(topic.name(), row.partitionIndex(), row.committedMetadata())));
        return demand;
    }

    public static GroupDemand of(TxnOffsetCommitRequestData commit) {
        GroupDemand demand = new GroupDemand(commit.groupId());
        commit.topics()
                .forEach(topic -> topic.partitions()
                        .forEach(row -> demand.addOffset(topic.name(), row.partitionIndex(), row.committedMetadata())));
        return demand;
    }

    /** A classic member has no record before the end of its first rebalance; see {@link GroupRoom#joined}. */
    public static GroupDemand of(JoinGroupRequestData join) {
        GroupDemand demand = new GroupDemand(join.groupId());
        int bytes = join.protocols().stream()
                .mapToInt(protocol -> protocol.name().length() + protocol.metadata().length)
                .sum();
        // Clients offer two protocols, and the record has only the chosen one.
        demand.addMember(join.memberId(), bytes / 2 / GroupItem.OPAQUE_BYTES);
        demand.claimMs += (long) Math.max(0, join.rebalanceTimeoutMs()) + Math.max(0, join.sessionTimeoutMs());
        return demand;
    }

    public static GroupDemand of(ConsumerGroupHeartbeatRequestData beat) {
        GroupDemand demand = new GroupDemand(beat.groupId());
        demand.addSubscriber(beat.memberId(), beat.memberEpoch(), beat.subscribedTopicNames());
        return demand;
    }

    public static GroupDemand of(ShareGroupHeartbeatRequestData beat, ClusterImage image) {
        GroupDemand demand = new GroupDemand(beat.groupId());
        demand.addSubscriber(beat.memberId(), beat.memberEpoch(), beat.subscribedTopicNames());
        if (demand.member != null && beat.subscribedTopicNames() != null) {
            demand.items.put(
                    GroupItem.SHARE_PARTITIONS,
                    beat.subscribedTopicNames().stream()
                            .distinct()
                            .map(image::topic)
                            .filter(Objects::nonNull)
                            .map(TopicState::partitions)
                            .mapToInt(List::size)
                            .sum());
        }
        return demand;
    }

    public static GroupDemand of(StreamsGroupHeartbeatRequestData beat) {
        GroupDemand demand = new GroupDemand(beat.groupId());
        demand.addSubscriber(beat.memberId(), beat.memberEpoch(), null);
        if (demand.member != null && beat.topology() != null) {
            int bytes = beat.topology().size(new ObjectSerializationCache(), beat.highestSupportedVersion());
            demand.items.put(GroupItem.TOPOLOGY, bytes / 2 / GroupItem.TEXT_BYTES);
        }
        return demand;
    }

    public static GroupDemand of(AlterShareGroupOffsetsRequestData change) {
        GroupDemand demand = new GroupDemand(change.groupId());
        demand.items.put(
                GroupItem.SHARE_PARTITIONS,
                change.topics().stream()
                        .mapToInt(topic -> topic.partitions().size())
                        .sum());
        return demand;
    }

    private void addOffset(String topic, int partition, String metadata) {
        items.put(GroupItem.offset(topic, partition), GroupItem.weightOfOffset(metadata));
    }

    /** A member joins with the epoch 0, and leaves with a negative one. {@code topics} is null if they are unchanged. */
    private void addSubscriber(String id, int epoch, List<String> topics) {
        if (epoch == 0 || (epoch > 0 && topics != null)) {
            int letters = topics == null
                    ? 0
                    : topics.stream().mapToInt(String::length).sum();
            addMember(id, letters / GroupItem.TEXT_BYTES);
        }
    }

    /** The coordinator gives an id to a member that has none. */
    private void addMember(String id, int furtherWeight) {
        member = GroupItem.member(id.isEmpty() ? "nameless " + NAMELESS.incrementAndGet() : id);
        items.put(member, 1 + furtherWeight);
    }
}
