package io.tidemark.broker.coordinator.transaction;

import io.tidemark.broker.core.transaction.CoordinatorEffect;
import io.tidemark.broker.core.transaction.Marker;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;

/**
 * Delivers the markers of the coordinators of one loop (T2.14): to partitions of this broker directly, and to others
 * with WriteTxnMarkers. Called on the partition loop only; callbacks run there too, exactly once.
 */
final class MarkerSender {
    private static final short VERSION = 2;

    private record Item(CoordinatorEffect.SendMarker send, Consumer<ErrorCode> then) {}

    private final TransactionContext context;
    private final PartitionLoop loop;
    private final PeerLane<Item> firstAttempts;

    /** A partition that has failed once may be slow again, and must not delay the markers of all others. */
    private final PeerLane<Item> retries;

    MarkerSender(TransactionContext context, PartitionLoop loop) {
        this.context = context;
        this.loop = loop;
        this.firstAttempts = new PeerLane<>(context, loop, new Wire());
        this.retries = new PeerLane<>(context, loop, new Wire());
    }

    void send(CoordinatorEffect.SendMarker send, Consumer<ErrorCode> then) {
        if (send.leader().broker() == context.brokerId()) {
            LocalMarkers.write(
                    context.partitions(),
                    send.partition().id(),
                    send.marker(),
                    send.leader().epoch(),
                    error -> loop.execute(() -> then.accept(error)));
        } else {
            (send.retry() ? retries : firstAttempts).send(send.leader().broker(), new Item(send, then));
        }
    }

    void review(ClusterImage image) {
        firstAttempts.review(image);
        retries.review(image);
    }

    /** Each item is a marker of the request, with one partition. The response has them in the same order. */
    private static final class Wire implements PeerLane.Protocol<Item> {
        @Override
        public AbstractRequest request(List<Item> items) {
            WriteTxnMarkersRequestData request = new WriteTxnMarkersRequestData();
            items.forEach(item -> request.markers().add(row(item.send())));
            return new WriteTxnMarkersRequest.Builder(request).build(VERSION);
        }

        private static WritableTxnMarker row(CoordinatorEffect.SendMarker send) {
            Marker marker = send.marker();
            PartitionId partition = send.partition().id();
            WritableTxnMarker row = new WritableTxnMarker()
                    .setProducerId(marker.producer().id())
                    .setProducerEpoch(marker.producer().epoch())
                    .setTransactionResult(marker.commit())
                    .setCoordinatorEpoch(marker.coordinatorEpoch())
                    .setTransactionVersion(marker.version())
                    .setTopics(List.of(new WritableTxnMarkerTopic()
                            .setName(send.partition().topic())
                            .setPartitionIndexes(List.of(partition.partition()))));
            new BrokerTags.Delivery(partition.topicId(), send.leader().epoch(), marker.decisionOffset()).addTo(row);
            return row;
        }

        @Override
        public void answered(List<Item> items, AbstractResponse response) {
            Iterator<WritableTxnMarkerResult> results =
                    ((WriteTxnMarkersResponse) response).data().markers().iterator();
            for (Item item : items) {
                item.then().accept(results.hasNext() ? errorOf(results.next()) : ErrorCode.UNKNOWN_SERVER_ERROR);
            }
        }

        private static ErrorCode errorOf(WritableTxnMarkerResult result) {
            return result.topics().isEmpty()
                            || result.topics().get(0).partitions().isEmpty()
                    ? ErrorCode.UNKNOWN_SERVER_ERROR
                    : ErrorCode.answered(
                            result.topics().get(0).partitions().get(0).errorCode());
        }

        @Override
        public void failed(Item item) {
            item.then().accept(ErrorCode.REQUEST_TIMED_OUT);
        }
    }
}
