package io.tidemark.broker.partition.traffic;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ProduceRequest;

/**
 * Writes and reads the request by which a tool sends unchanged batches to the leaders of a copied topic (M9). It is a
 * Produce by topic id with {@link #ACKS}, which Kafka and earlier releases refuse, and a tagged field in each row. It
 * needs ALTER on the cluster. A tool calls {@link #add} once for each partition, and passes this builder to Kafka's
 * {@code NetworkClient}. Several requests may be under way on one connection.
 *
 * <pre>
 *   NONE                  the log is committed up to {@code to}, and starts at {@code logStart} or above
 *   OFFSET_OUT_OF_RANGE   the log does not end at {@code from}; continue at {@link #logEnd}, which may be lower than before
 *   INVALID_RECORD, INVALID_REQUEST, CLUSTER_AUTHORIZATION_FAILED   final; the row's message has the reason
 *   any other error       find the leader, and send again
 * </pre>
 */
public final class CopyRequest extends AbstractRequest.Builder<ProduceRequest> {
    /** Marks a Produce as a copy. It is answered like acks=all. */
    public static final short ACKS = -100;

    /** The first version of Produce with topic ids. */
    private static final short VERSION = 13;

    private static final int FIELD_BYTES = 3 * Long.BYTES;

    /**
     * The offsets that one row covers. The leader fills those that no batch of the row has (M12).
     *
     * @param from the log end offset before the row: 0 for a new partition, wherever its records begin
     * @param to the log end offset after the row
     * @param logStart the log start offset to set once the row is committed, at most {@code to}; 0 sets none
     */
    public record Span(long from, long to, long logStart) {}

    private final ProduceRequestData data;
    private final Map<Uuid, ProduceRequestData.TopicProduceData> topics = new HashMap<>();

    /** @param timeoutMs how long a leader waits for its followers */
    public CopyRequest(int timeoutMs) {
        super(ApiKeys.PRODUCE, VERSION);
        data = new ProduceRequestData().setAcks(ACKS).setTimeoutMs(timeoutMs);
    }

    /** Adds a row with any number of whole batches, in the order of their offsets. The bytes are not copied. */
    public CopyRequest add(Uuid topicId, int partition, Span span, ByteBuffer batches) {
        ProduceRequestData.PartitionProduceData row = new ProduceRequestData.PartitionProduceData()
                .setIndex(partition)
                .setRecords(MemoryRecords.readableRecords(batches.slice()));
        ByteBuffer field = ByteBuffer.allocate(FIELD_BYTES)
                .putLong(span.from())
                .putLong(span.to())
                .putLong(span.logStart());
        row.unknownTaggedFields().add(new RawTaggedField(CompactionFields.TAG, field.array()));
        topics.computeIfAbsent(topicId, this::addTopic).partitionData().add(row);
        return this;
    }

    private ProduceRequestData.TopicProduceData addTopic(Uuid topicId) {
        ProduceRequestData.TopicProduceData topic = new ProduceRequestData.TopicProduceData().setTopicId(topicId);
        data.topicData().add(topic);
        return topic;
    }

    @Override
    public ProduceRequest build(short version) {
        return new ProduceRequest(data, version);
    }

    /** Returns null if the row lacks the field. */
    public static Span span(ProduceRequestData.PartitionProduceData row) {
        ByteBuffer field = TaggedFields.find(row.unknownTaggedFields(), CompactionFields.TAG, FIELD_BYTES);
        return field == null ? null : new Span(field.getLong(), field.getLong(), field.getLong());
    }

    /** Returns the offset at which the copy continues after NONE or OFFSET_OUT_OF_RANGE. */
    public static long logEnd(ProduceResponseData.PartitionProduceResponse row) {
        return row.baseOffset();
    }
}
