package io.tidemark.broker.coordinator.group;

import com.google.common.base.Throwables;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ImmutableMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Multimap;
import io.tidemark.broker.core.mirror.driver.GroupCommit;
import io.tidemark.broker.core.mirror.driver.GroupCommit.Outcome;
import io.tidemark.broker.core.mirror.driver.GroupCommit.Result;
import io.tidemark.broker.core.mirror.driver.GroupCommit.Row;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.OffsetBatches;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/** Passes copied offsets from a mirror's driver to this broker's group coordinator, as an administrator's commit would (M25). */
public record CommitReceiver(
        Groups groups, Supplier<ClusterImage> image, Function<ApiKeys, AuthorizableRequestContext> self) {
    /** A group that takes longer fails, so that the others of its question get their results. */
    public static final long PATIENCE_MS = 4_000;

    /** Returns one result for each commit. Does not block. */
    public CompletableFuture<Result[]> receive(GroupCommit[] commits) {
        List<CompletableFuture<Result>> results = Stream.of(commits)
                .map(commit -> CompletableFuture.completedFuture(commit)
                        .thenCompose(this::apply)
                        .exceptionally(CommitReceiver::refused)
                        .completeOnTimeout(
                                Result.failed("its coordinator does not answer in time"),
                                PATIENCE_MS,
                                TimeUnit.MILLISECONDS))
                .toList();
        return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
                .thenApply(all -> results.stream().map(CompletableFuture::join).toArray(Result[]::new));
    }

    private static Result refused(Throwable failure) {
        Errors error = Errors.forException(failure);
        return switch (error) {
            case UNKNOWN_MEMBER_ID, NON_EMPTY_GROUP -> new Result(Outcome.BUSY, "");
            case GROUP_ID_NOT_FOUND -> Result.failed("a local group of another type has this id; delete it");
            case OFFSET_METADATA_TOO_LARGE -> Result.failed("raise offset.metadata.max.bytes to the source's value");
            case POLICY_VIOLATION ->
                Result.failed(Throwables.getRootCause(failure).getMessage());
            default -> Result.failed("its coordinator answers " + error);
        };
    }

    private CompletableFuture<Result> apply(GroupCommit commit) {
        GroupCoordinator coordinator = groups.coordinator().orElseThrow(Errors.NOT_COORDINATOR::exception);
        return (commit.share() ? startOffsets(coordinator, commit.group()) : committed(coordinator, commit.group()))
                .thenCompose(present -> {
                    Multimap<String, Row> changes = ArrayListMultimap.create();
                    boolean ahead = false;
                    for (Row row : commit.rows()) {
                        TopicState topic = image.get().topic(TopicId.parse(row.topicId()));
                        if (topic == null || groups.isSettling(topic.name())) {
                            throw Errors.UNKNOWN_TOPIC_ID.exception();
                        }
                        long offset = present.getOrDefault(new TopicPartition(topic.name(), row.partition()), -1L);
                        if (commit.replaces(row, offset)) {
                            changes.put(topic.name(), row);
                        } else {
                            ahead |= offset != row.offset();
                        }
                    }
                    Result result = new Result(ahead ? Outcome.AHEAD : Outcome.DONE, "");
                    return (commit.share()
                                    ? alter(coordinator, commit.group(), changes)
                                    : commit(coordinator, commit.group(), changes))
                            .thenApply(done -> result);
                });
    }

    private CompletableFuture<Map<TopicPartition, Long>> committed(GroupCoordinator coordinator, String group) {
        return coordinator
                .fetchOffsets(
                        self.apply(ApiKeys.OFFSET_FETCH),
                        new OffsetFetchRequestGroup().setGroupId(group).setTopics(null),
                        false)
                .thenApply(found -> byPartition(CommittedOffsets.ofConsumers(found)));
    }

    /** Fails if the group has members, which a switch must know even if no offset changes. */
    private CompletableFuture<Map<TopicPartition, Long>> startOffsets(GroupCoordinator coordinator, String group) {
        AuthorizableRequestContext context = self.apply(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS);
        return coordinator
                .shareGroupDescribe(context, List.of(group))
                .thenCompose(described -> {
                    requireNone(described.get(0).errorCode(), described.get(0).members());
                    return coordinator.describeShareGroupAllOffsets(
                            context,
                            new DescribeShareGroupOffsetsRequestGroup()
                                    .setGroupId(group)
                                    .setTopics(null));
                })
                .thenApply(found -> {
                    found.topics().forEach(topic -> topic.partitions().forEach(row -> check(row.errorCode())));
                    return byPartition(CommittedOffsets.ofQueue(found));
                });
    }

    private static Map<TopicPartition, Long> byPartition(List<CommittedOffsets.Offset> offsets) {
        return offsets.stream()
                .collect(Collectors.toMap(
                        one -> new TopicPartition(one.topic(), one.partition()),
                        CommittedOffsets.Offset::offset,
                        Math::max));
    }

    private CompletableFuture<Void> commit(GroupCoordinator coordinator, String group, Multimap<String, Row> changes) {
        if (changes.isEmpty()) {
            // Errors come with the partitions, so the answer to a commit without any would hide the members.
            return requireNoMembers(coordinator, List.of(group));
        }
        OffsetCommitRequestData request = new OffsetCommitRequestData().setGroupId(group);
        changes.asMap()
                .forEach((topic, rows) -> request.topics()
                        .add(new OffsetCommitRequestTopic()
                                .setName(topic)
                                .setTopicId(
                                        Uuid.fromString(rows.iterator().next().topicId()))
                                .setPartitions(rows.stream()
                                        .map(row -> new OffsetCommitRequestPartition()
                                                .setPartitionIndex(row.partition())
                                                .setCommittedOffset(row.offset())
                                                .setCommittedLeaderEpoch(row.leaderEpoch())
                                                .setCommittedMetadata(row.metadata()))
                                        .toList())));
        admit(GroupDemand.of(request));
        return coordinator
                .commitOffsets(self.apply(ApiKeys.OFFSET_COMMIT), request, BufferSupplier.NO_CACHING)
                .thenAccept(done ->
                        done.topics().forEach(topic -> topic.partitions().forEach(row -> check(row.errorCode()))))
                .exceptionallyCompose(
                        failure -> OffsetBatches.mayBeTooLarge(Errors.forException(failure)) && changes.size() > 1
                                ? commitInHalves(coordinator, group, changes)
                                : CompletableFuture.failedFuture(failure));
    }

    /** The driver divides the offsets for batches of the usual size, but this cluster may allow less. */
    private CompletableFuture<Void> commitInHalves(
            GroupCoordinator coordinator, String group, Multimap<String, Row> changes) {
        var halves = Lists.partition(List.copyOf(changes.entries()), (changes.size() + 1) / 2);
        return commit(coordinator, group, ImmutableMultimap.copyOf(halves.get(0)))
                .thenCompose(first -> commit(coordinator, group, ImmutableMultimap.copyOf(halves.get(1))));
    }

    /** Each protocol has its own call, which shows no members for a group of another one. */
    CompletableFuture<Void> requireNoMembers(GroupCoordinator coordinator, List<String> group) {
        AuthorizableRequestContext context = self.apply(ApiKeys.DESCRIBE_GROUPS);
        return CompletableFuture.allOf(
                coordinator
                        .describeGroups(context, group)
                        .thenAccept(found -> requireNone(
                                found.get(0).errorCode(), found.get(0).members())),
                coordinator
                        .consumerGroupDescribe(context, group)
                        .thenAccept(found -> requireNone(
                                found.get(0).errorCode(), found.get(0).members())),
                coordinator
                        .streamsGroupDescribe(context, group, false)
                        .thenAccept(found -> requireNone(
                                found.get(0).errorCode(), found.get(0).members())));
    }

    /** A coordinator that moves or loads names no members, and answers with a retriable error. */
    private static void requireNone(short errorCode, List<?> members) {
        if (Errors.forCode(errorCode).exception() instanceof RetriableException unknown) {
            throw unknown;
        } else if (!members.isEmpty()) {
            throw Errors.NON_EMPTY_GROUP.exception();
        }
    }

    private CompletableFuture<Void> alter(GroupCoordinator coordinator, String group, Multimap<String, Row> changes) {
        AlterShareGroupOffsetsRequestData request = new AlterShareGroupOffsetsRequestData().setGroupId(group);
        changes.asMap()
                .forEach((topic, rows) -> request.topics()
                        .add(new AlterShareGroupOffsetsRequestTopic()
                                .setTopicName(topic)
                                .setPartitions(rows.stream()
                                        .map(row -> new AlterShareGroupOffsetsRequestPartition()
                                                .setPartitionIndex(row.partition())
                                                .setStartOffset(row.offset()))
                                        .toList())));
        admit(GroupDemand.of(request));
        return coordinator
                .alterShareGroupOffsets(self.apply(ApiKeys.ALTER_SHARE_GROUP_OFFSETS), group, request)
                .thenAccept(done -> {
                    check(done.errorCode());
                    done.responses().forEach(topic -> topic.partitions().forEach(row -> check(row.errorCode())));
                });
    }

    private void admit(GroupDemand demand) {
        groups.room().admit(demand).ifPresent(refusal -> {
            throw refusal;
        });
    }

    private static void check(short errorCode) {
        Errors.forCode(errorCode).maybeThrow();
    }
}
