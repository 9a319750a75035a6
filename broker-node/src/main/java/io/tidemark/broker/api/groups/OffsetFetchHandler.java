package io.tidemark.broker.api.groups;

import com.google.common.collect.Lists;
import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.net.Call;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.KafkaIds;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles OffsetFetch: returns the committed offsets of a group, or of several groups from version 8 on, for the
 * requested topics or for all. From version 10 on topics are identified by id.
 *
 * <p>In all versions, the coordinator receives the id of each topic. It then returns no offset that was committed for a
 * deleted topic of the same name, even if it has not removed that offset yet (B23).
 */
final class OffsetFetchHandler implements ApiHandler {
    private final Supplier<ClusterImage> image;
    private final GroupCalls calls;

    OffsetFetchHandler(Supplier<ClusterImage> image, GroupCalls calls) {
        this.image = image;
        this.calls = calls;
    }

    @Override
    public void handle(Call call) {
        OffsetFetchRequest request = (OffsetFetchRequest) call.body();
        boolean byId = OffsetFetchRequest.useTopicIds(request.version());
        List<CompletableFuture<OffsetFetchResponseGroup>> groups = new ArrayList<>();
        Set<String> whole = new HashSet<>();
        for (OffsetFetchRequestGroup group : request.groups()) {
            if (!call.rights().may(AclOperation.DESCRIBE, ResourceType.GROUP, group.groupId())) {
                groups.add(CompletableFuture.completedFuture(
                        OffsetFetchResponse.groupError(group, Errors.GROUP_AUTHORIZATION_FAILED, request.version())));
            } else if (OffsetFetchRequest.requestAllOffsets(group)) {
                // Once each: a short request must not ask for all offsets of a group a million times.
                if (whole.add(group.groupId())) {
                    groups.add(fetchAll(call, group, request.requireStable()));
                }
            } else {
                groups.add(fetch(call, group, byId, request.requireStable()));
            }
        }
        CompletableFuture.allOf(groups.toArray(CompletableFuture[]::new)).whenComplete((all, failure) -> {
            List<OffsetFetchResponseGroup> results = new ArrayList<>();
            groups.forEach(group -> results.add(group.join()));
            call.respond(new OffsetFetchResponse.Builder(results).build(request.version()));
        });
    }

    /** The returned future never fails: failures become errors in the response. */
    private CompletableFuture<OffsetFetchResponseGroup> ask(Call call, OffsetFetchRequestGroup group, boolean stable) {
        boolean all = OffsetFetchRequest.requestAllOffsets(group);
        List<String> names =
                all ? calls.groups().returning() : Lists.transform(group.topics(), OffsetFetchRequestTopics::name);
        return calls.ask(
                        call,
                        calls.onceSettled(
                                names, (coordinator, context) -> coordinator.fetchOffsets(context, group, stable)))
                .thenApply(
                        all
                                ? calls.groups().savedOffsets()::extend
                                : calls.groups().savedOffsets()::fill)
                .exceptionally(failure -> OffsetFetchResponse.groupError(
                        group,
                        Errors.forException(GroupCalls.cause(failure)),
                        call.body().version()));
    }

    private CompletableFuture<OffsetFetchResponseGroup> fetch(
            Call call, OffsetFetchRequestGroup group, boolean byId, boolean stable) {
        ClusterImage current = image.get();
        List<OffsetFetchResponseTopics> refused = new ArrayList<>();
        OffsetFetchRequestGroup known = group.duplicate().setTopics(new ArrayList<>());
        for (OffsetFetchRequestTopics asked : group.topics()) {
            TopicState topic = byId ? current.topic(KafkaIds.topicId(asked.topicId())) : current.topic(asked.name());
            Errors refusal = OffsetTopics.refusal(call.rights(), AclOperation.DESCRIBE, byId, asked.name(), topic);
            if (refusal == Errors.NONE) {
                known.topics().add(asked.duplicate().setName(topic.name()).setTopicId(KafkaIds.uuid(topic.id())));
            } else if (refusal == Errors.UNKNOWN_TOPIC_OR_PARTITION) {
                known.topics().add(asked);
            } else {
                refused.add(refused(asked, refusal));
            }
        }
        return ask(call, known, stable).thenApply(result -> {
            List<OffsetFetchResponseTopics> topics = new ArrayList<>(result.topics());
            topics.addAll(result.errorCode() == Errors.NONE.code() ? refused : List.of());
            return result.setTopics(topics);
        });
    }

    /**
     * First fetches all offsets of the group, then again those of topics that still exist, with the ids of these
     * topics.
     */
    private CompletableFuture<OffsetFetchResponseGroup> fetchAll(
            Call call, OffsetFetchRequestGroup group, boolean stable) {
        return ask(call, group, stable).thenCompose(all -> {
            if (all.errorCode() != Errors.NONE.code()) {
                return CompletableFuture.completedFuture(all);
            }
            ClusterImage current = image.get();
            OffsetFetchRequestGroup there = group.duplicate().setTopics(new ArrayList<>());
            // After a failed write, the coordinator lists the entries that it has reverted twice.
            for (OffsetFetchResponseTopics topic : new LinkedHashSet<>(all.topics())) {
                if (current.topic(topic.name()) != null
                        && call.rights().has(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.name())) {
                    there.topics()
                            .add(new OffsetFetchRequestTopics()
                                    .setName(topic.name())
                                    .setPartitionIndexes(topic.partitions().stream()
                                            .map(OffsetFetchResponsePartitions::partitionIndex)
                                            .distinct()
                                            .toList()));
                }
            }
            return fetch(call, there, false, stable).thenApply(OffsetFetchHandler::committed);
        });
    }

    /** Removes the partitions without a committed offset. */
    private static OffsetFetchResponseGroup committed(OffsetFetchResponseGroup result) {
        List<OffsetFetchResponseTopics> topics = new ArrayList<>();
        for (OffsetFetchResponseTopics topic : result.topics()) {
            List<OffsetFetchResponsePartitions> partitions = topic.partitions().stream()
                    .filter(row -> row.errorCode() != Errors.NONE.code()
                            || row.committedOffset() != OffsetFetchResponse.INVALID_OFFSET)
                    .toList();
            if (!partitions.isEmpty()) {
                topics.add(topic.setPartitions(partitions));
            }
        }
        return result.setTopics(topics);
    }

    private static OffsetFetchResponseTopics refused(OffsetFetchRequestTopics asked, Errors error) {
        OffsetFetchResponseTopics topic =
                new OffsetFetchResponseTopics().setName(asked.name()).setTopicId(asked.topicId());
        for (int index : asked.partitionIndexes()) {
            topic.partitions()
                    .add(new OffsetFetchResponsePartitions()
                            .setPartitionIndex(index)
                            .setErrorCode(error.code())
                            .setCommittedOffset(OffsetFetchResponse.INVALID_OFFSET)
                            .setMetadata(OffsetFetchResponse.NO_METADATA)
                            .setCommittedLeaderEpoch(RecordBatch.NO_PARTITION_LEADER_EPOCH));
        }
        return topic;
    }
}
