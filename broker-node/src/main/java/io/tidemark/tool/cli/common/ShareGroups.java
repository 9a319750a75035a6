package io.tidemark.tool.cli.common;

import com.google.common.collect.Maps;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.MemberAssignment;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.clients.admin.ShareMemberDescription;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;

/**
 * Describes a share group as a consumer group, whose committed offsets are its start offsets. {@link Group} falls back
 * on it, so that the {@code group} commands handle both alike.
 */
final class ShareGroups {
    private ShareGroups() {}

    /** Returns those of the groups that are share groups. */
    static Map<String, Group> describe(Cluster cluster, Set<String> names) {
        Map<String, ShareGroupDescription> groups = Group.askFor(
                cluster, names, ids -> cluster.admin.describeShareGroups(ids).describedGroups());
        return Maps.transformEntries(
                Group.askFor(cluster, groups.keySet(), ids -> {
                    var answers =
                            cluster.admin.listShareGroupOffsets(Maps.toMap(ids, _ -> new ListShareGroupOffsetsSpec()));
                    return Maps.toMap(ids, answers::partitionsToOffsetInfo);
                }),
                (name, offsets) -> of(name, groups.get(name), offsets));
    }

    private static Group of(
            String name, ShareGroupDescription group, Map<TopicPartition, SharePartitionOffsetInfo> offsets) {
        Map<TopicPartition, Long> starts = new TreeMap<>(Cluster.ORDER);
        Map<TopicPartition, Long> unfinished = new HashMap<>();
        offsets.forEach((partition, stored) -> {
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
