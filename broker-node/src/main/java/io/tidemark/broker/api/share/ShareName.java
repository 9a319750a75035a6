package io.tidemark.broker.api.share;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.KafkaIds;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * A topic id and partition as a ShareFetch or ShareAcknowledge request names them; the key of rows and of a session's
 * entries. The partition need not exist: {@link #refusal} checks that.
 */
record ShareName(Uuid topic, int partition) implements Comparable<ShareName> {
    static ShareName of(PartitionId id) {
        return new ShareName(KafkaIds.uuid(id.topicId()), id.partition());
    }

    /** Must be called only for a partition that exists. */
    PartitionId id() {
        return new PartitionId(KafkaIds.topicId(topic), partition);
    }

    /** Returns NONE if the partition exists and the client may read it (Q5.10). */
    Errors refusal(ClusterImage image, Predicate<TopicState> mayRead) {
        TopicState known = image.topic(KafkaIds.topicId(topic));
        if (known == null) {
            return Errors.UNKNOWN_TOPIC_ID;
        } else if (!mayRead.test(known)) {
            return Errors.TOPIC_AUTHORIZATION_FAILED;
        }
        return known.partition(partition) == null ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.NONE;
    }

    @Override
    public int compareTo(ShareName other) {
        int byTopic = topic.compareTo(other.topic);
        return byTopic != 0 ? byTopic : Integer.compare(partition, other.partition);
    }
}
