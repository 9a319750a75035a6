package io.tidemark.tool.cli.common;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.MemberAssignment;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.clients.admin.ShareMemberDescription;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * Describes a share group as a consumer group, whose committed offsets are its start offsets. {@link Group} falls back
 * on it, so that the {@code group} commands handle both alike.
 */
final class ShareGroups {
    private ShareGroups() {}

    /** Throws GroupIdNotFoundException unless a share group has that name. */
    static Group describe(Cluster cluster, String name) {
        ShareGroupDescription group;
        try {
            group = cluster.await(
                            cluster.admin.describeShareGroups(List.of(name)).all())
                    .get(name);
        } catch (UnsupportedVersionException e) {
            throw new GroupIdNotFoundException(name);
        }
        Map<TopicPartition, Long> starts = new TreeMap<>(Cluster.ORDER);
        Map<TopicPartition, Long> unfinished = new HashMap<>();
        cluster.await(cluster.admin
                        .listShareGroupOffsets(Map.of(name, new ListShareGroupOffsetsSpec()))
                        .partitionsToOffsetInfo(name))
                .forEach((partition, stored) -> {
                    if (stored != null) {
                        starts.put(partition, stored.startOffset());
                        stored.lag().ifPresent(lag -> unfinished.put(partition, lag));
                    }
                });
        return new Group(
                new ConsumerGroupDescription(
                        name,
                        false,
                        group.members().stream().map(ShareGroups::member).toList(),
                        "",
                        GroupType.SHARE,
                        group.groupState(),
                        group.coordinator(),
                        group.authorizedOperations(),
                        Optional.of(group.groupEpoch()),
                        Optional.of(group.targetAssignmentEpoch())),
                starts,
                unfinished);
    }

    private static MemberDescription member(ShareMemberDescription member) {
        return new MemberDescription(
                member.consumerId(),
                Optional.empty(),
                member.rackId(),
                member.clientId(),
                member.host(),
                new MemberAssignment(member.assignment().topicPartitions()),
                Optional.empty(),
                Optional.of(member.memberEpoch()),
                Optional.empty());
    }
}
