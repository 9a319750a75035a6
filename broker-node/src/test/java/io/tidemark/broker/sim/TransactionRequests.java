package io.tidemark.broker.sim;

import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AddOffsetsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;

/** Builds the requests of a transactional producer, in the versions of an old or a new client. */
record TransactionRequests(String id, boolean newClient) {
    private static final int PRODUCE_TIMEOUT_MS = 1_000;

    /** A partition as a client names it. */
    record Target(String topic, PartitionId id) {
        boolean holdsOffsets() {
            return topic.equals(GroupStandIn.TOPIC);
        }
    }

    /** Returns the error of a response; a lost connection counts as NETWORK_EXCEPTION. */
    static Errors errorOf(AbstractResponse response) {
        if (response == null) {
            return Errors.NETWORK_EXCEPTION;
        }
        return response.errorCounts().keySet().stream()
                .filter(error -> error != Errors.NONE && error != Errors.OPERATION_NOT_ATTEMPTED)
                .min(Comparator.naturalOrder())
                .orElse(Errors.NONE);
    }

    AbstractRequest init(Identity named, int timeoutMs) {
        InitProducerIdRequestData data = new InitProducerIdRequestData()
                .setTransactionalId(id)
                .setTransactionTimeoutMs(timeoutMs)
                .setProducerId(named.id())
                .setProducerEpoch(named.epoch());
        return new InitProducerIdRequest.Builder(data).build((short) 4);
    }

    AbstractRequest addPartitions(Identity producer, List<Target> targets) {
        List<TopicPartition> partitions = targets.stream()
                .map(target -> new TopicPartition(target.topic(), target.id().partition()))
                .toList();
        return AddPartitionsToTxnRequest.Builder.forClient(id, producer.id(), producer.epoch(), partitions)
                .build((short) 3);
    }

    AbstractRequest addOffsets(Identity producer) {
        AddOffsetsToTxnRequestData data = new AddOffsetsToTxnRequestData()
                .setTransactionalId(id)
                .setGroupId(id)
                .setProducerId(producer.id())
                .setProducerEpoch(producer.epoch());
        return new AddOffsetsToTxnRequest(data, (short) 3);
    }

    AbstractRequest end(Identity producer, boolean commit) {
        EndTxnRequestData data = new EndTxnRequestData()
                .setTransactionalId(id)
                .setProducerId(producer.id())
                .setProducerEpoch(producer.epoch())
                .setCommitted(commit);
        return new EndTxnRequest.Builder(data, newClient).build((short) (newClient ? 5 : 3));
    }

    AbstractRequest commitOffsets(Identity producer, BatchContent.Data write) {
        TxnOffsetCommitRequestData data = new TxnOffsetCommitRequestData()
                .setTransactionalId(id)
                .setGroupId(id)
                .setProducerId(producer.id())
                .setProducerEpoch(producer.epoch());
        data.topics()
                .add(new TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic()
                        .setName(Operator.TOPIC)
                        .setPartitions(List.of(new TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition()
                                .setPartitionIndex(write.write())
                                .setCommittedOffset(write.transaction()))));
        return new TxnOffsetCommitRequest(data, (short) (newClient ? 5 : 4));
    }

    /** Copies the batch, because the broker writes offsets and epochs into it. */
    AbstractRequest produce(Target target, byte[] batch) {
        ProduceRequestData data = new ProduceRequestData()
                .setTransactionalId(id)
                .setAcks((short) -1)
                .setTimeoutMs(PRODUCE_TIMEOUT_MS);
        TopicId topicId = target.id().topicId();
        ProduceRequestData.TopicProduceData topic = newClient
                ? new ProduceRequestData.TopicProduceData().setTopicId(new Uuid(topicId.high(), topicId.low()))
                : new ProduceRequestData.TopicProduceData().setName(target.topic());
        topic.partitionData()
                .add(new ProduceRequestData.PartitionProduceData()
                        .setIndex(target.id().partition())
                        .setRecords(MemoryRecords.readableRecords(ByteBuffer.wrap(batch.clone()))));
        data.topicData().add(topic);
        return new ProduceRequest(data, (short) (newClient ? 13 : 11));
    }
}
