package io.tidemark.broker.api.records;

import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.api.Gather;
import io.tidemark.broker.api.HashedRows;
import io.tidemark.broker.core.replica.EpochQuery;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.TopicState;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResultCollection;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochResponse;
import org.apache.kafka.common.resource.ResourceType;

/** Handles OffsetsForLeaderEpoch: returns the end offset of a leader epoch from the partition's leader (R4.50). */
public final class EpochEndHandler implements ApiHandler {
    private final Supplier<ClusterImage> image;
    private final Partitions partitions;

    public EpochEndHandler(Supplier<ClusterImage> image, Partitions partitions) {
        this.image = image;
        this.partitions = partitions;
    }

    @Override
    public void handle(Call call) {
        OffsetsForLeaderEpochRequest request = (OffsetsForLeaderEpochRequest) call.body();
        OffsetForLeaderEpochResponseData response = new OffsetForLeaderEpochResponseData()
                .setTopics(new OffsetForLeaderTopicResultCollection(
                        HashedRows.roomFor(request.data().topics().size())));
        Gather gather = Gather.of(partitions, call, () -> call.respond(new OffsetsForLeaderEpochResponse(response)));
        PartitionRows partitionRows = new PartitionRows(partitions, gather);
        ClusterImage current = image.get();
        boolean foreign = ReplicaIds.isForeign(call, request.replicaId());
        boolean broker = ReplicaIds.isBroker(call);
        for (OffsetForLeaderEpochRequestData.OffsetForLeaderTopic topicRow :
                request.data().topics()) {
            boolean allowed = !foreign
                    && (broker || call.rights().may(AclOperation.DESCRIBE, ResourceType.TOPIC, topicRow.topic()));
            TopicState topic = allowed ? current.topic(topicRow.topic()) : null;
            OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult rows =
                    new OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult().setTopic(topicRow.topic());
            response.topics().add(rows);
            for (OffsetForLeaderEpochRequestData.OffsetForLeaderPartition asked : topicRow.partitions()) {
                OffsetForLeaderEpochResponseData.EpochEndOffset row =
                        new OffsetForLeaderEpochResponseData.EpochEndOffset()
                                .setPartition(asked.partition())
                                .setLeaderEpoch(-1)
                                .setEndOffset(-1);
                rows.partitions().add(row);
                if (topic == null) {
                    row.setErrorCode(TopicLookup.unknown(allowed).code());
                } else {
                    partitionRows.ask(
                            topic,
                            asked.partition(),
                            error -> row.setErrorCode(error.code()),
                            host -> ask(host, asked, row, gather));
                }
            }
        }
        gather.oneDone();
    }

    private static void ask(
            PartitionHost host,
            OffsetForLeaderEpochRequestData.OffsetForLeaderPartition asked,
            OffsetForLeaderEpochResponseData.EpochEndOffset row,
            Gather gather) {
        host.reads()
                .epochEnd(
                        new EpochQuery(asked.currentLeaderEpoch(), asked.leaderEpoch()),
                        found ->
                                gather.done(() -> row.setErrorCode(found.error().code())
                                        .setLeaderEpoch(found.epoch())
                                        .setEndOffset(found.endOffset())));
    }
}
