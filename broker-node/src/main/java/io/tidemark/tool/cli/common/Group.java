package io.tidemark.tool.cli.common;

import io.tidemark.model.Lag;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;

/**
 * A consumer, streams or share group with its committed offsets. All types are described as consumer groups, so that
 * the {@code group} commands can treat them alike.
 *
 * @param unfinished the lag of a share group, which may be done with records beyond its offsets; else empty
 */
public record Group(
        ConsumerGroupDescription description, Map<TopicPartition, Long> offsets, Map<TopicPartition, Long> unfinished) {
    private static final String OFFSETS = "__consumer_offsets";

    public static List<GroupListing> all(Cluster cluster) {
        return cluster.await(cluster.admin.listGroups().all()).stream()
                .sorted(Comparator.comparing(GroupListing::groupId))
                .toList();
    }

    public static Group named(Cluster cluster, String name) {
        return find(cluster, name)
                .orElseThrow(() -> Failure.unknown(
                        "group",
                        name,
                        all(cluster).stream().map(GroupListing::groupId).toList()));
    }

    public static Optional<Group> find(Cluster cluster, String name) {
        try {
            // Kafka 3 describes an unknown group as dead.
            return Optional.of(ofAnyType(cluster, name))
                    .filter(group -> group.description.groupState() != GroupState.DEAD);
        } catch (GroupIdNotFoundException e) {
            return Optional.empty();
        } catch (org.apache.kafka.common.errors.TimeoutException e) {
            throw new Failure("the group " + name + " has no coordinator"
                    + (cluster.topicNames(true).contains(OFFSETS)
                            ? Causes.ofRefusals(cluster, OFFSETS)
                            : ", because the cluster cannot create " + OFFSETS
                                    + "; it needs as many brokers as offsets.topic.replication.factor says, and has "
                                    + cluster.liveBrokers().size()));
        } catch (AuthorizationException e) {
            throw new Failure("the group " + name + ": " + Failure.describe(e));
        }
    }

    private static Group ofAnyType(Cluster cluster, String name) {
        try {
            ConsumerGroupDescription description = describe(cluster, name);
            Map<TopicPartition, Long> offsets = new TreeMap<>(Cluster.ORDER);
            offsets.putAll(cluster.groupOffsets().committed(name));
            return new Group(description, offsets, Map.of());
        } catch (GroupIdNotFoundException e) {
            return ShareGroups.describe(cluster, name);
        }
    }

    private static ConsumerGroupDescription describe(Cluster cluster, String name) {
        try {
            return cluster.await(
                            cluster.admin.describeConsumerGroups(List.of(name)).all())
                    .get(name);
        } catch (GroupIdNotFoundException e) {
            return StreamsGroups.describe(cluster, name);
        }
    }

    public String name() {
        return description.groupId();
    }

    public boolean isShareGroup() {
        return description.type() == GroupType.SHARE;
    }

    /** The group must have an offset in the partition. */
    public Lag lag(TopicPartition partition, Lag.Bounds log, Lag.Unread first, long nowMs) {
        return Lag.of(offsets.get(partition), log, first, nowMs)
                .atMost(unfinished.getOrDefault(partition, Long.MAX_VALUE));
    }

    public List<String> topics() {
        return offsets.keySet().stream().map(TopicPartition::topic).distinct().toList();
    }

    public Map<TopicPartition, MemberDescription> owners() {
        Map<TopicPartition, MemberDescription> owners = new HashMap<>();
        description
                .members()
                .forEach(member ->
                        member.assignment().topicPartitions().forEach(partition -> owners.put(partition, member)));
        return owners;
    }

    public void requireNoMembers() {
        description.members().stream().findFirst().ifPresent(member -> {
            throw new Failure("the group " + name() + " has "
                    + Text.count(description.members().size(), "member") + ", such as " + member.clientId() + " at "
                    + member.host() + "; stop them first");
        });
    }
}
