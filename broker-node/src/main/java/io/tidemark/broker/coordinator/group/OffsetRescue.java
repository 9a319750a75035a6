package io.tidemark.broker.coordinator.group;

import com.google.common.base.Strings;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimap;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.SavedOffset;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.KafkaIds;
import io.tidemark.node.MonoClock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the committed offsets of a deleted topic into the metadata before Kafka's group coordinator drops them, and
 * commits them again after a restore (R7.86). {@link Groups} calls it on the thread that passes images to the
 * coordinator. Blocks.
 */
record OffsetRescue(
        int brokerId,
        GroupCoordinator coordinator,
        SavedOffsets saved,
        Function<ApiKeys, AuthorizableRequestContext> self) {
    private static final Logger LOG = LoggerFactory.getLogger(OffsetRescue.class);
    /** The coordinator forgets the offsets of open transactions too, so they get this long to end. */
    private static final long TRANSACTIONS_MS = 5_000;

    private static final long PATIENCE_MS = 15_000;
    private static final long RETRY_MS = 50;
    private static final int GROUPS_AT_A_TIME = 100;

    /**
     * Returns the topics that one image shows under a name which they lack in the other. {@code newer} is one of the
     * two.
     */
    static List<TopicState> onlyIn(ClusterImage one, ClusterImage other, ClusterImage newer) {
        return one.undo() == other.undo()
                ? List.of()
                : newer.undo().deletions().stream()
                        .map(deletion -> one.topic(deletion.topicId()))
                        .filter(topic -> topic != null
                                && (other.topic(topic.id()) == null
                                        || !other.topic(topic.id()).name().equals(topic.name())))
                        .toList();
    }

    /** Returns false if a partition keeps loading, or the controllers do not answer. */
    boolean save(List<TopicState> deleted, ClusterImage newer) {
        long beganMs = MonoClock.SYSTEM.now().ms();
        while (!deleted.isEmpty()) {
            long spentMs = MonoClock.SYSTEM.now().ms() - beganMs;
            try {
                read(Maps.uniqueIndex(deleted, TopicState::name), newer, spentMs < TRANSACTIONS_MS)
                        .asMap()
                        .forEach((topic, offsets) -> await(saved.save(topic, offsets)));
                break;
            } catch (RuntimeException e) {
                if (spentMs >= PATIENCE_MS || Thread.currentThread().isInterrupted()) {
                    LOG.warn(
                            "the offsets of the deleted topic {} are saved at the next load of their groups: {}",
                            deleted.get(0).name(),
                            e.toString());
                    return false;
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MS));
            }
        }
        return true;
    }

    private Multimap<TopicId, SavedOffset> read(Map<String, TopicState> deleted, ClusterImage newer, boolean stable) {
        ListGroupsResponseData list =
                await(coordinator.listGroups(self.apply(ApiKeys.LIST_GROUPS), new ListGroupsRequestData()));
        Errors.forCode(list.errorCode()).maybeThrow();
        List<String> groups = list.groups().stream()
                .filter(group -> !group.groupType().equals("share"))
                .map(ListedGroup::groupId)
                .toList();
        Multimap<TopicId, SavedOffset> found = LinkedHashMultimap.create();
        for (List<String> some : Lists.partition(groups, GROUPS_AT_A_TIME)) {
            for (CompletableFuture<OffsetFetchResponseGroup> asked :
                    some.stream().map(group -> fetch(group, null, stable)).toList()) {
                OffsetFetchResponseGroup group = await(asked);
                Errors.forCode(group.errorCode()).maybeThrow();
                group.topics().stream()
                        .filter(topic -> deleted.containsKey(topic.name()))
                        .forEach(topic -> {
                            Deletion deletion = newer.undo()
                                    .deletion(deleted.get(topic.name()).id());
                            topic.partitions()
                                    .forEach(row ->
                                            found.put(deletion.topicId(), offset(group.groupId(), row, deletion)));
                        });
            }
        }
        return found;
    }

    private static SavedOffset offset(String group, OffsetFetchResponsePartitions row, Deletion deletion) {
        Errors.forCode(row.errorCode()).maybeThrow();
        return new SavedOffset(
                group,
                row.partitionIndex(),
                row.committedOffset(),
                row.committedLeaderEpoch(),
                Strings.nullToEmpty(row.metadata()),
                deletion.timeMs());
    }

    /**
     * Commits the saved offsets, so that tools list a group which has expired meanwhile. A group with members refuses
     * that, and reads them from the metadata. No client can commit for the topic until this returns.
     */
    void giveBack(TopicState topic, ClusterImage newer) {
        List<String> groups = newer.undo().offsets(topic.id()).stream()
                .map(SavedOffset::group)
                .distinct()
                .filter(group -> Groups.coordinatorIn(newer, group) == brokerId)
                .toList();
        await(CompletableFuture.allOf(groups.stream()
                .map(group -> giveBack(topic, group, newer.undo().offsets(topic.id(), group)))
                .toArray(CompletableFuture[]::new)));
    }

    private CompletableFuture<?> giveBack(TopicState topic, String group, Map<Integer, SavedOffset> offsets) {
        Uuid id = KafkaIds.uuid(topic.id());
        OffsetFetchRequestTopics asked = new OffsetFetchRequestTopics()
                .setName(topic.name())
                .setTopicId(id)
                .setPartitionIndexes(List.copyOf(offsets.keySet()));
        return fetch(group, List.of(asked), true).thenCompose(present -> {
            List<OffsetCommitRequestPartition> rows = present.topics().stream()
                    .flatMap(own -> own.partitions().stream())
                    .filter(SavedOffsets::lacksOffset)
                    .map(row -> offsets.get(row.partitionIndex()))
                    .map(one -> new OffsetCommitRequestPartition()
                            .setPartitionIndex(one.partition())
                            .setCommittedOffset(one.offset())
                            .setCommittedLeaderEpoch(one.leaderEpoch())
                            .setCommittedMetadata(one.metadata()))
                    .toList();
            return coordinator.commitOffsets(
                    self.apply(ApiKeys.OFFSET_COMMIT),
                    new OffsetCommitRequestData()
                            .setGroupId(group)
                            .setTopics(List.of(new OffsetCommitRequestTopic()
                                    .setName(topic.name())
                                    .setTopicId(id)
                                    .setPartitions(rows))),
                    BufferSupplier.NO_CACHING);
        });
    }

    private CompletableFuture<OffsetFetchResponseGroup> fetch(
            String group, List<OffsetFetchRequestTopics> topics, boolean stable) {
        return coordinator.fetchOffsets(
                self.apply(ApiKeys.OFFSET_FETCH),
                new OffsetFetchRequestGroup().setGroupId(group).setTopics(topics),
                stable);
    }

    private static <T> T await(CompletableFuture<T> result) {
        return result.copy().orTimeout(PATIENCE_MS, TimeUnit.MILLISECONDS).join();
    }
}
