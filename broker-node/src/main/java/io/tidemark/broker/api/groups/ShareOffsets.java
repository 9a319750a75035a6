package io.tidemark.broker.api.groups;

import com.google.common.collect.Lists;
import io.tidemark.broker.api.RowLimit;
import io.tidemark.broker.coordinator.group.GroupDemand;
import io.tidemark.broker.coordinator.share.GroupPersister;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.KafkaIds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DeleteShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DeleteShareGroupOffsetsResponse;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsResponse;
import org.apache.kafka.common.resource.ResourceType;

/** Describes, alters and deletes the start offsets of share groups (Q2.5), for the topics that the client may use. */
record ShareOffsets(GroupCalls calls, Supplier<ClusterImage> image) {
    private static final Errors DENIED = Errors.TOPIC_AUTHORIZATION_FAILED;

    void describe(Call call) {
        Map<String, DescribeShareGroupOffsetsRequestGroup> asked = new LinkedHashMap<>();
        ((DescribeShareGroupOffsetsRequest) call.body())
                .groups()
                .forEach(group -> asked.putIfAbsent(group.groupId(), group));
        List<CompletableFuture<DescribeShareGroupOffsetsResponseGroup>> rows = asked.values().stream()
                .map(group -> describe(call, group).exceptionally(failure -> failed(group, failure)))
                .toList();
        GroupCalls.respond(
                call,
                CompletableFuture.allOf(rows.toArray(CompletableFuture[]::new))
                        .thenApply(all ->
                                new DescribeShareGroupOffsetsResponse(new DescribeShareGroupOffsetsResponseData()
                                        .setGroups(rows.stream()
                                                .map(CompletableFuture::join)
                                                .map(row ->
                                                        row.setErrorMessage(GroupCalls.shortened(row.errorMessage())))
                                                .toList()))));
    }

    private CompletableFuture<DescribeShareGroupOffsetsResponseGroup> describe(
            Call call, DescribeShareGroupOffsetsRequestGroup group) {
        Rights rights = call.rights();
        if (!rights.may(AclOperation.DESCRIBE, ResourceType.GROUP, group.groupId())) {
            return CompletableFuture.failedFuture(Errors.GROUP_AUTHORIZATION_FAILED.exception());
        } else if (group.topics() == null) {
            return calls.ask(
                            call,
                            calls.onceSettled(
                                    calls.groups().returning(),
                                    (coordinator, context) -> coordinator.describeShareGroupAllOffsets(context, group)))
                    .thenApply(found -> found.setTopics(found.topics().stream()
                            .filter(topic -> rights.has(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.topicName()))
                            .toList()));
        } else if (RowLimit.tooMany(
                group.topics().stream()
                        .mapToLong(topic -> topic.partitions().size())
                        .sum(),
                image.get())) {
            return CompletableFuture.failedFuture(
                    Errors.INVALID_REQUEST.exception("the request names far more partitions than the cluster has"));
        }
        Map<Boolean, List<DescribeShareGroupOffsetsRequestTopic>> allowed = group.topics().stream()
                .collect(Collectors.partitioningBy(
                        topic -> rights.may(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.topicName())));
        return calls.ask(
                        call,
                        calls.onceSettled(
                                Lists.transform(allowed.get(true), DescribeShareGroupOffsetsRequestTopic::topicName),
                                (coordinator, context) -> coordinator.describeShareGroupOffsets(
                                        context, group.setTopics(allowed.get(true)))))
                .thenApply(found -> found.setTopics(Stream.concat(
                                found.topics().stream(),
                                allowed.get(false).stream().map(ShareOffsets::denied))
                        .toList()));
    }

    private static DescribeShareGroupOffsetsResponseGroup failed(
            DescribeShareGroupOffsetsRequestGroup group, Throwable failure) {
        ApiError error = ApiError.fromThrowable(GroupCalls.cause(failure));
        return new DescribeShareGroupOffsetsResponseGroup()
                .setGroupId(group.groupId())
                .setErrorCode(error.error().code())
                .setErrorMessage(error.message());
    }

    private static DescribeShareGroupOffsetsResponseTopic denied(DescribeShareGroupOffsetsRequestTopic topic) {
        return new DescribeShareGroupOffsetsResponseTopic()
                .setTopicName(topic.topicName())
                .setPartitions(topic.partitions().stream()
                        .map(index -> new DescribeShareGroupOffsetsResponsePartition()
                                .setPartitionIndex(index)
                                .setStartOffset(-1)
                                .setErrorCode(DENIED.code())
                                .setErrorMessage(DENIED.message()))
                        .toList());
    }

