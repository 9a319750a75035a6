package io.tidemark.broker.api.records;

import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.api.Gather;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.message.DescribeProducersResponseData.TopicResponse;
import org.apache.kafka.common.requests.DescribeProducersRequest;
import org.apache.kafka.common.requests.DescribeProducersResponse;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles DescribeProducers: returns the producers known to this broker's replica of a partition, whether it leads or
 * not.
 */
final class DescribeProducersHandler implements ApiHandler {
    private final Supplier<ClusterImage> image;
    private final Partitions partitions;

    DescribeProducersHandler(Supplier<ClusterImage> image, Partitions partitions) {
        this.image = image;
        this.partitions = partitions;
    }

    @Override
    public void handle(Call call) {
        DescribeProducersRequestData request = ((DescribeProducersRequest) call.body()).data();
        DescribeProducersResponseData response = new DescribeProducersResponseData();
        Gather gather = Gather.of(partitions, call, () -> call.respond(new DescribeProducersResponse(response)));
        PartitionRows partitionRows = new PartitionRows(partitions, gather);
        ClusterImage now = image.get();
        Set<PartitionId> seen = new HashSet<>();
        for (DescribeProducersRequestData.TopicRequest asked : request.topics()) {
            boolean allowed = call.rights().may(AclOperation.READ, ResourceType.TOPIC, asked.name());
            TopicState topic = allowed ? now.topic(asked.name()) : null;
            TopicResponse rows = new TopicResponse().setName(asked.name());
            response.topics().add(rows);
            for (int partition : asked.partitionIndexes()) {
                if (topic != null && !seen.add(TopicLookup.partition(topic, partition))) {
                    continue; // a short request must not ask for the same producers a million times
                }
                PartitionResponse row = new PartitionResponse().setPartitionIndex(partition);
                rows.partitions().add(row);
                if (topic == null) {
                    row.setErrorCode(TopicLookup.unknown(allowed).code());
                } else {
                    partitionRows.ask(topic, partition, error -> row.setErrorCode(error.code()), host -> {
                        List<ProducerState> producers = producers(host);
                        gather.done(() -> row.setActiveProducers(producers));
                    });
                }
            }
        }
        gather.oneDone();
    }

    private static List<ProducerState> producers(PartitionHost host) {
        List<ProducerState> producers = new ArrayList<>();
        host.producers((producer, state) -> producers.add(new ProducerState()
                .setProducerId(producer)
                .setProducerEpoch(state.epoch())
                .setLastSequence(state.lastSequence())
                .setLastTimestamp(state.lastTimestamp())
                .setCoordinatorEpoch(state.coordinatorEpoch())
                .setCurrentTxnStartOffset(state.openTransactionStart())));
        return producers;
    }
}
