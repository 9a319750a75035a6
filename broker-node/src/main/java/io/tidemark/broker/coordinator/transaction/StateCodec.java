package io.tidemark.broker.coordinator.transaction;

import io.tidemark.broker.core.transaction.Marker;
import io.tidemark.broker.core.transaction.Producer;
import io.tidemark.broker.core.transaction.StateRecord;
import io.tidemark.broker.core.transaction.Transaction;
import io.tidemark.broker.core.transaction.TransactionPartition;
import io.tidemark.broker.core.transaction.TransactionState;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogKey;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue.PartitionsSchema;
import org.organicdesign.fp.collections.ImSet;
import org.organicdesign.fp.collections.PersistentHashSet;

/** Translates between {@link StateRecord}s and Kafka's format of {@code __transaction_state} (T2.20, T2.21). */
final class StateCodec {
    private static final short KEY_TYPE = 0;
    private static final short VALUE_VERSION = 1;
    private static final int BATCH_BYTES = 256 << 10;
    private static final TransactionState[] STATES = TransactionState.values();

    /** In a value, the state follows the version, the producer id, its epoch and the timeout. */
    private static final int STATE_AT = 2 + 8 + 2 + 4;

    /** Thrown for a record that this version cannot understand, and must not skip (T2.22). */
    static final class UnknownValueException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        UnknownValueException(String message) {
            super(message);
        }
    }

    private StateCodec() {}

    /** Returns batches with these records, in order. Their base offsets are not set. */
    static List<ByteBuffer> batches(List<StateRecord> records, long timestampMs) {
        List<ByteBuffer> batches = new ArrayList<>(1);
        List<SimpleRecord> batch = new ArrayList<>();
        int bytes = 0;
        for (StateRecord record : records) {
            if (bytes >= BATCH_BYTES) {
                batches.add(batchOf(batch));
                batch.clear();
                bytes = 0;
            }
            byte[] key = keyOf(record.id());
            byte[] value = record.transaction() == null
                    ? null
                    : MessageUtil.toVersionPrefixedBytes(VALUE_VERSION, valueOf(record));
            batch.add(new SimpleRecord(timestampMs, key, value));
            bytes += key.length + (value == null ? 0 : value.length);
        }
        batches.add(batchOf(batch));
        return batches;
    }

    private static ByteBuffer batchOf(List<SimpleRecord> records) {
        return MemoryRecords.withRecords(Compression.NONE, records.toArray(SimpleRecord[]::new))
                .buffer();
    }

    private static TransactionLogValue valueOf(StateRecord record) {
        Transaction transaction = record.transaction();
        Producer producer = transaction.producer();
        Producer previous = transaction.previous();
        TransactionLogValue value = new TransactionLogValue()
                .setProducerId(producer.id())
                .setProducerEpoch(producer.epoch())
                .setPreviousProducerId(previous.id() == producer.id() ? Transaction.NO_ID : previous.id())
                .setNextProducerId(transaction.nextProducerId())
                .setTransactionTimeoutMs(transaction.timeoutMs())
                .setTransactionStatus((byte) transaction.state().ordinal())
                .setTransactionPartitions(
                        transaction.state() == TransactionState.EMPTY ? null : topicsOf(transaction.partitions()))
                .setTransactionLastUpdateTimestampMs(transaction.updatedMs())
                .setTransactionStartTimestampMs(transaction.startedMs())
                .setClientTransactionVersion(transaction.newClient() ? Marker.NEW_CLIENT_VERSION : 0);
        if (previous.epoch() != Producer.NO_EPOCH) {
            BrokerTags.addPreviousEpoch(value, previous.epoch());
        }
        if (record.idAfterLoss() != StateRecord.NO_LOSS) {
            BrokerTags.addIdAfterLoss(value, record.idAfterLoss());
        }
        return value;
    }

    private static List<PartitionsSchema> topicsOf(Collection<TransactionPartition> partitions) {
        Map<TopicId, PartitionsSchema> topics = new LinkedHashMap<>();
        for (TransactionPartition partition : partitions) {
            topics.computeIfAbsent(partition.id().topicId(), id -> {
                        PartitionsSchema topic = new PartitionsSchema().setTopic(partition.topic());
                        BrokerTags.addTopicId(topic, id);
                        return topic;
                    })
                    .partitionIds()
                    .add(partition.id().partition());
        }
        return new ArrayList<>(topics.values());
    }

    static byte[] keyOf(String id) {
        return MessageUtil.toVersionPrefixedBytes(KEY_TYPE, new TransactionLogKey().setTransactionalId(id));
    }

    /** False for a key of another type, whose record is skipped (T2.22). Does not change the buffer. */
    static boolean isKnownKey(ByteBuffer key) {
        return key.remaining() >= Short.BYTES && key.getShort(key.position()) == KEY_TYPE;
    }

    /** Returns the state without decoding the value or changing the buffer. Throws {@link UnknownValueException}. */
    static TransactionState stateOf(ByteBuffer value) {
        short version = value.getShort(value.position());
        if (version < 0 || version > VALUE_VERSION) {
            throw new UnknownValueException("its value has the unknown version " + version);
        }
        byte state = value.get(value.position() + STATE_AT);
        if (state < 0 || state >= STATES.length) {
            throw new UnknownValueException("it has the unknown state " + state);
        }
        return STATES[state];
    }

    /** Consumes both buffers of a record that is no tombstone. Throws {@link UnknownValueException}. */
    static StateRecord decode(long offset, ByteBuffer key, ByteBuffer value) {
        short keyType = key.getShort();
        String id = new TransactionLogKey(new ByteBufferAccessor(key), keyType).transactionalId();
        TransactionState state = stateOf(value);
        short version = value.getShort();
        TransactionLogValue fields = new TransactionLogValue(new ByteBufferAccessor(value), version);
        return new StateRecord(offset, id, transactionOf(fields, state), BrokerTags.idAfterLoss(fields));
    }

    private static Transaction transactionOf(TransactionLogValue value, TransactionState state) {
        return new Transaction(
                new Producer(value.producerId(), value.producerEpoch()),
                previousOf(value),
                value.nextProducerId(),
                value.transactionTimeoutMs(),
                state,
                partitionsOf(value.transactionPartitions()),
                value.transactionStartTimestampMs(),
                value.transactionLastUpdateTimestampMs(),
                value.clientTransactionVersion() >= Marker.NEW_CLIENT_VERSION);
    }

    private static Producer previousOf(TransactionLogValue value) {
        short epoch = BrokerTags.previousEpoch(value);
        if (value.previousProducerId() != Transaction.NO_ID) {
            return new Producer(value.previousProducerId(), epoch);
        }
        return epoch == Producer.NO_EPOCH ? Producer.NONE : new Producer(value.producerId(), epoch);
    }

    private static ImSet<TransactionPartition> partitionsOf(List<PartitionsSchema> topics) {
        ImSet<TransactionPartition> partitions = PersistentHashSet.empty();
        for (PartitionsSchema topic : topics == null ? List.<PartitionsSchema>of() : topics) {
            TopicId id = BrokerTags.topicId(topic);
            if (id == null) {
                throw new UnknownValueException("it names the topic " + topic.topic() + " without its id");
            }
            for (int number : topic.partitionIds()) {
                partitions = partitions.put(new TransactionPartition(topic.topic(), new PartitionId(id, number)));
            }
        }
        return partitions;
    }
}
