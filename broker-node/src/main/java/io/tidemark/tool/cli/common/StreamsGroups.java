package io.tidemark.tool.cli.common;

import com.google.common.collect.Maps;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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

/**
 * Describes a streams group as a consumer group, whose members own the partitions that their active tasks read.
 * {@link Group} falls back on it, so that the {@code group} commands handle both alike.
 */
final class StreamsGroups {
    private StreamsGroups() {}

    /** Returns those of the groups that are streams groups. */
    static Map<String, ConsumerGroupDescription> describe(Cluster cluster, Set<String> names) {
        Map<String, StreamsGroupDescription> groups = Group.askFor(
                cluster, names, ids -> cluster.admin.describeStreamsGroups(ids).describedGroups());
        Set<String> read = groups.values().stream()
                .flatMap(group -> group.subtopologies().stream())
                .flatMap(StreamsGroups::sourcesOf)
                .collect(Collectors.toSet());
        Map<String, TopicDescription> topics = Maps.uniqueIndex(cluster.topics(read), TopicDescription::name);
        return Maps.transformEntries(groups, (name, group) -> of(name, group, topics));
    }

    private static Stream<String> sourcesOf(StreamsGroupSubtopologyDescription part) {
        return Stream.concat(part.sourceTopics().stream(), part.repartitionSourceTopics().keySet().stream());
    }

    private static ConsumerGroupDescription of(
            String name, StreamsGroupDescription group, Map<String, TopicDescription> topics) {
        Map<String, List<TopicDescription>> sources = new HashMap<>();
        for (StreamsGroupSubtopologyDescription part : group.subtopologies()) {
            sources.put(
                    part.subtopologyId(),
                    sourcesOf(part).map(topics::get).filter(Objects::nonNull).toList());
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
