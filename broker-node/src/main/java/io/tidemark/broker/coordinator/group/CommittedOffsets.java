package io.tidemark.broker.coordinator.group;

import com.google.common.base.Strings;
import com.google.common.collect.Lists;
import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.MonoClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * Reads the offsets of all groups that this broker coordinates, for the measurement of their lag and for cuts.
 * Blocks; one thread at a time.
 *
 * <p>After a failed write, Kafka's coordinator lists the entries that it has reverted twice, so repetitions are
 * dropped.
 */
public final class CommittedOffsets {
    private static final long PATIENCE_MS = 5_000;

    /** Requests of members wait behind at most this many reads. */
    private static final int GROUPS_AT_A_TIME = 100;

    /** @param unfinished the records that a share group has yet to finish; Long.MAX_VALUE for other groups */
    public record Offset(String topic, int partition, long offset, long unfinished, int leaderEpoch, String metadata) {
        public Offset(String topic, int partition, long offset, long unfinished) {
            this(topic, partition, offset, unfinished, -1, "");
        }
    }

    /**
     * @param subscribes false if the group has never had a member, as its consumers choose their partitions themselves
     * @param known false if the offsets cannot be read now: the partitions of the last reading then have the offset -1
     */
    public record Group(
            String id, String type, String state, boolean subscribes, boolean known, List<Offset> offsets) {}

    /** @param complete false if some groups are being loaded, and may be missing */
    public record Reading(List<Group> groups, boolean complete) {}

    private final Groups groups;
    private final AuthorizableRequestContext self;
    private List<ListedGroup> listed = List.of();
    private Map<String, List<Offset>> last = Map.of();

    public CommittedOffsets(Groups groups, AuthorizableRequestContext self) {
        this.groups = groups;
        this.self = self;
    }

    public Reading read() {
        return read(type -> true, List.of());
    }

    /**
     * Reads only the groups of some types, such as "share".
     *
     * @param forgotten topics in which a share group may have start offsets that its coordinator does not list
     */
    public Reading read(Predicate<String> types, List<TopicState> forgotten) {
        GroupCoordinator coordinator = groups.coordinator().orElse(null);
        if (coordinator == null) {
            return new Reading(List.of(), true);
        }
        // One partition that is loading fails the whole list. The groups of the last list are then read.
        ListGroupsResponseData list = orNull(coordinator.listGroups(self, new ListGroupsRequestData()))
                .join();
        boolean complete = list != null && list.errorCode() == Errors.NONE.code();
        listed = complete
                ? list.groups().stream()
                        .filter(group -> types.test(group.groupType()))
                        .distinct()
                        .toList()
                : listed;
        List<Group> found = new ArrayList<>();
        MonoTime deadline = MonoClock.SYSTEM.now().plus(PATIENCE_MS);
        for (List<ListedGroup> some : Lists.partition(listed, GROUPS_AT_A_TIME)) {
            List<CompletableFuture<Group>> reads = some.stream()
                    .map(group -> read(coordinator, group, forgotten, deadline))
                    .toList();
            reads.forEach(read -> found.add(read.join()));
        }
        last = found.stream().collect(Collectors.toMap(Group::id, Group::offsets, (one, again) -> one));
        return new Reading(found, complete);
    }

    private CompletableFuture<Group> read(
            GroupCoordinator coordinator, ListedGroup group, List<TopicState> forgotten, MonoTime deadline) {
        String id = group.groupId();
        CompletableFuture<List<Offset>> offsets = MonoClock.SYSTEM.now().ms() > deadline.ms()
                ? CompletableFuture.completedFuture(null)
                : group.groupType().equals("share")
                        ? startOffsets(coordinator, id, forgotten)
                        : coordinator
                                .fetchOffsets(
                                        self,
                                        new OffsetFetchRequestGroup()
                                                .setGroupId(id)
                                                .setTopics(null),
                                        false)
                                .thenApply(groups.savedOffsets()::extend)
                                .thenApply(CommittedOffsets::ofConsumers);
        List<Offset> before = last.getOrDefault(id, List.of());
        return orNull(offsets)
                .thenApply(read -> new Group(
                        id,
                        group.groupType(),
                        group.groupState(),
                        !group.protocolType().isEmpty(),
                        read != null,
                        read != null
                                ? read.stream().distinct().toList()
                                : before.stream()
                                        .map(old -> new Offset(old.topic(), old.partition(), -1, Long.MAX_VALUE))
                                        .toList()));
    }

    private CompletableFuture<List<Offset>> startOffsets(
            GroupCoordinator coordinator, String group, List<TopicState> forgotten) {
        DescribeShareGroupOffsetsRequestGroup all =
                new DescribeShareGroupOffsetsRequestGroup().setGroupId(group).setTopics(null);
        CompletableFuture<List<Offset>> known =
                coordinator.describeShareGroupAllOffsets(self, all).thenApply(CommittedOffsets::ofQueue);
        if (forgotten.isEmpty()) {
            return known;
        }
        List<DescribeShareGroupOffsetsRequestTopic> topics = forgotten.stream()
                .map(topic -> new DescribeShareGroupOffsetsRequestTopic()
                        .setTopicName(topic.name())
                        .setPartitions(IntStream.range(0, topic.partitions().size())
                                .boxed()
                                .toList()))
                .toList();
        return known.thenCombine(
                coordinator.describeShareGroupOffsets(self, all.duplicate().setTopics(topics)),
                (some, more) ->
                        Stream.concat(some.stream(), ofQueue(more).stream()).toList());
    }

    static List<Offset> ofConsumers(OffsetFetchResponseGroup group) {
        Errors.forCode(group.errorCode()).maybeThrow();
        return group.topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .filter(row -> row.committedOffset() >= 0)
                        .map(row -> new Offset(
                                topic.name(),
                                row.partitionIndex(),
                                row.committedOffset(),
                                Long.MAX_VALUE,
                                row.committedLeaderEpoch(),
                                Strings.nullToEmpty(row.metadata()))))
                .toList();
    }

    /** A row with an error has the offset -1, and so an unknown lag. */
    static List<Offset> ofQueue(DescribeShareGroupOffsetsResponseGroup group) {
        Errors.forCode(group.errorCode()).maybeThrow();
        return group.topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .filter(row -> row.errorCode() != Errors.NONE.code() || row.startOffset() >= 0)
                        .map(row -> new Offset(
                                topic.topicName(),
                                row.partitionIndex(),
                                row.errorCode() == Errors.NONE.code() ? row.startOffset() : -1,
                                row.lag() < 0 ? Long.MAX_VALUE : row.lag())))
                .toList();
    }

    private static <T> CompletableFuture<T> orNull(CompletableFuture<T> read) {
        return read.exceptionally(failure -> null).completeOnTimeout(null, PATIENCE_MS, TimeUnit.MILLISECONDS);
    }
}
