package io.tidemark.broker.api.records;

import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.api.Gather;
import io.tidemark.broker.api.HashedRows;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Protection;
import io.tidemark.model.metadata.TopicState;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResultCollection;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteRecordsRequest;
import org.apache.kafka.common.requests.DeleteRecordsResponse;
import org.apache.kafka.common.resource.ResourceType;

/** Handles DeleteRecords: raises the log start offset of partitions at their leaders (R3.26). */
public final class DeleteRecordsHandler implements ApiHandler {
    private static final long NOTHING_KNOWN = DeleteRecordsResponse.INVALID_LOW_WATERMARK;

    private final Supplier<ClusterImage> image;
    private final Partitions partitions;

    public DeleteRecordsHandler(Supplier<ClusterImage> image, Partitions partitions) {
        this.image = image;
        this.partitions = partitions;
    }

    @Override
    public void handle(Call call) {
        DeleteRecordsRequestData request = ((DeleteRecordsRequest) call.body()).data();
        DeleteRecordsResponseData response = new DeleteRecordsResponseData()
                .setTopics(new DeleteRecordsTopicResultCollection(
                        HashedRows.roomFor(request.topics().size())));
        Gather gather = Gather.of(partitions, call, () -> call.respond(new DeleteRecordsResponse(response)));
        PartitionRows partitionRows = new PartitionRows(partitions, gather);
        ClusterImage now = image.get();
        Set<PartitionId> seen = new HashSet<>();
        for (DeleteRecordsTopic asked : request.topics()) {
            boolean allowed = call.rights().may(AclOperation.DELETE, ResourceType.TOPIC, asked.name());
            TopicState topic = allowed ? now.topic(asked.name()) : null;
            DeleteRecordsTopicResult rows = response.topics().find(asked.name());
            if (rows == null) {
                rows = new DeleteRecordsTopicResult().setName(asked.name());
                response.topics().add(rows);
            }
            for (DeleteRecordsPartition partition : asked.partitions()) {
                if (topic != null && !seen.add(TopicLookup.partition(topic, partition.partitionIndex()))) {
                    continue;
                }
                DeleteRecordsPartitionResult row = new DeleteRecordsPartitionResult()
                        .setPartitionIndex(partition.partitionIndex())
                        .setLowWatermark(NOTHING_KNOWN);
                rows.partitions().add(row);
                if (topic == null) {
                    row.setErrorCode(TopicLookup.unknown(allowed).code());
                } else if (Topic.isInternal(topic.name())) {
                    row.setErrorCode(Errors.INVALID_TOPIC_EXCEPTION.code());
                } else if (Protection.covers(now, topic.name())) {
                    row.setErrorCode(Errors.POLICY_VIOLATION.code());
                } else {
                    partitionRows.ask(
                            topic,
                            partition.partitionIndex(),
                            error -> row.setErrorCode(error.code()),
                            host -> host.writes()
                                    .deleteRecords(
                                            partition.offset(),
                                            Math.max(0, request.timeoutMs()),
                                            (error, lowWatermark) -> gather.done(() -> row.setErrorCode(error.code())
                                                    .setLowWatermark(lowWatermark))));
                }
            }
        }
        gather.oneDone();
    }
}
