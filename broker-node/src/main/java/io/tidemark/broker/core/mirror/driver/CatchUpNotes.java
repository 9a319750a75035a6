package io.tidemark.broker.core.mirror.driver;

import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.MirrorProgress;
import io.tidemark.model.metadata.MirroredTopic;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Notes in the metadata when each copy last had all records of its source. A compacted copy that falls further behind than
 * {@code delete.retention.ms} may have missed a tombstone, and its leader needs this time to tell (M20).
 */
final class CatchUpNotes {
    private static final String TOMBSTONES_MS = "delete.retention.ms";
    private static final String POLICY = "cleanup.policy";
    /**
     * The shortest time between two notes. It bounds the writes to the metadata log, whatever a topic's settings are.
     */
    private static final long SHORTEST_MS = 2_000;

    /** The source's high watermarks of a topic at a wall-clock time. */
    private record Goal(long wallMs, List<EpochAndOffset> ends) {}

    private final long intervalMs;
    /** By local topic, the goal that is due to be noted once the copy reaches it. */
    private final Map<TopicId, Goal> goals = new HashMap<>();

    CatchUpNotes(long intervalMs) {
        this.intervalMs = intervalMs;
    }

    void reset() {
        goals.clear();
    }

    void note(SyncRound round, SourceSnapshot snapshot, Map<PartitionId, MirrorProgress> progress) {
        ClusterImage image = round.local().image();
        Map<String, String> defaults = round.local().topicDefaults();
        Map<Long, List<MirrorOrder.Reached>> reached = new TreeMap<>();
        snapshot.topics().forEach((name, topic) -> {
            TopicState copy = round.copyOf(name, topic);
            MirroredTopic mirrored = copy == null ? null : image.mirrors().topic(copy.id());
            Map<String, String> own = image.configs(ConfigResource.topic(name));
            long everyMs = intervalMs(own, defaults);
            // Whole intervals of the clock make all topics due in the same round, so that they share a command.
            if (mirrored == null
                    || snapshot.wallMs() / everyMs <= mirrored.caughtUpMs() / everyMs
                    || topic.ends().stream().anyMatch(end -> end.offset() < 0)) {
                return;
            }
            Goal newest = new Goal(snapshot.wallMs(), topic.ends());
            goals.putIfAbsent(copy.id(), newest);
            Stream.of(newest, goals.get(copy.id()))
                    .filter(goal -> isReached(goal, copy.id(), progress))
                    .findFirst()
                    .ifPresent(goal -> {
                        List<Long> ends = isCompacted(own, defaults)
                                ? goal.ends().stream()
                                        .map(EpochAndOffset::offset)
                                        .toList()
                                : List.of();
                        reached.computeIfAbsent(goal.wallMs(), first -> new ArrayList<>())
                                .add(new MirrorOrder.Reached(name, ends));
                        goals.remove(copy.id());
                    });
        });
        Mirror mirror = round.mirror();
        reached.forEach((wallMs, topics) ->
                round.order(topics, some -> new MirrorOrder.CaughtUp(mirror.name(), mirror.version(), some, wallMs)));
    }

    private static boolean isCompacted(Map<String, String> own, Map<String, String> defaults) {
        return own.getOrDefault(POLICY, defaults.getOrDefault(POLICY, "")).contains("compact");
    }

    /** A topic that keeps its tombstones only briefly is noted more often, or it would stop although it keeps up. */
    private long intervalMs(Map<String, String> own, Map<String, String> defaults) {
        String keptMs = own.getOrDefault(TOMBSTONES_MS, defaults.get(TOMBSTONES_MS));
        return keptMs == null
                ? intervalMs
                : Math.min(intervalMs, Math.max(SHORTEST_MS, Long.parseLong(keptMs.trim()) / 4));
    }

    private static boolean isReached(Goal goal, TopicId copy, Map<PartitionId, MirrorProgress> progress) {
        return IntStream.range(0, goal.ends().size()).allMatch(i -> {
            MirrorProgress row = progress.get(new PartitionId(copy, i));
            return row != null
                    && !row.stopped()
                    && row.source() != null
                    && !row.source().doubted()
                    && row.source().highWatermark() >= 0
                    && row.highWatermark() >= goal.ends().get(i).offset();
        });
    }
}
