package io.tidemark.broker.partition.traffic;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/** Creates and finds the tagged fields that replicas add to Kafka's Fetch. */
final class TaggedFields {
    private TaggedFields() {}

    static RawTaggedField ofLong(int tag, long value) {
        return new RawTaggedField(
                tag, ByteBuffer.allocate(Long.BYTES).putLong(value).array());
    }

    /** Returns null if the field is missing or too short. It may be longer, because a later version may append to it. */
    static ByteBuffer find(List<RawTaggedField> fields, int tag, int leastBytes) {
        for (int i = 0; i < fields.size(); i++) {
            if (fields.get(i).tag() == tag && fields.get(i).size() >= leastBytes) {
                return ByteBuffer.wrap(fields.get(i).data());
            }
        }
        return null;
    }
}
