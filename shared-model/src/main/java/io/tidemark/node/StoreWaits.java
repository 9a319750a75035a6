package io.tidemark.node;

import java.util.List;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * The tagged field with which a fetch asks that a wait for the cold tier's store be reported as a throttle time (H16).
 * Mirrors and backups send it, because they take another empty response for a gap or for damage. Consumers would log a
 * warning for each throttle time. Kafka skips the field.
 */
public final class StoreWaits {
    private static final int TAG = 103;

    private StoreWaits() {}

    /** The request must have version 12 or later. */
    public static void askFor(FetchRequestData request) {
        request.unknownTaggedFields().add(new RawTaggedField(TAG, new byte[0]));
    }

    public static boolean areAskedFor(FetchRequestData request) {
        // Each fetch of a consumer comes here, and hardly any has a tagged field.
        List<RawTaggedField> fields = request.unknownTaggedFields();
        return !fields.isEmpty() && fields.stream().anyMatch(field -> field.tag() == TAG);
    }
}
