package io.tidemark.broker.partition.traffic;

import java.nio.ByteBuffer;
import org.apache.kafka.common.message.FetchRequestData;

/** Writes and reads the tagged field by which a follower says that its loop has stood still since its last fetch (B25). */
public final class PauseField {
    private static final int TAG = 106;

    private PauseField() {}

    /** Call this after {@link OverlapFields#addInFlight}, because tags must ascend. Adds nothing for 0. */
    public static void add(FetchRequestData request, long pauseMs) {
        if (pauseMs > 0) {
            request.unknownTaggedFields().add(TaggedFields.ofLong(TAG, pauseMs));
        }
    }

    /** Returns 0 if the follower reports no pause. */
    public static long pauseMs(FetchRequestData request) {
        ByteBuffer field = TaggedFields.find(request.unknownTaggedFields(), TAG, Long.BYTES);
        return field == null ? 0 : field.getLong();
    }
}
