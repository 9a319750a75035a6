package io.tidemark.broker.api.groups;

import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.net.Call;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopicCollection;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetDeleteRequest;
import org.apache.kafka.common.requests.OffsetDeleteResponse;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/** Handles OffsetDelete: deletes committed offsets of existing partitions, and reports other partitions as unknown. */
final class OffsetDeleteHandler implements ApiHandler {
    private final Supplier<ClusterImage> image;
    private final GroupCalls calls;

    OffsetDeleteHandler(Supplier<ClusterImage> image, GroupCalls calls) {
        this.image = image;
        this.calls = calls;
    }

    @Override
    public void handle(Call call) {
        OffsetDeleteRequest request = (OffsetDeleteRequest) call.body();
        OffsetDeleteResponse.Builder response = new OffsetDeleteResponse.Builder();
        OffsetDeleteRequestTopicCollection known = new OffsetDeleteRequestTopicCollection();
        ClusterImage current = image.get();
        for (OffsetDeleteRequestTopic asked : request.data().topics()) {
            TopicState topic = current.topic(asked.name());
            Errors refusal = OffsetTopics.refusal(call.rights(), AclOperation.READ, false, asked.name(), topic);
            List<OffsetDeleteRequestPartition> partitions = new ArrayList<>();
            for (OffsetDeleteRequestPartition partition : asked.partitions()) {
                Errors error = OffsetTopics.refusal(refusal, topic, partition.partitionIndex());
                if (error != Errors.NONE) {
                    response.addPartition(asked.name(), partition.partitionIndex(), error);
                } else {
                    partitions.add(partition);
                }
            }
            if (!partitions.isEmpty()) {
                known.add(new OffsetDeleteRequestTopic().setName(asked.name()).setPartitions(partitions));
            }
        }
        // The coordinator receives the request even if nothing is to be deleted, since it reports whether the group
        // exists.
        OffsetDeleteRequestData narrowed = request.data().duplicate().setTopics(known);
        calls.answer(
                call,
                calls.onceSettled(
                        known.stream().map(OffsetDeleteRequestTopic::name).toList(),
                        (coordinator, context) -> coordinator
                                .deleteOffsets(context, narrowed, BufferSupplier.NO_CACHING)
                                .thenCompose(deleted -> forgetSaved(narrowed.groupId(), deleted, current))),
                deleted -> response.merge(deleted).build());
    }

    private CompletableFuture<OffsetDeleteResponseData> forgetSaved(
            String group, OffsetDeleteResponseData deleted, ClusterImage current) {
        Set<PartitionId> gone = deleted.topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .filter(row -> row.errorCode() == Errors.NONE.code())
                        .map(row -> new PartitionId(current.topic(topic.name()).id(), row.partitionIndex())))
                .collect(Collectors.toSet());
        return calls.groups().savedOffsets().forget(group, gone::contains).thenApply(any -> deleted);
    }
}
