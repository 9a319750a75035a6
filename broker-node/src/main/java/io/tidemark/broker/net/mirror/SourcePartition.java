package io.tidemark.broker.net.mirror;

import io.tidemark.broker.partition.MirroredPartition;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.MirrorProgress.Cause;
import io.tidemark.node.KafkaIds;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;

/** The source's side of one mirrored partition: its id and its leader there, and the last failure. */
final class SourcePartition {
    /** A shorter failure is not reported: it may be an election, or a broker whose metadata lags. */
    static final long GRACE_MS = 2_000;

    final MirroredPartition copy;
    final SourceLeaders source;
    final PartitionId id;
    final TopicPartition name;

    /** Fetches from the source's leader; null while that leader has to be looked up. */
    SourceFetch fetch;

    /** The epoch of that leader. */
    int leaderEpoch;

    /** Null unless the last attempt has failed. */
    private Cause cause;

    private String reason;
    private long failingSinceMs;

    SourcePartition(MirroredPartition copy, SourceLeaders source, TopicId sourceId) {
        this.copy = copy;
        this.source = source;
        this.id = new PartitionId(sourceId, copy.id().partition());
        this.name = new TopicPartition(copy.name().topic(), id.partition());
    }

    /** True if this partition's name still belongs to the copied topic (M19). */
    boolean isIn(MetadataResponseData metadata) {
        MetadataResponseTopic topic = metadata.topics().find(name.topic());
        return topic != null && KafkaIds.topicId(topic.topicId()).equals(id.topicId());
    }

    void failed(Cause newCause, String newReason, long nowMs) {
        if (cause != newCause) {
            failingSinceMs = nowMs;
        }
        cause = newCause;
        reason = newReason;
    }

    boolean isFailing() {
        return cause != null;
    }

    /** True if the source was last seen without the copied topic. */
    boolean topicIsGone() {
        return cause == Cause.SOURCE_DELETED || cause == Cause.SOURCE_REPLACED;
    }

    void recovered() {
        if (cause != null) {
            cause = null;
            copy.trouble(null, null);
        }
    }

    void reportLastingFailure(long nowMs) {
        if (cause != null && nowMs - failingSinceMs >= GRACE_MS) {
            copy.trouble(cause, reason);
        }
    }

    void leaveFetch() {
        if (fetch != null) {
            fetch.remove(this);
            fetch = null;
        }
    }
}
