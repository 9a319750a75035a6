package io.tidemark.broker.net.mirror;

import io.tidemark.broker.core.mirror.SourceQuestion;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.node.KafkaIds;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.requests.FetchMetadata;

/**
 * Tracks a consumer's side of one incremental fetch session (KIP-227), so that a request names only the partitions
 * whose position has changed. Unlike a follower's session it has one request in flight, and may go by topic names.
 */
final class SourceSession {
    /** The first version of Fetch that has topic ids. */
    static final short WITH_IDS = 13;

    /** A partition of the session, and the position that its rows answer. */
    record Member(SourcePartition partition, SourceQuestion.Records asked) {}

    /**
     * The partitions of the session; those whose position changed last come last. Only the first partition with records
     * may exceed the size limits, so this order gives a large batch its turn, also at a broker that keeps no session.
     */
    private final Map<PartitionId, Member> members = new LinkedHashMap<>();

    private final Map<PartitionId, Member> changed = new LinkedHashMap<>();

    /** The partitions that the next request takes out, with the names of their topics. */
    private final Map<PartitionId, String> leaving = new LinkedHashMap<>();

    private final Map<String, TopicId> topicIds = new HashMap<>();

    private int id;

    /** The epoch of the next request; 0 replaces the session. */
    private int epoch;

    /**
     * Sets a partition's position. Returns false if the broker has to forget the partition first: only one that enters a
     * session is sure to get a row.
     */
    boolean ask(SourcePartition partition, SourceQuestion.Records position) {
        if (epoch != 0 && leaving.containsKey(partition.id)) {
            return false;
        }
        Member member = new Member(partition, position);
        if (!member.equals(members.get(partition.id))) {
            members.remove(partition.id);
            members.put(partition.id, member);
            changed.put(partition.id, member);
            topicIds.put(partition.name.topic(), partition.id.topicId());
        }
        return true;
    }

    void leave(SourcePartition partition) {
        if (has(partition)) {
            members.remove(partition.id);
            changed.remove(partition.id);
            leaving.put(partition.id, partition.name.topic());
            // The search waits until half of the names are unused, because partitions leave at every pause.
            if (topicIds.size() > 2 * members.size()) {
                topicIds.keySet()
                        .retainAll(members.values().stream()
                                .map(one -> one.partition().name.topic())
                                .collect(Collectors.toSet()));
            }
        }
    }

    boolean has(SourcePartition partition) {
        Member member = members.get(partition.id);
        return member != null && member.partition() == partition;
    }

    /** Returns the member that a row of the response is for; null if it has left. */
    Member member(FetchResponseData.FetchableTopicResponse topic, int partition, short version) {
        TopicId topicId = version < WITH_IDS ? topicIds.get(topic.topic()) : KafkaIds.topicId(topic.topicId());
        return topicId == null ? null : members.get(new PartitionId(topicId, partition));
    }

    int size() {
        return members.size();
    }

    /** Makes the next request open a new session, with all members. */
    void startOver() {
        epoch = 0;
    }

    /** Returns the next request, without its limits for the whole response. */
    FetchRequestData request(int partitionMaxBytes) {
        FetchRequestData data = new FetchRequestData().setSessionId(id).setSessionEpoch(epoch);
        FetchTopic topic = null;
        for (Member member : (epoch == 0 ? members : changed).values()) {
            SourcePartition partition = member.partition();
            Uuid topicId = KafkaIds.uuid(partition.id.topicId());
            if (topic == null || !topic.topicId().equals(topicId)) {
                topic = new FetchTopic().setTopic(partition.name.topic()).setTopicId(topicId);
                data.topics().add(topic);
            }
            topic.partitions()
                    .add(new FetchPartition()
                            .setPartition(partition.id.partition())
                            .setCurrentLeaderEpoch(partition.leaderEpoch)
                            .setFetchOffset(member.asked().offset())
                            .setLastFetchedEpoch(member.asked().lastEpoch())
                            .setPartitionMaxBytes(partitionMaxBytes));
        }
        if (epoch != 0) {
            leaving.forEach((gone, name) -> data.forgottenTopicsData()
                    .add(new ForgottenTopic()
                            .setTopic(name)
                            .setTopicId(KafkaIds.uuid(gone.topicId()))
                            .setPartitions(List.of(gone.partition()))));
        }
        changed.clear();
        leaving.clear();
        return data;
    }

    /** @param sessionId 0 if the broker keeps no session */
    void answered(int sessionId) {
        id = sessionId;
        epoch = sessionId == 0 ? 0 : FetchMetadata.nextEpoch(epoch);
    }
}
