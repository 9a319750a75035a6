package io.tidemark.broker.coordinator.transaction;

import io.tidemark.broker.core.transaction.Answer;
import io.tidemark.broker.core.transaction.Marker;
import io.tidemark.broker.core.transaction.Producer;
import io.tidemark.broker.core.transaction.Request;
import io.tidemark.broker.core.transaction.TransactionPartition;
import io.tidemark.broker.core.transaction.TransactionSettings;
import io.tidemark.broker.partition.TransactionLinks;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.PartitionState;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnResponse;

/**
 * Sends the questions of one loop's partition leaders to the coordinators (T3.3): to those of this broker directly, and
 * to others with AddPartitionsToTxn. Called on the partition loop only.
 */
final class LoopLinks implements TransactionLinks {
    private static final short VERSION = 5;
    private static final Answer UNAVAILABLE = Answer.undecided(ErrorCode.COORDINATOR_NOT_AVAILABLE);

    private record Item(Request request, Consumer<Answer> then) {}

    private final TransactionContext context;
    private final PartitionLoop loop;
    private final LocalCoordinators local;
    private final PeerLane<Item> questions;

    LoopLinks(TransactionContext context, PartitionLoop loop, LocalCoordinators local) {
        this.context = context;
        this.loop = loop;
        this.local = local;
        this.questions = new PeerLane<>(context, loop, new Wire());
    }

    @Override
    public TransactionSettings settings() {
        return context.settings();
    }

    @Override
    public long wallClockMs() {
        return context.wallClock().getAsLong();
    }

    @Override
    public int coordinatorEpoch(long producerId) {
        PartitionState partition = context.partitionOf(producerId);
        return partition == null ? -1 : partition.leaderEpoch();
    }

    @Override
    public void ask(Request request, Consumer<Answer> then) {
        PartitionState partition = context.partitionOf(request);
        if (!LocalCoordinators.isValid(request)) {
            // No coordinator would accept the id, and a request might not hold it.
            then.accept(new Answer(ErrorCode.INVALID_REQUEST, Producer.NONE, Integer.MAX_VALUE));
        } else if (partition == null) {
            // The topic may have been deleted. Only a new coordinator can tell that its transactions are over.
            context.createStateTopic().accept(context.image().get());
            then.accept(UNAVAILABLE);
        } else if (partition.leader() == context.brokerId()) {
            local.submit(request, answer -> loop.execute(() -> then.accept(answer)));
        } else {
            questions.send(partition.leader(), new Item(request, then));
        }
    }

    @Override
    public boolean holdsGroups(String topic) {
        return Topic.GROUP_METADATA_TOPIC_NAME.equals(topic);
    }

    @Override
    public void endOffsetCommits(int partition, Marker marker, Consumer<ErrorCode> then) {
        context.groups().end(partition, marker, error -> loop.post(() -> then.accept(error)));
    }

    void review(ClusterImage image) {
        questions.review(image);
    }

    /** Each item is a transaction of the request, with one partition. The response has them in the same order. */
    private static final class Wire implements PeerLane.Protocol<Item> {
        @Override
        public AbstractRequest request(List<Item> items) {
            AddPartitionsToTxnRequestData request = new AddPartitionsToTxnRequestData();
            items.forEach(item -> request.transactions().add(row(item.request())));
            return new AddPartitionsToTxnRequest(request, VERSION);
        }

        private static AddPartitionsToTxnTransaction row(Request request) {
            TransactionPartition partition = partitionOf(request);
            AddPartitionsToTxnTransaction row = new AddPartitionsToTxnTransaction()
                    .setTransactionalId(request.id())
                    .setProducerId(request.producer().id())
                    .setProducerEpoch(request.producer().epoch())
                    .setVerifyOnly(!(request instanceof Request.Register));
            row.topics()
                    .add(new AddPartitionsToTxnTopic()
                            .setName(partition.topic())
                            .setPartitions(List.of(partition.id().partition())));
            new BrokerTags.Question(partition.id().topicId(), request instanceof Request.Inquire).addTo(row);
            return row;
        }

        private static TransactionPartition partitionOf(Request request) {
            if (request instanceof Request.Register register) {
                return register.partitions().get(0);
            }
            return request instanceof Request.Verify verify
                    ? verify.partition()
                    : ((Request.Inquire) request).partition();
        }

        @Override
        public void answered(List<Item> items, AbstractResponse response) {
            Iterator<AddPartitionsToTxnResult> results = ((AddPartitionsToTxnResponse) response)
                    .data()
                    .resultsByTransaction()
                    .iterator();
            for (Item item : items) {
                item.then().accept(results.hasNext() ? answerOf(results.next()) : UNAVAILABLE);
            }
        }

        private static Answer answerOf(AddPartitionsToTxnResult result) {
            for (AddPartitionsToTxnTopicResult topic : result.topicResults()) {
                for (AddPartitionsToTxnPartitionResult partition : topic.resultsByPartition()) {
                    return new Answer(
                            ErrorCode.answered(partition.partitionErrorCode()),
                            Producer.NONE,
                            BrokerTags.coordinatorEpoch(result));
                }
            }
            return UNAVAILABLE;
        }

        @Override
        public void failed(Item item) {
            item.then().accept(UNAVAILABLE);
        }
    }
}
