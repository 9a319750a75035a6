package io.tidemark.broker.coordinator.group;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.KafkaIds;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.share.persister.DeleteShareGroupStateParameters;
import org.apache.kafka.server.share.persister.GroupTopicPartitionData;
import org.apache.kafka.server.share.persister.PartitionFactory;
import org.apache.kafka.server.share.persister.PartitionIdData;
import org.apache.kafka.server.share.persister.PartitionIdLeaderEpochData;
import org.apache.kafka.server.share.persister.PartitionStateSummaryData;
import org.apache.kafka.server.share.persister.Persister;
import org.apache.kafka.server.share.persister.ReadShareGroupStateSummaryParameters;
import org.apache.kafka.server.share.persister.TopicData;

/**
 * Deletes the states that share groups have in deleted and restored topics (Q2.9). The share coordinator keeps these
 * for a restore, but the group coordinator forgets a topic at its deletion, and so does not delete them with their
 * group. Thread-safe.
 */
public record KeptShareStates(Supplier<ClusterImage> image, Persister persister) {
    /** False if no group can have such a state. */
    public boolean mayExist() {
        ClusterImage now = image.get();
        return now.topic(Topic.SHARE_GROUP_STATE_TOPIC_NAME) != null
                && !now.undo().deletions().isEmpty();
    }

    /** Returns the topics that were deleted and restored. A group's coordinator omits them until a member subscribes. */
    public List<TopicState> undeletedTopics() {
        ClusterImage now = image.get();
        return !mayExist()
                ? List.of()
                : now.undo().deletions().stream()
                        .filter(deletion -> !deletion.fromBackup())
                        .map(deletion -> now.topic(deletion.topicId()))
                        .filter(Objects::nonNull)
                        .toList();
    }

    /** Deletes the states of a group without members in some topics. The result says whether there were any. */
    public CompletableFuture<Boolean> delete(String group, Predicate<TopicState> which) {
        ClusterImage now = image.get();
        List<TopicData<PartitionIdLeaderEpochData>> topics = now.undo().deletions().stream()
                .filter(deletion -> !deletion.fromBackup())
                .map(deletion -> now.anyTopic(deletion.topicId()))
                .filter(which)
                .map(KeptShareStates::allPartitions)
                .toList();
        if (topics.isEmpty() || !mayExist()) {
            return CompletableFuture.completedFuture(false);
        }
        // The share coordinator would log a warning for each state to delete that it does not have.
        return persister
                .readSummary(new ReadShareGroupStateSummaryParameters.Builder()
                        .setGroupTopicPartitionData(new GroupTopicPartitionData<>(group, topics))
                        .build())
                .thenCompose(found -> deleteStored(
                        group,
                        found.topicsData().stream()
                                .map(KeptShareStates::stored)
                                .filter(topic -> !topic.partitions().isEmpty())
                                .toList()));
    }

    private static TopicData<PartitionIdLeaderEpochData> allPartitions(TopicState topic) {
        return new TopicData<>(
                KafkaIds.uuid(topic.id()),
                topic.partitions().stream()
                        .map(state -> PartitionFactory.newPartitionIdLeaderEpochData(
                                state.id().partition(), state.leaderEpoch()))
                        .toList());
    }

    /** A partition without a state has the state epoch 0. */
    private static TopicData<PartitionIdData> stored(TopicData<PartitionStateSummaryData> topic) {
        return new TopicData<>(
                topic.topicId(),
                topic.partitions().stream()
                        .filter(row -> row.stateEpoch() > 0)
                        .map(row -> PartitionFactory.newPartitionIdData(row.partition()))
                        .toList());
    }

    private CompletableFuture<Boolean> deleteStored(String group, List<TopicData<PartitionIdData>> topics) {
        return persister
                .deleteState(new DeleteShareGroupStateParameters.Builder()
                        .setGroupTopicPartitionData(new GroupTopicPartitionData<>(group, topics))
                        .build())
                .thenApply(deleted -> {
                    deleted.topicsData().stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .forEach(row -> Errors.forCode(row.errorCode()).maybeThrow());
                    return !topics.isEmpty();
                });
    }
}