    void alter(Call call) {
        AlterShareGroupOffsetsRequestData asked = ((AlterShareGroupOffsetsRequest) call.body()).data();
        AlterShareGroupOffsetsRequestData allowed = new AlterShareGroupOffsetsRequestData().setGroupId(asked.groupId());
        AlterShareGroupOffsetsResponse.Builder response = new AlterShareGroupOffsetsResponse.Builder();
        Map<String, Uuid> ids = new HashMap<>();
        for (AlterShareGroupOffsetsRequestTopic topic : asked.topics()) {
            boolean may = call.rights().may(AclOperation.READ, ResourceType.TOPIC, topic.topicName());
            TopicState known = may ? image.get().topic(topic.topicName()) : null;
            ids.put(topic.topicName(), known == null ? Uuid.ZERO_UUID : KafkaIds.uuid(known.id()));
            AlterShareGroupOffsetsRequestTopic passed =
                    new AlterShareGroupOffsetsRequestTopic().setTopicName(topic.topicName());
            for (AlterShareGroupOffsetsRequestPartition row : topic.partitions()) {
                if (known == null || known.partition(row.partitionIndex()) == null) {
                    response.addPartition(
                            topic.topicName(),
                            row.partitionIndex(),
                            ids,
                            new ApiError(may ? Errors.UNKNOWN_TOPIC_OR_PARTITION : DENIED));
                } else {
                    passed.partitions()
                            .add(row.setStartOffset(
                                    row.startOffset() < 0 ? GroupPersister.NO_START : row.startOffset()));
                }
            }
            if (!passed.partitions().isEmpty()) {
                allowed.topics().add(passed);
            }
        }
        calls.answer(
                call,
                calls.onceSettled(
                        allowed.topics().stream()
                                .map(AlterShareGroupOffsetsRequestTopic::topicName)
                                .toList(),
                        calls.withinLimits(
                                GroupDemand.of(allowed),
                                (coordinator, context) ->
                                        coordinator.alterShareGroupOffsets(context, asked.groupId(), allowed))),
                done -> done.errorCode() == Errors.NONE.code()
                        ? response.merge(done, ids).build()
                        : new AlterShareGroupOffsetsResponse(
                                done.setErrorMessage(GroupCalls.shortened(done.errorMessage()))));
    }

    void delete(Call call) {
        DeleteShareGroupOffsetsRequestData asked = ((DeleteShareGroupOffsetsRequest) call.body()).data();
        DeleteShareGroupOffsetsRequestData allowed =
                new DeleteShareGroupOffsetsRequestData().setGroupId(asked.groupId());
        List<DeleteShareGroupOffsetsResponseTopic> rows = new ArrayList<>();
        asked.topics().stream()
                .map(DeleteShareGroupOffsetsRequestTopic::topicName)
                .distinct()
                .forEach(topic -> {
                    if (call.rights().may(AclOperation.READ, ResourceType.TOPIC, topic)) {
                        allowed.topics().add(new DeleteShareGroupOffsetsRequestTopic().setTopicName(topic));
                    } else {
                        rows.add(new DeleteShareGroupOffsetsResponseTopic()
                                .setTopicName(topic)
                                .setErrorCode(DENIED.code())
                                .setErrorMessage(DENIED.message()));
                    }
                });
        GroupCalls.Question<DeleteShareGroupOffsetsResponseData> deletion = (coordinator, context) -> coordinator
                .deleteShareGroupOffsets(context, allowed)
                .thenCompose(done -> deleteKept(asked.groupId(), done));
        List<String> names = Lists.transform(allowed.topics(), DeleteShareGroupOffsetsRequestTopic::topicName);
        calls.answer(call, calls.onceSettled(names, deletion), done -> {
            rows.addAll(done.responses());
            return new DeleteShareGroupOffsetsResponse(
                    done.errorCode() == Errors.NONE.code()
                            ? done.setResponses(rows)
                            : done.setErrorMessage(GroupCalls.shortened(done.errorMessage())));
        });
    }

    /**
     * Deletes the group's states that were kept for a restore (Q2.9). The group coordinator answers
     * UNKNOWN_TOPIC_OR_PARTITION for a restored topic that no member has read since.
     */
    private CompletableFuture<DeleteShareGroupOffsetsResponseData> deleteKept(
            String group, DeleteShareGroupOffsetsResponseData done) {
        CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
        for (DeleteShareGroupOffsetsResponseTopic row : done.responses()) {
            TopicState topic = image.get().topic(row.topicName());
            Errors error = Errors.forCode(row.errorCode());
            if (topic != null && (error == Errors.NONE || error == Errors.UNKNOWN_TOPIC_OR_PARTITION)) {
                all = all.thenCompose(before -> calls.groups()
                                .keptShareStates()
                                .delete(group, one -> one.id().equals(topic.id())))
                        .thenAccept(any -> {
                            if (any) {
                                row.setTopicId(KafkaIds.uuid(topic.id()))
                                        .setErrorCode(Errors.NONE.code())
                                        .setErrorMessage(null);
                            }
                        });
            }
        }
        return all.thenApply(deleted -> done);
    }
}
