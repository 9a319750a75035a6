package io.tidemark.node;

import io.tidemark.model.TopicId;
import org.apache.kafka.common.Uuid;

/** Converts topic ids to Kafka's type and back. */
public final class KafkaIds {
    private KafkaIds() {}

    public static Uuid uuid(TopicId id) {
        return new Uuid(id.high(), id.low());
    }

    public static TopicId topicId(Uuid id) {
        return new TopicId(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }
}
