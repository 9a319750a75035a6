package io.tidemark.broker.partition.traffic;

import java.nio.ByteBuffer;
import org.apache.kafka.common.message.FetchResponseData;

/**
 * Writes and reads the tagged field in which a leader tells a follower outside the ISR how many bytes of its log follow
 * the answer (D13, FORMAT.md). Kafka's classes skip it, and so do brokers of earlier versions.
 */
public final class BacklogField {
    private static final int TAG = 101;

    private BacklogField() {}

    /** Call this after {@link CompactionFields#add}, because tags must ascend. */
    public static void add(FetchResponseData.PartitionData row, long bytes) {
        row.unknownTaggedFields().add(TaggedFields.ofLong(TAG, bytes));
    }

    /** Returns 0 if the leader does not tell. */
    public static long bytes(FetchResponseData.PartitionData row) {
        ByteBuffer field = TaggedFields.find(row.unknownTaggedFields(), TAG, Long.BYTES);
        return field == null ? 0 : Math.max(0, field.getLong());
    }
}
