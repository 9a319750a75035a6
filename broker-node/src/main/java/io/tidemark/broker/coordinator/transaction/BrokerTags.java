package io.tidemark.broker.coordinator.transaction;

import com.google.common.primitives.Ints;
import io.tidemark.broker.core.transaction.Producer;
import io.tidemark.broker.core.transaction.StateRecord;
import io.tidemark.model.TopicId;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * Reads and writes the tagged fields that brokers add to Kafka's messages about transactions (FORMAT.md). Their
 * numbers begin at 100, and Kafka's own readers skip them. A field of another size counts as missing.
 */
public final class BrokerTags {
    private static final int TAG = 100;
    private static final int LOSS_TAG = 101;
    private static final int TOPIC_ID_BYTES = 16;

    private BrokerTags() {}

    /** T0.6: comes with a coordinator's marker for one partition. */
    public record Delivery(TopicId topicId, int leaderEpoch, long decisionOffset) {
        private static final int BYTES = TOPIC_ID_BYTES + 4 + 8;

        void addTo(Message marker) {
            add(marker, withTopicId(BYTES, topicId).putInt(leaderEpoch).putLong(decisionOffset));
        }

        /** Returns null if the marker has no such field. */
        public static Delivery of(Message marker) {
            ByteBuffer in = find(marker, BYTES);
            return in == null ? null : new Delivery(topicIdIn(in), in.getInt(), in.getLong());
        }
    }

    /**
     * Comes with a leader's question about one partition.
     *
     * @param inquiry true if the leader asks about an open transaction, without knowing its transactional id (T3.4)
     */
    public record Question(TopicId topicId, boolean inquiry) {
        private static final int BYTES = TOPIC_ID_BYTES + 1;

        void addTo(Message transaction) {
            add(transaction, withTopicId(BYTES, topicId).put((byte) (inquiry ? 1 : 0)));
        }

        /** Returns null if the transaction has no such field. */
        public static Question of(Message transaction) {
            ByteBuffer in = find(transaction, BYTES);
            return in == null ? null : new Question(topicIdIn(in), in.get() != 0);
        }
    }

    /** Adds the epoch of the coordinator that has decided to the answer to a {@link Question}. */
    public static void addCoordinatorEpoch(Message result, int epoch) {
        add(result, ByteBuffer.allocate(4).putInt(epoch));
    }

    static int coordinatorEpoch(Message result) {
        ByteBuffer in = find(result, 4);
        return in == null ? -1 : in.getInt();
    }

    /** T2.21: adds the topic id to the partitions of one topic in a state record. */
    static void addTopicId(Message partitions, TopicId id) {
        add(partitions, withTopicId(TOPIC_ID_BYTES, id));
    }

    static TopicId topicId(Message partitions) {
        ByteBuffer in = find(partitions, TOPIC_ID_BYTES);
        return in == null ? null : topicIdIn(in);
    }

    /** T2.21: adds the epoch of the previous producer to a state record. */
    static void addPreviousEpoch(Message value, short epoch) {
        add(value, ByteBuffer.allocate(2).putShort(epoch));
    }

    static short previousEpoch(Message value) {
        ByteBuffer in = find(value, 2);
        return in == null ? Producer.NO_EPOCH : in.getShort();
    }

    /** T2.29: adds {@link StateRecord#idAfterLoss} to a state record. Tags must rise, so this field comes last. */
    static void addIdAfterLoss(Message value, int epoch) {
        value.unknownTaggedFields().add(new RawTaggedField(LOSS_TAG, Ints.toByteArray(epoch)));
    }

    static int idAfterLoss(Message value) {
        ByteBuffer in = find(value, LOSS_TAG, 4);
        return in == null ? StateRecord.NO_LOSS : in.getInt();
    }

    private static ByteBuffer withTopicId(int bytes, TopicId id) {
        return ByteBuffer.allocate(bytes).putLong(id.high()).putLong(id.low());
    }

    private static TopicId topicIdIn(ByteBuffer in) {
        return new TopicId(in.getLong(), in.getLong());
    }

    private static void add(Message message, ByteBuffer field) {
        message.unknownTaggedFields().add(new RawTaggedField(TAG, field.array()));
    }

    private static ByteBuffer find(Message message, int bytes) {
        return find(message, TAG, bytes);
    }

    private static ByteBuffer find(Message message, int tag, int bytes) {
        for (RawTaggedField field : message.unknownTaggedFields()) {
            if (field.tag() == tag && field.size() == bytes) {
                return ByteBuffer.wrap(field.data());
            }
        }
        return null;
    }
}
