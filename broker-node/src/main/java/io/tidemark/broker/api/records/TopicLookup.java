package io.tidemark.broker.api.records;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.KafkaIds;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** Looks up the topic or partition that a request names, by topic name or by topic id, in one image. */
record TopicLookup(ClusterImage image) {
    private static final Uuid NO_ID = Uuid.ZERO_UUID;

    /**
     * Returns the topic, or null if there is none. Requests with ids leave the name empty; others leave the id zero.
     */
    TopicState topic(String name, Uuid id) {
        if (id != null && !id.equals(NO_ID)) {
            return image.topic(KafkaIds.topicId(id));
        }
        return name == null || name.isEmpty() ? null : image.topic(name);
    }

    /** Returns the error for a topic that {@link #topic} does not find. */
    static Errors unknown(Uuid id) {
        return id != null && !id.equals(NO_ID) ? Errors.UNKNOWN_TOPIC_ID : Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }

    /** Returns the error for a topic that is unknown, or that was not looked up because it is not allowed (U3.4). */
    static Errors unknown(boolean allowed) {
        return allowed ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.TOPIC_AUTHORIZATION_FAILED;
    }

    /** Returns the error for a partition of the topic that this broker does not host (R4.1). */
    static Errors notHosted(TopicState topic, int partition) {
        return topic.partition(partition) == null ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.NOT_LEADER_OR_FOLLOWER;
    }

    static PartitionId partition(TopicState topic, int partition) {
        return new PartitionId(topic.id(), partition);
    }
}
