package io.tidemark.broker.partition.traffic;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * Writes and reads the tagged field in which a leader tells a follower outside the ISR how many bytes of its log follow
 * the answer (D13, FORMAT.md). Kafka's classes skip it, and so do brokers of earlier versions.
 */
public final class BacklogField {
    private static final int TAG = 101;

    private BacklogField() {}

    /** Call this after {@link CompactionFields#add}, because tags must ascend. */
    public static void add(FetchResponseData.PartitionData row, long bytes) {
        row.unknownTaggedFields()
                .add(new RawTaggedField(
                        TAG, ByteBuffer.allocate(Long.BYTES).putLong(bytes).array()));
    }

    /** Returns 0 if the leader does not tell. */
    public static long bytes(FetchResponseData.PartitionData row) {
        List<RawTaggedField> fields = row.unknownTaggedFields();
        for (int i = 0; i < fields.size(); i++) {
            if (fields.get(i).tag() == TAG && fields.get(i).size() >= Long.BYTES) {
                return Math.max(0, ByteBuffer.wrap(fields.get(i).data()).getLong());
            }
        }
        return 0;
    }
}
