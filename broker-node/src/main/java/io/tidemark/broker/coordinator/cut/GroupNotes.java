package io.tidemark.broker.coordinator.cut;

import io.tidemark.broker.coordinator.group.CommittedOffsets;
import io.tidemark.broker.coordinator.group.Groups;
import io.tidemark.broker.core.cut.Notes;
import io.tidemark.model.Cut;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * Reads the offsets of this broker's groups for a cut. Kafka's coordinator silently leaves out a partition that it has
 * not begun to load, and knows topics by name. So a reading counts only if the same partitions were loaded, and the
 * names had the same topic ids, before and after it.
 *
 * @param threads may block
 */
public record GroupNotes(Groups groups, Supplier<ClusterImage> image, AuthorizableRequestContext self, Executor threads)
        implements LocalCuts.GroupReader {
    @Override
    public CompletableFuture<Notes.Groups> read(boolean share) {
        return CompletableFuture.supplyAsync(() -> note(share), threads);
    }

    private Notes.Groups note(boolean share) {
        ClusterImage before = groups.hosted().told();
        Supplier<Map<Integer, Integer>> servedThroughout = groups.hosted().watchLoaded();
        List<TopicState> forgotten = share ? groups.keptShareStates().undeletedTopics() : List.of();
        CommittedOffsets.Reading reading =
                new CommittedOffsets(groups, self).read(type -> type.equals("share") == share, forgotten);
        Map<Integer, Integer> epochs = new TreeMap<>(servedThroughout.get());
        ClusterImage after = image.get();
        TopicState home = after.topic(Topic.GROUP_METADATA_TOPIC_NAME);
        if (home == null || !reading.complete()) {
            return Notes.Groups.NONE;
        }
        List<Cut.GroupOffsets> offsets = new ArrayList<>();
        for (CommittedOffsets.Group group : reading.groups()) {
            boolean whole = group.known();
            Map<TopicId, List<Cut.Offset>> byTopic = new LinkedHashMap<>();
            for (CommittedOffsets.Offset row : group.offsets()) {
                TopicState was = before.topic(row.topic());
                TopicState is = after.topic(row.topic());
                if (row.offset() < 0 || (was != null && is != null && !was.id().equals(is.id()))) {
                    whole = false;
                } else if (was != null || is != null) {
                    byTopic.computeIfAbsent((is == null ? was : is).id(), first -> new ArrayList<>())
                            .add(new Cut.Offset(row.partition(), row.offset(), row.leaderEpoch(), row.metadata()));
                }
            }
            byTopic.forEach((topic, rows) -> offsets.add(new Cut.GroupOffsets(group.id(), share, topic, rows)));
            if (!whole) {
                epochs.remove(Cut.partitionOf(group.id(), home.partitions().size()));
            }
        }
        return new Notes.Groups(epochs, offsets);
    }
}
