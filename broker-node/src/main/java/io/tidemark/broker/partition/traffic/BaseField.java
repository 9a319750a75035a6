package io.tidemark.broker.partition.traffic;

import io.tidemark.broker.storage.log.LogBase;
import java.util.Optional;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * Writes and reads the tagged field in which a leader sends its base to a follower that ends below its first segment (H10,
 * FORMAT.md).
 */
public final class BaseField {
    private static final int TAG = 102;

    private BaseField() {}

    /** Returns the size of the field. */
    public static int add(FetchResponseData.PartitionData row, LogBase base) {
        RawTaggedField field = new RawTaggedField(TAG, base.toBytes());
        row.unknownTaggedFields().add(field);
        return field.size();
    }

    /** Returns nothing if the field is missing or damaged. */
    public static Optional<LogBase> base(FetchResponseData.PartitionData row) {
        return row.unknownTaggedFields().stream()
                .filter(field -> field.tag() == TAG)
                .findFirst()
                .flatMap(field -> LogBase.fromBytes(field.data()));
    }
}
