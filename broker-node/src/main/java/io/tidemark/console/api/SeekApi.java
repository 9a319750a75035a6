package io.tidemark.console.api;

import com.google.common.base.Strings;
import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import io.tidemark.broker.coordinator.group.Groups;
import io.tidemark.broker.health.lag.GroupLag;
import io.tidemark.console.cluster.KafkaCalls;
import io.tidemark.console.cluster.OffsetLookup;
import io.tidemark.console.cluster.User;
import io.tidemark.console.http.Refusal;
import io.tidemark.console.http.Request;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.KafkaIds;
import io.tidemark.node.OffsetBatches;
import io.tidemark.node.Position;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Serves {@code /api/v1/groups/G/seek}: resets the offsets of a group without members, as {@code tidemark group seek}
 * does. GET previews the effect, and POST commits the offsets.
 */
record SeekApi(Sources sources) {
    /**
     * @param topic null for all topics in which the group has offsets
     * @param partition null for all of the topic
     * @param from the offset that the group must still have, so that a skip passes only the record that the user has
     *     seen; null for any
     */
    record Seek(String to, String topic, Integer partition, Long from, String confirm) {}

    /**
     * @param skipped and {@code repeated}: offsets that the group does not read, or reads again, where it had an offset
     * @param time null unless the group moves to a time
     * @param hiddenTopics the number of the group's topics that stay, because the user may not describe them
     */
    record Effect(int partitions, long skipped, long repeated, int withoutOffset, Understood time, int hiddenTopics) {}

    private record Plan(List<Move> moves, Understood time, int hiddenTopics) {}

    /** @param from negative if the group has no offset */
    private record Move(TopicState topic, int partition, long from, long to) {}

    /** Changes nothing. */
    Effect preview(User user, Request request) {
        GroupLag group =
                new GroupApi(sources).sample(user, request, false).groups().get(0);
        int partition = (int) request.number("partition", -1, Integer.MAX_VALUE);
        Seek seek = new Seek(
                request.text("to", ""), request.text("topic", null), partition < 0 ? null : partition, null, null);
        return effect(plan(user, group, seek, request.zone()));
    }

    Effect seek(User user, Request request) {
        Seek seek = request.json(Seek.class);
        GroupApi groups = new GroupApi(sources);
        GroupLag group = groups.sample(user, request, true).groups().get(0);
        Done.confirm(group.id(), seek.confirm());
        Plan plan = plan(user, group, seek, request.zone());
        List<Move> moves = plan.moves();
        int size = OffsetBatches.offsetsPerRequest(
                group.id(), moves.stream().map(move -> move.topic().name()));
        int done = 0;
        try {
            for (List<Move> step : Lists.partition(moves, size)) {
                commit(user, group, step);
                done += step.size();
            }
            groups.sample(user, request, true);
        } catch (Refusal e) {
            throw done == 0
                    ? e
                    : new Refusal(
                            e.status(),
                            done + " of " + moves.size() + " offsets were set, and then: " + e.getMessage());
        }
        sources.lag().forget();
        return effect(plan);
    }

    /** Checks all rights and finds all offsets first, so that a refusal changes nothing. */
    private Plan plan(User user, GroupLag group, Seek seek, ZoneId zone) {
        user.need(AclOperation.READ, ResourceType.GROUP, group.id());
        GroupApi.needNoMembers(group);
        if (seek.partition() != null && seek.topic() == null) {
            throw Refusal.badInput("name the topic of the partition " + seek.partition());
        }
        Position to = Position.parse(Strings.nullToEmpty(seek.to()).strip(), zone, Refusal::badInput);
        Map<String, List<GroupLag.OfPartition>> committed = new TreeMap<>();
        group.topics().forEach(topic -> committed.put(topic.topic(), topic.partitions()));
        List<Move> moves = new ArrayList<>();
        Map<OffsetLookup, Map<Integer, Long>> found = new IdentityHashMap<>();
        Set<String> names = seek.topic() == null ? Sets.filter(committed.keySet(), user::topic) : Set.of(seek.topic());
        for (String name : names) {
            TopicState topic = user.needTopic(AclOperation.READ, name);
            Map<Integer, Long> before = new HashMap<>();
            committed.getOrDefault(name, List.of()).forEach(row -> before.put(row.partition(), row.committed()));
            OffsetLookup lookup = new OffsetLookup(sources.kafka(), user, topic, (partition, why) -> {
                throw Refusal.unavailable(topic.name() + "-" + partition + ": " + why);
            });
            found.put(lookup, targets(lookup, seek.partition(), to));
            found.get(lookup)
                    .forEach((partition, offset) ->
                            moves.add(new Move(topic, partition, before.getOrDefault(partition, -1L), offset)));
        }
        if (moves.isEmpty()) {
            throw Refusal.badInput("the group " + group.id() + " has no offsets; name a topic");
        } else if (seek.from() != null && moves.stream().anyMatch(move -> move.from() != seek.from())) {
            throw new Refusal(
                    409, "nothing was changed: the group " + group.id() + " is no longer at the offset " + seek.from());
        }
        return new Plan(
                moves, Understood.of(to, zone, found), seek.topic() == null ? committed.size() - names.size() : 0);
    }

