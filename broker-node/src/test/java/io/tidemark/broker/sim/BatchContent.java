package io.tidemark.broker.sim;

import io.tidemark.broker.coordinator.transaction.TransactionContext;
import io.tidemark.broker.core.transaction.TransactionState;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogKey;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue;

/** The meaning of a stored batch for transactions. Kafka's classes read it, and none of the broker's. */
sealed interface BatchContent {
    /** The batch of a producer without transactions. */
    record Plain() implements BatchContent {}

    /** Records or offsets of the {@link ClientTransaction} with this number; {@code write} counts its writes. */
    record Data(int transaction, int write) implements BatchContent {
        byte[] value() {
            return Utils.utf8(transaction + "." + write);
        }

        static Data of(Record record) {
            String[] numbers = Utils.utf8(record.value()).split("\\.", 2);
            return new Data(Integer.parseInt(numbers[0]), Integer.parseInt(numbers[1]));
        }
    }

    record End(boolean commit, int coordinatorEpoch) implements BatchContent {}

    /** Records of {@code __transaction_state}, without those that only prove leadership (T2.28), and those of a {@link MirrorWriter}. */
    record States(List<State> records) implements BatchContent {}

    /** @param state null for a tombstone */
    record State(
            long offset,
            String id,
            TransactionState state,
            Identity producer,
            boolean nextId,
            boolean newClient,
            Set<PartitionId> partitions) {
        boolean ending() {
            return state != null && state.ending();
        }

        private static State of(Record record) {
            String id = new TransactionLogKey(
                            new ByteBufferAccessor(record.key().position(2)), (short) 0)
                    .transactionalId();
            if (!record.hasValue()) {
                return new State(record.offset(), id, null, Identity.NONE, false, false, Set.of());
            }
            ByteBuffer bytes = record.value();
            TransactionLogValue value = new TransactionLogValue(new ByteBufferAccessor(bytes), bytes.getShort());
            Set<PartitionId> partitions = new TreeSet<>();
            if (value.transactionPartitions() != null) {
                for (TransactionLogValue.PartitionsSchema topic : value.transactionPartitions()) {
                    ByteBuffer tag =
                            ByteBuffer.wrap(topic.unknownTaggedFields().get(0).data());
                    TopicId topicId = new TopicId(tag.getLong(), tag.getLong());
                    topic.partitionIds().forEach(number -> partitions.add(new PartitionId(topicId, number)));
                }
            }
            return new State(
                    record.offset(),
                    id,
                    TransactionState.values()[value.transactionStatus()],
                    new Identity(value.producerId(), value.producerEpoch()),
                    value.nextProducerId() >= 0,
                    value.clientTransactionVersion() >= 2,
                    partitions);
        }
    }

    static BatchContent of(String topic, ByteBuffer bytes) {
        RecordBatch batch = MemoryRecords.readableRecords(bytes).firstBatch();
        if (topic.equals(TransactionContext.TOPIC)) {
            List<State> records = new ArrayList<>();
            batch.forEach(record -> records.add(State.of(record)));
            records.removeIf(record -> record.id().isEmpty() || record.id().equals(MirrorWriter.TRANSACTIONAL_ID));
            return new States(records);
        } else if (batch.isControlBatch()) {
            EndTransactionMarker marker =
                    EndTransactionMarker.deserialize(batch.iterator().next());
            return new End(marker.controlType() == ControlRecordType.COMMIT, marker.coordinatorEpoch());
        }
        return batch.isTransactional() ? Data.of(batch.iterator().next()) : new Plain();
    }
}
