package io.tidemark.quorum.core.balance;

import io.tidemark.model.MonoTime;
import io.tidemark.model.TopicId;
import io.tidemark.model.TrustedTime;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Decides in each pass of the {@link Balancer} which deleted topics are purged. A deleted topic stays hidden, and can
 * be restored, until its time is over. The oldest go earlier if hidden topics have too many partitions or a disk is
 * nearly full (R7.87). The hidden topics that a restore from a backup fills are spared.
 */
final class Purges {
    static final int MOST_HIDDEN_PARTITIONS = 10_000;
    static final String TIME_IS_OVER = "the time for a restore is over";
    private static final int MOST_IN_AN_ENTRY = 1_000;

    private Purges() {}

    /** Returns the most pressing purge. The next pass sees the room that it has made. */
    static Optional<QuorumCommand.PurgeTopics> due(ClusterImage image, Loads loads, MonoTime now, TrustedTime time) {
        List<Deletion> all = image.undo().deletions();
        List<Deletion> hidden = all.stream()
                .filter(one -> image.anyTopic(one.topicId()).deleted())
                .toList();
        Set<TopicId> withOffsets = image.undo().topicsWithOffsets();
        ToLongFunction<Deletion> partitions =
                one -> image.anyTopic(one.topicId()).partitions().size();
        return purge(
                        all.stream()
                                .filter(one -> one.untilMs() <= time.judging(one.untilMs() - one.timeMs())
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
                                .flatMap(broker -> forRoom(image, hidden, broker.id(), loads.of(broker, now)))
                                .findFirst());
    }

    private static Stream<QuorumCommand.PurgeTopics> forRoom(
            ClusterImage image, List<Deletion> hidden, int broker, Loads.OfBroker report) {
        List<Volume> volumes = report == null || hidden.isEmpty() ? List.of() : report.volumes();
        String reason = (volumes.size() == 1 ? "the" : "a") + " disk of broker " + broker + " is nearly full";
        return volumes.stream()
                .filter(volume -> volume.figures().used() > Evacuation.BRIM
                        || volume.figures().lacksReserve())
                .flatMap(volume -> purge(forRoom(image, hidden, broker, volume), reason).stream());
    }

    private static List<Deletion> forRoom(ClusterImage image, List<Deletion> hidden, int broker, Volume volume) {
        ToLongFunction<Deletion> bytes = one -> image.anyTopic(one.topicId()).partitions().stream()
                .filter(state -> volume.stillHas(image, broker, state.id()))
                .mapToLong(state -> volume.logs().getOrDefault(state.id(), 0L))
                .sum();
        QuorumQuery.DirectoryLoad disk = volume.figures();
        // The report may be older than the last purge, or than the removal of its files.
        long freed = volume.erasing().bytes() + volume.bytes(id -> !volume.stillHas(image, broker, id));
        // A disk that has lacked its reserve takes records again with a tenth more (G2.7).
        long wanted = Math.max(disk.capacity() / 10, disk.lacksReserve() ? disk.reserve() + disk.reserve() / 10 : 0);
        boolean worthIt =
                disk.lacksReserve() || hidden.stream().mapToLong(bytes).sum() >= disk.capacity() / 100;
        return oldest(hidden, bytes, worthIt ? Math.max(1, wanted - disk.free()) - freed : 0);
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