    private static Map<Integer, Long> targets(OffsetLookup lookup, Integer only, Position to) {
        TopicState topic = lookup.topic();
        Map<Integer, Long> ends = lookup.ends(
                only == null
                        ? Placement.numbers(topic)
                        : List.of(Placement.find(topic, only).id().partition()),
                to.isOffset() ? IsolationLevel.READ_UNCOMMITTED : IsolationLevel.READ_COMMITTED);
        ends.forEach((partition, end) -> {
            if (to.isOffset() && to.offset() > end) {
                throw Refusal.badInput(
                        topic.name() + "-" + partition + " ends at the offset " + end + ", before " + to.offset());
            }
        });
        return lookup.at(to, ends);
    }

    private void commit(User user, GroupLag group, List<Move> moves) {
        int coordinator = Groups.coordinatorIn(user.image(), group.id());
        String deed = "move the group " + group.id();
        Collection<List<Move>> byTopic = moves.stream()
                .collect(Collectors.groupingBy(move -> move.topic().id()))
                .values();
        if (group.type().equals("share")) {
            AlterShareGroupOffsetsRequestData data = new AlterShareGroupOffsetsRequestData().setGroupId(group.id());
            byTopic.forEach(some -> data.topics()
                    .add(new AlterShareGroupOffsetsRequestTopic()
                            .setTopicName(some.get(0).topic().name())
                            .setPartitions(some.stream()
                                    .map(move -> new AlterShareGroupOffsetsRequestPartition()
                                            .setPartitionIndex(move.partition())
                                            .setStartOffset(move.to()))
                                    .toList())));
            AlterShareGroupOffsetsResponseData response = sources.kafka()
                    .change(
                            user,
                            coordinator,
                            new AlterShareGroupOffsetsRequest.Builder(data).build(),
                            AlterShareGroupOffsetsResponseData.class);
            KafkaCalls.check(deed, response.errorCode(), response.errorMessage());
            response.responses()
                    .forEach(topic -> topic.partitions()
                            .forEach(row -> KafkaCalls.check(deed, row.errorCode(), row.errorMessage())));
        } else {
            OffsetCommitRequestData data = new OffsetCommitRequestData().setGroupId(group.id());
            byTopic.forEach(some -> data.topics()
                    .add(new OffsetCommitRequestTopic()
                            .setTopicId(KafkaIds.uuid(some.get(0).topic().id()))
                            .setPartitions(some.stream()
                                    .map(move -> new OffsetCommitRequestPartition()
                                            .setPartitionIndex(move.partition())
                                            .setCommittedOffset(move.to()))
                                    .toList())));
            sources.kafka()
                    .change(
                            user,
                            coordinator,
                            new OffsetCommitRequest(data, ApiKeys.OFFSET_COMMIT.latestVersion(false)),
                            OffsetCommitResponseData.class)
                    .topics()
                    .forEach(topic -> topic.partitions().forEach(row -> KafkaCalls.check(deed, row.errorCode(), null)));
        }
    }

    private static Effect effect(Plan plan) {
        List<Move> moves = plan.moves();
        List<Move> known = moves.stream().filter(move -> move.from() >= 0).toList();
        return new Effect(
                moves.size(),
                known.stream()
                        .mapToLong(move -> Math.max(0, move.to() - move.from()))
                        .sum(),
                known.stream()
                        .mapToLong(move -> Math.max(0, move.from() - move.to()))
                        .sum(),
                moves.size() - known.size(),
                plan.time(),
                plan.hiddenTopics());
    }
}
