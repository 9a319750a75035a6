package io.tidemark.tool.cli.common;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberAssignment;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupMemberAssignment;
import org.apache.kafka.clients.admin.StreamsGroupMemberDescription;
import org.apache.kafka.clients.admin.StreamsGroupSubtopologyDescription;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * Describes a streams group as a consumer group, whose members own the partitions that their active tasks read.
 * {@link Group} falls back on it, so that the {@code group} commands handle both alike.
 */
final class StreamsGroups {
    private StreamsGroups() {}

    /** Throws GroupIdNotFoundException unless a streams group has that name. */
    static ConsumerGroupDescription describe(Cluster cluster, String name) {
        StreamsGroupDescription group;
        try {
            group = cluster.await(
                            cluster.admin.describeStreamsGroups(List.of(name)).all())
                    .get(name);
        } catch (UnsupportedVersionException e) {
            throw new GroupIdNotFoundException(name);
        }
        Map<String, List<TopicDescription>> sources = new HashMap<>();
        for (StreamsGroupSubtopologyDescription part : group.subtopologies()) {
            Set<String> topics = new HashSet<>(part.sourceTopics());
            topics.addAll(part.repartitionSourceTopics().keySet());
            sources.put(part.subtopologyId(), cluster.topics(topics));
        }
        return new ConsumerGroupDescription(
                name,
                false,
                group.members().stream().map(member -> member(member, sources)).toList(),
                group.assignorName().orElse(""),
                GroupType.STREAMS,
                group.groupState(),
                group.coordinator(),
                group.authorizedOperations(),
                Optional.of(group.groupEpoch()),
                Optional.of(group.targetAssignmentEpoch()));
    }

    private static MemberDescription member(
            StreamsGroupMemberDescription member, Map<String, List<TopicDescription>> sources) {
        Set<TopicPartition> partitions = new HashSet<>();
        for (StreamsGroupMemberAssignment.TaskIds tasks : member.assignment().activeTasks()) {
            for (TopicDescription topic : sources.getOrDefault(tasks.subtopologyId(), List.of())) {
                // A subtopology has as many tasks as its largest topic has partitions.
                tasks.partitions().stream()
                        .filter(task -> task < topic.partitions().size())
                        .forEach(task -> partitions.add(new TopicPartition(topic.name(), task)));
            }
        }
        return new MemberDescription(
                member.memberId(),
                member.instanceId(),
                member.rackId(),
                member.clientId(),
                member.clientHost(),
                new MemberAssignment(partitions),
                Optional.empty(),
                Optional.of(member.memberEpoch()),
                Optional.empty());
    }
}
