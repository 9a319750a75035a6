package io.tidemark.broker.api.groups;

import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.metadata.TopicState;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/** Checks the topics that a request about committed offsets names: first the client's right, then that they exist. */
final class OffsetTopics {
    private OffsetTopics() {}

    /**
     * Returns the error for all partitions of a topic, or NONE.
     *
     * @param name the name in the request; unused if the request names topics by id
     * @param topic null if it does not exist
     */
    static Errors refusal(Rights rights, AclOperation operation, boolean byId, String name, TopicState topic) {
        if (byId && topic == null) {
            return Errors.UNKNOWN_TOPIC_ID;
        }
        if (!rights.may(operation, ResourceType.TOPIC, byId ? topic.name() : name)) {
            return Errors.TOPIC_AUTHORIZATION_FAILED;
        }
        return topic == null ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.NONE;
    }

    /** Returns the error for one partition, or NONE. */
    static Errors refusal(Errors ofTopic, TopicState topic, int partition) {
        return ofTopic == Errors.NONE && topic.partition(partition) == null
                ? Errors.UNKNOWN_TOPIC_OR_PARTITION
                : ofTopic;
    }
}
