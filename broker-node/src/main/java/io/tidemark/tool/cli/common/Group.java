package io.tidemark.tool.cli.common;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.tidemark.common.client.GroupOffsets;
import io.tidemark.model.Lag;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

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
        return named(cluster, List.of(name)).getFirst();
    }

    /** Returns the groups in the order of their names. Throws Failure if one does not exist. */
    public static List<Group> named(Cluster cluster, List<String> names) {
        Map<String, Group> found = find(cluster, names);
        for (String name : names) {
            if (!found.containsKey(name)) {
                throw Failure.unknown(
                        "group",
                        name,
                        all(cluster).stream().map(GroupListing::groupId).toList());
            }
        }
        return names.stream().map(found::get).toList();
    }

    public static Optional<Group> find(Cluster cluster, String name) {
        return Optional.ofNullable(find(cluster, List.of(name)).get(name));
    }

    /** Returns those of the groups that exist, by their sorted names. They share each request to a coordinator. */
    public static Map<String, Group> find(Cluster cluster, Collection<String> names) {
        Set<String> wanted = Set.copyOf(names);
        Map<String, ConsumerGroupDescription> described = new HashMap<>(askFor(
                cluster,
                wanted,
                ids -> cluster.admin.describeConsumerGroups(ids).describedGroups()));
        described.putAll(StreamsGroups.describe(cluster, Sets.difference(wanted, described.keySet())));
        Map<String, Group> groups = new TreeMap<>();
        askFor(cluster, described.keySet(), ids -> {
                    var answers = cluster.admin.listConsumerGroupOffsets(
                            Maps.toMap(ids, _ -> new ListConsumerGroupOffsetsSpec()));
                    return Maps.toMap(ids, answers::partitionsToOffsetAndMetadata);
                })
                .forEach((name, stored) -> {
                    Map<TopicPartition, Long> offsets = new TreeMap<>(Cluster.ORDER);
                    offsets.putAll(GroupOffsets.offsetsOf(stored));
                    groups.put(name, new Group(described.get(name), offsets, Map.of()));
                });
        groups.putAll(ShareGroups.describe(cluster, Sets.difference(wanted, groups.keySet())));
        // Kafka 3 describes an unknown group as dead.
        groups.values().removeIf(group -> group.description.groupState() == GroupState.DEAD);
        return groups;
    }

    /** Makes one call for all these groups, unless there are none. Leaves out those that are unknown or of another type. */
    static <T> Map<String, T> askFor(
            Cluster cluster, Set<String> names, Function<Set<String>, Map<String, KafkaFuture<T>>> call) {
        Map<String, T> found = new HashMap<>();
        if (!names.isEmpty()) {
            new TreeMap<>(call.apply(Set.copyOf(names)))
                    .forEach((name, answer) -> await(cluster, name, answer).ifPresent(value -> found.put(name, value)));
        }
        return found;
    }

    private static <T> Optional<T> await(Cluster cluster, String name, KafkaFuture<T> answer) {
        try {
            return Optional.of(cluster.await(answer));
        } catch (GroupIdNotFoundException | UnsupportedVersionException e) {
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
