package io.tidemark.broker.api.transactions;

import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.api.Gather;
import io.tidemark.broker.coordinator.transaction.BrokerTags;
import io.tidemark.broker.coordinator.transaction.LocalMarkers;
import io.tidemark.broker.coordinator.transaction.TransactionContext;
import io.tidemark.broker.core.transaction.Marker;
import io.tidemark.broker.core.transaction.Producer;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.partition.TransactionWrites;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.TopicState;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;

/**
 * Handles WriteTxnMarkers (T3.6). A marker comes from a coordinator if it arrives on the inter-broker listener with the
 * field that coordinators add, from a client with CLUSTER_ACTION. Any other comes from an administrator, as with
 * {@code kafka-transactions abort}.
 */
final class WriteMarkersHandler implements ApiHandler {
    private final TransactionContext context;

    WriteMarkersHandler(TransactionContext context) {
        this.context = context;
    }

    @Override
    public void handle(Call call) {
        WriteTxnMarkersResponseData response = new WriteTxnMarkersResponseData();
        Gather gather =
                Gather.of(context.partitions(), call, () -> call.respond(new WriteTxnMarkersResponse(response)));
        boolean betweenBrokers = call.listenerName().equals(context.listener())
                && call.rights().hasOnCluster(AclOperation.CLUSTER_ACTION);
        for (WritableTxnMarker asked :
                ((WriteTxnMarkersRequest) call.body()).data().markers()) {
            WritableTxnMarkerResult result = new WritableTxnMarkerResult().setProducerId(asked.producerId());
            response.markers().add(result);
            BrokerTags.Delivery delivery = betweenBrokers ? BrokerTags.Delivery.of(asked) : null;
            for (WritableTxnMarkerTopic topic : asked.topics()) {
                result.topics().add(write(markerOf(asked, delivery), topic, delivery, gather));
            }
        }
        gather.oneDone();
    }

    private static Marker markerOf(WritableTxnMarker asked, BrokerTags.Delivery delivery) {
        return new Marker(
                new Producer(asked.producerId(), asked.producerEpoch()),
                asked.transactionResult(),
                asked.coordinatorEpoch(),
                asked.transactionVersion() >= Marker.NEW_CLIENT_VERSION,
                delivery == null ? Marker.NO_DECISION : delivery.decisionOffset());
    }

    private WritableTxnMarkerTopicResult write(
            Marker marker, WritableTxnMarkerTopic asked, BrokerTags.Delivery delivery, Gather gather) {
        ClusterImage image = context.image().get();
        TopicState topic = delivery == null ? image.topic(asked.name()) : image.anyTopic(delivery.topicId());
        WritableTxnMarkerTopicResult result = new WritableTxnMarkerTopicResult().setName(asked.name());
        for (int number : asked.partitionIndexes()) {
            WritableTxnMarkerPartitionResult row = new WritableTxnMarkerPartitionResult().setPartitionIndex(number);
            result.partitions().add(row);
            if (topic == null || topic.partition(number) == null) {
                row.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
            } else if (topic.name().equals(TransactionContext.TOPIC)) {
                row.setErrorCode(Errors.INVALID_TOPIC_EXCEPTION.code());
            } else if (marker.producer().id() < 0 || marker.producer().epoch() < 0) {
                row.setErrorCode(Errors.INVALID_REQUEST.code());
            } else {
                gather.oneMore();
                LocalMarkers.write(
                        context.partitions(),
                        topic.partition(number).id(),
                        marker,
                        delivery == null ? TransactionWrites.CURRENT_EPOCH : delivery.leaderEpoch(),
                        error -> gather.done(() -> row.setErrorCode(error.clientCode())));
            }
        }
        return result;
    }
}
