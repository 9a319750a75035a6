package io.tidemark.broker.partition.traffic;

import java.nio.ByteBuffer;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * Writes and reads the tagged fields of a far follower's overlapping fetches (RK11, FORMAT.md). A request says how many
 * others are in flight, and a row of the answer says at which offset it continues earlier rows.
 */
public final class OverlapFields {
    /** A follower has at most this many fetches in flight on one connection. */
    public static final int MOST_IN_FLIGHT = 8;

    private static final int TAG = 104;

    private OverlapFields() {}

    /** @param inFlight the number of earlier requests whose answers the follower has not handled yet */
    public static void addInFlight(FetchRequestData request, int inFlight) {
        request.unknownTaggedFields().add(new RawTaggedField(TAG, new byte[] {(byte) inFlight}));
    }

    /** Returns -1 if the fetches of this follower do not overlap. */
    public static int inFlight(FetchRequestData request) {
        ByteBuffer field = TaggedFields.find(request.unknownTaggedFields(), TAG, 1);
        return field == null ? -1 : Math.min(MOST_IN_FLIGHT, Byte.toUnsignedInt(field.get()));
    }

    /** Call this after {@link BacklogField#add}, because tags must ascend. */
    public static void addOffset(FetchResponseData.PartitionData row, long offset) {
        row.unknownTaggedFields().add(TaggedFields.ofLong(TAG, offset));
    }

    /** Returns the offset that the row answers. That is {@code asked}, unless the row continues earlier ones. */
    public static long offset(FetchResponseData.PartitionData row, long asked) {
        ByteBuffer field = TaggedFields.find(row.unknownTaggedFields(), TAG, Long.BYTES);
        return field == null ? asked : field.getLong();
    }
}
