package io.tidemark.quorum.core.balance;

import io.tidemark.model.MonoTime;
import io.tidemark.model.TopicId;
import io.tidemark.model.WallTime;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/** Decides which deleted topics go for good (R7.87). */
final class Purges {
    static final int MOST_HIDDEN_PARTITIONS = 10_000;
    static final String TIME_IS_OVER = "the time for a restore is over";
    private static final int MOST_IN_AN_ENTRY = 1_000;

    private Purges() {}

    /** Returns the most pressing purge. The next pass sees the room that it has made. */
    static Optional<QuorumCommand.PurgeTopics> due(ClusterImage image, Loads loads, MonoTime now, WallTime wall) {
        List<Deletion> all = image.undo().deletions();
        List<Deletion> hidden =
                all.stream().filter(one -> image.topic(one.topicId()) == null).toList();
        Set<TopicId> withOffsets = image.undo().topicsWithOffsets();
        ToLongFunction<Deletion> partitions =
                one -> image.anyTopic(one.topicId()).partitions().size();
        return purge(
                        all.stream()
                                .filter(one -> one.untilMs() <= wall.ms()
                                        && (image.topic(one.topicId()) == null || withOffsets.contains(one.topicId())))
                                .toList(),
                        TIME_IS_OVER)
                .or(() -> purge(
                        oldest(
                                hidden,
                                partitions,
                                hidden.stream().mapToLong(partitions).sum() - MOST_HIDDEN_PARTITIONS),
                        "deleted topics have more than " + MOST_HIDDEN_PARTITIONS + " partitions"))
                .or(() -> new TreeMap<>(image.brokers())
                        .values().stream()
                                .flatMap(broker -> forRoom(image, hidden, broker.id(), loads.of(broker, now)).stream())
                                .findFirst());
    }

    private static Optional<QuorumCommand.PurgeTopics> forRoom(
            ClusterImage image, List<Deletion> hidden, int broker, Loads.OfBroker report) {
        if (report == null
                || report.disk().used() <= Relief.BRIM && !report.disk().lacksReserve()) {
            return Optional.empty();
        }
        ToLongFunction<Deletion> bytes = one -> image.anyTopic(one.topicId()).partitions().stream()
                .mapToLong(state -> report.bytes().getOrDefault(state.id(), 0L))
                .sum();
        QuorumQuery.DiskLoad disk = report.disk();
        // The report may be older than the last purge, or than the removal of its files.
        long freed = report.erasing().bytes()
                + report.bytes().entrySet().stream()
                        .filter(log -> image.partition(log.getKey()) == null)
                        .mapToLong(Map.Entry::getValue)
                        .sum();
        boolean worthIt =
                disk.lacksReserve() || hidden.stream().mapToLong(bytes).sum() >= disk.capacity() / 100;
        return purge(
                oldest(hidden, bytes, worthIt ? Math.max(1, disk.capacity() / 10 - disk.free()) - freed : 0),
                "the disk of broker " + broker + " is nearly full");
    }

    private static List<Deletion> oldest(List<Deletion> hidden, ToLongFunction<Deletion> size, long needed) {
        List<Deletion> chosen = new ArrayList<>();
        long left = needed;
        for (Deletion one : hidden) {
            if (left > 0 && size.applyAsLong(one) > 0) {
                chosen.add(one);
                left -= size.applyAsLong(one);
            }
        }
        return chosen;
    }

    private static Optional<QuorumCommand.PurgeTopics> purge(List<Deletion> chosen, String reason) {
        return chosen.isEmpty()
                ? Optional.empty()
                : Optional.of(new QuorumCommand.PurgeTopics(
                        chosen.stream()
                                .limit(MOST_IN_AN_ENTRY)
                                .map(Deletion::ref)
                                .toList(),
                        reason,
                        ""));
    }
}
