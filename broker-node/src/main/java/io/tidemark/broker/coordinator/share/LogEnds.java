package io.tidemark.broker.coordinator.share;

import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.server.util.PartitionMetadataClient;

/**
 * Asks the leaders of partitions for their log end offsets, for the lag of a share group (Q2.5). Kafka's group
 * coordinator calls it; the ListOffsets requests go out on the first partition loop.
 */
public record LogEnds(ShareContext context) implements PartitionMetadataClient {
    private static final short VERSION = 9;

    @Override
    public Map<TopicPartition, CompletableFuture<OffsetResponse>> listLatestOffsets(Set<TopicPartition> partitions) {
        ClusterImage image = context.image().get();
        Map<TopicPartition, CompletableFuture<OffsetResponse>> answers = new HashMap<>();
        Map<Integer, Map<TopicPartition, ListOffsetsPartition>> byLeader = new HashMap<>();
        for (TopicPartition partition : partitions) {
            TopicState topic = image.topic(partition.topic());
            PartitionState state = topic == null ? null : topic.partition(partition.partition());
            answers.put(partition, new CompletableFuture<>());
            byLeader.computeIfAbsent(state == null ? -1 : state.leader(), leader -> new HashMap<>())
                    .put(
                            partition,
                            new ListOffsetsPartition()
                                    .setPartitionIndex(partition.partition())
                                    .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP));
        }
        PartitionLoop loop = context.partitions().loop(0);
        byLeader.forEach((leader, rows) -> {
            AbstractRequest request = ListOffsetsRequest.Builder.forReplica(VERSION, context.brokerId())
                    .setTargetTimes(ListOffsetsRequest.toListOffsetsTopics(rows))
                    .build(VERSION);
            loop.post(() -> context.peers()
                    .send(
                            loop,
                            SharePeers.Lane.ADMINISTRATION,
                            leader,
                            request,
                            outcome -> enter(outcome, rows.keySet(), answers)));
        });
        return answers;
    }

    private static void enter(
            PeerOutcome outcome,
            Set<TopicPartition> asked,
            Map<TopicPartition, CompletableFuture<OffsetResponse>> answers) {
        if (outcome.response() instanceof ListOffsetsResponse response) {
            for (ListOffsetsResponseData.ListOffsetsTopicResponse topic : response.topics()) {
                topic.partitions()
                        .forEach(row -> answers.get(new TopicPartition(topic.name(), row.partitionIndex()))
                                .complete(new OffsetResponse(row.offset(), Errors.forCode(row.errorCode()))));
            }
        }
        asked.forEach(
                unanswered -> answers.get(unanswered).complete(new OffsetResponse(-1, Errors.LEADER_NOT_AVAILABLE)));
    }

    @Override
    public void close() {
        // The connections end with their loop.
    }
}
