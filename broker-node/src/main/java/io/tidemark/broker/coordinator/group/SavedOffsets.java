package io.tidemark.broker.coordinator.group;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.primitives.Ints;
import io.tidemark.broker.controllers.MetadataWaiter;
import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.SavedOffset;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.model.metadata.UndoState;
import io.tidemark.node.KafkaIds;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and changes the offsets that the metadata keeps for deleted and restored topics (R7.86). Thread-safe. */
public record SavedOffsets(Supplier<ClusterImage> image, QuorumPort quorum, MetadataWaiter waiter) {
    private static final Logger LOG = LoggerFactory.getLogger(SavedOffsets.class);
    private static final int MOST_ROWS = 2_000;
    private static final int MOST_TEXT = 256 << 10;
    private static final long PATIENCE_MS = 10_000;

    /** Completes when this broker's image has the offsets. Fails with COORDINATOR_NOT_AVAILABLE. */
    CompletableFuture<Void> save(TopicId topic, Collection<SavedOffset> offsets) {
        UndoState undo = image.get().undo();
        List<SavedOffset> news = offsets.stream()
                .filter(offset ->
                        offset.changes(undo.offsets(topic, offset.group()).get(offset.partition())))
                .toList();
        int longest = news.stream().mapToInt(SavedOffset::textLength).max().orElse(0);
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (List<SavedOffset> part :
                Lists.partition(news, Ints.constrainToRange(MOST_TEXT / (1 + longest), 1, MOST_ROWS))) {
            done = done.thenCompose(before -> submit(topic, part));
        }
        return done.orTimeout(PATIENCE_MS, TimeUnit.MILLISECONDS).exceptionally(failure -> {
            throw Errors.COORDINATOR_NOT_AVAILABLE.exception(
                    "the controllers do not store the offsets of a deleted topic: " + failure);
        });
    }

    private CompletionStage<Void> submit(TopicId topic, List<SavedOffset> part) {
        return quorum.submit(new QuorumCommand.SaveOffsets(topic, part)).thenCompose(answer -> {
            if (!(answer.reply() instanceof QuorumReply.Rows rows)) {
                throw new IllegalStateException(answer.reply().toString());
            }
            if (rows.rows().get(0).error() != ErrorCode.NONE) {
                LOG.warn(
                        "the topic with the id {}: {}",
                        topic,
                        rows.rows().get(0).message());
            }
            return waiter.whenApplied(answer.index());
        });
    }

    /** Removes some offsets of a group. The result says whether there were any. */
    public CompletableFuture<Boolean> forget(String group, Predicate<PartitionId> which) {
        UndoState undo = image.get().undo();
        CompletableFuture<Boolean> any = CompletableFuture.completedFuture(false);
        for (TopicId topic : undo.topicsWithOffsets()) {
            List<SavedOffset> removals = undo.offsets(topic, group).values().stream()
                    .filter(offset -> which.test(new PartitionId(topic, offset.partition())))
                    .map(SavedOffset::removal)
                    .toList();
            any = removals.isEmpty()
                    ? any
                    : any.thenCompose(before -> save(topic, removals)).thenApply(saved -> true);
        }
        return any;
    }

    /** Adds the saved offsets of restored topics to an answer with all offsets of a group, where that has none. */
    public OffsetFetchResponseGroup extend(OffsetFetchResponseGroup answer) {
        ClusterImage now = image.get();
        for (TopicId id : now.undo().topicsWithOffsets()) {
            TopicState topic = now.topic(id);
            Map<Integer, SavedOffset> saved = now.undo().offsets(id, answer.groupId());
            if (topic != null && !saved.isEmpty() && answer.errorCode() == Errors.NONE.code()) {
                List<OffsetFetchResponseTopics> topics = new ArrayList<>(answer.topics());
                Map<Integer, OffsetFetchResponsePartitions> rows =
                        new TreeMap<>(Maps.transformValues(saved, SavedOffsets::row));
                topics.stream()
                        .filter(own -> own.name().equals(topic.name()))
                        .flatMap(own -> own.partitions().stream())
                        .forEach(row -> rows.put(row.partitionIndex(), row));
                topics.removeIf(own -> own.name().equals(topic.name()));
                topics.add(new OffsetFetchResponseTopics()
                        .setName(topic.name())
                        .setPartitions(new ArrayList<>(rows.values())));
                answer.setTopics(topics);
            }
        }
        return answer;
    }

    /** Puts the saved offsets into the rows that have none. The topics of the answer have their ids. */
    public OffsetFetchResponseGroup fill(OffsetFetchResponseGroup answer) {
        UndoState undo = image.get().undo();
        for (OffsetFetchResponseTopics topic : answer.topics()) {
            Map<Integer, SavedOffset> saved = undo.offsets(KafkaIds.topicId(topic.topicId()), answer.groupId());
            if (!saved.isEmpty()) {
                topic.setPartitions(topic.partitions().stream()
                        .map(row -> lacksOffset(row) && saved.containsKey(row.partitionIndex())
                                ? row(saved.get(row.partitionIndex()))
                                : row)
                        .toList());
            }
        }
        return answer;
    }

    static boolean lacksOffset(OffsetFetchResponsePartitions row) {
        return row.errorCode() == Errors.NONE.code() && row.committedOffset() < 0;
    }

    private static OffsetFetchResponsePartitions row(SavedOffset saved) {
        return new OffsetFetchResponsePartitions()
                .setPartitionIndex(saved.partition())
                .setCommittedOffset(saved.offset())
                .setCommittedLeaderEpoch(saved.leaderEpoch())
                .setMetadata(saved.metadata());
    }
}
