package io.tidemark.broker.partition.traffic;

import io.tidemark.broker.core.replica.CompactedTo;
import io.tidemark.model.Settlement;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * Writes and reads the tagged fields in which replicas tell each other how far they have compacted a partition (G1.31,
 * FORMAT.md). Kafka's classes skip them, and so do brokers of earlier versions.
 */
public final class CompactionFields {
    /** From this version on, Fetch has tagged fields. */
    public static final short FIRST_VERSION = 12;

    static final int TAG = 100;
    private static final int ANSWER_BYTES = 4 * Long.BYTES;

    private CompactionFields() {}

    public static FetchRequestData.FetchPartition withSettledTo(FetchRequestData.FetchPartition row, long offset) {
        if (offset > 0) {
            row.unknownTaggedFields().add(TaggedFields.ofLong(TAG, offset));
        }
        return row;
    }

    /** Returns 0 if the follower does not tell. */
    public static long settledTo(FetchRequestData.FetchPartition row) {
        ByteBuffer field = TaggedFields.find(row.unknownTaggedFields(), TAG, Long.BYTES);
        return field == null ? 0 : Math.max(0, field.getLong());
    }

    public static void add(FetchResponseData.PartitionData row, CompactedTo compacted) {
        ByteBuffer field = ByteBuffer.allocate(ANSWER_BYTES)
                .putLong(compacted.completeFrom())
                .putLong(compacted.settlement().settledTo())
                .putLong(compacted.settlement().purgedTo())
                .putLong(compacted.bound());
        row.unknownTaggedFields().add(new RawTaggedField(TAG, field.array()));
    }

    public static CompactedTo compactedTo(FetchResponseData.PartitionData row) {
        ByteBuffer field = TaggedFields.find(row.unknownTaggedFields(), TAG, ANSWER_BYTES);
        return field == null
                ? CompactedTo.NOTHING
                : new CompactedTo(field.getLong(), new Settlement(field.getLong(), field.getLong()), field.getLong());
    }
}
