package io.tidemark.broker.partition.traffic;

import io.tidemark.broker.core.replica.FetchAhead;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.FetchRequestData;

/** Writes and reads the tagged field in which a follower that fetches ahead names its written end (B50, FORMAT.md). */
public final class AheadField {
    private static final int TAG = 105;

    private AheadField() {}

    /** Call this after {@link CompactionFields#withSettledTo}, because tags must ascend. */
    public static void add(FetchRequestData.FetchPartition row, long writtenEnd) {
        if (writtenEnd != FetchAhead.OFF) {
            row.unknownTaggedFields().add(TaggedFields.ofLong(TAG, writtenEnd));
        }
    }

    /** Returns {@link FetchAhead#OFF} if the follower does not fetch ahead. */
    public static long writtenEnd(FetchRequestData.FetchPartition row) {
        ByteBuffer field = TaggedFields.find(row.unknownTaggedFields(), TAG, Long.BYTES);
        return field == null ? FetchAhead.OFF : Math.max(FetchAhead.OFF, field.getLong());
    }
}
