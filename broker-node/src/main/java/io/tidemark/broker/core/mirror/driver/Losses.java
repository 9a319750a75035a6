package io.tidemark.broker.core.mirror.driver;

import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.PartitionId;
import io.tidemark.model.Quantities;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.MirrorProgress;
import io.tidemark.model.metadata.MirrorStatus;
import io.tidemark.model.metadata.MirroredTopic;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Remembers the records that the source has had and the copy will never get, also when the source no longer answers. */
final class Losses {
    /** The source's partitions that have taken records after the switch, by name. */
    private final Set<String> written = new TreeSet<>();

    /** The source topics that had a copy after the switch. Nothing is missing if a user deletes one of these copies. */
    private final Set<TopicId> moved = new HashSet<>();

    /** Writes the leaders' new findings to the metadata, where they outlast both the leaders and this driver (M13, M17). */
    static void note(SyncRound round, Map<PartitionId, MirrorProgress> progress) {
        Map<String, List<MirroredTopic.Finding>> news = new TreeMap<>();
        progress.forEach((id, row) -> {
            MirroredTopic mirrored = round.local().image().mirrors().topic(id.topicId());
            if (mirrored == null || row.source() == null) {
                return;
            }
            MirroredTopic.Finding noted = mirrored.finding(id.partition());
            long divergedAt = row.source().highWatermark() < 0 ? noted.divergedAt() : -1;
            if (row.stopped() && row.stop().cause() == MirrorProgress.Cause.DIVERGED) {
                divergedAt = row.stop().cutAt();
            }
            if (divergedAt != noted.divergedAt() || row.source().lostOffsets() > noted.lostOffsets()) {
                news.computeIfAbsent(row.topic(), first -> new ArrayList<>())
                        .add(new MirroredTopic.Finding(
                                id.partition(), row.source().lostOffsets(), divergedAt));
            }
        });
        round.order(
                news.entrySet().stream()
                        .map(one -> new MirrorOrder.Findings(one.getKey(), one.getValue()))
                        .toList(),
                some -> new MirrorOrder.Found(
                        round.mirror().name(), round.mirror().version(), some));
    }

    /** Returns a sentence for each topic whose source has deleted records before they were copied (M13). */
    static List<String> overtaken(ClusterImage image, Mirror mirror) {
        Map<String, Long> byTopic = new TreeMap<>();
        for (MirroredTopic mirrored : image.mirrors().topicsOf(mirror.name())) {
            mirrored.findings().stream()
                    .filter(one -> one.lostOffsets() > 0)
                    .forEach(one -> byTopic.merge(image.anyTopic(mirrored.id()).name(), one.lostOffsets(), Long::sum));
        }
        return byTopic.entrySet().stream()
                .map(
                        one -> "topic " + one.getKey() + " lacks " + Quantities.count(one.getValue(), "offset")
                                + " that the source deleted before they were copied; raise its retention there, or the mirror's --rate")
                .toList();
    }

    /**
     * Looks for records that the source has accepted although the switch had made it refuse writes, or after a forced
     * switch (M29).
     */
    void watchFence(SyncRound round, SourceSnapshot snapshot) {
        written.removeIf(
                partition -> !snapshot.topics().containsKey(partition.substring(0, partition.lastIndexOf('-'))));
        snapshot.topics().forEach((name, topic) -> {
            TopicState copy = round.copyOf(name, topic);
            List<Long> forks = copy == null ? List.of() : round.forks(copy);
            if (copy != null) {
                moved.add(topic.id());
            }
            // A topic that was created at the source after the switch was never made to refuse writes.
            boolean isNew = round.mirror().phase() == Mirror.Phase.SWITCHED
                    && !moved.contains(topic.id())
                    && round.local().image().topic(name) == null;
            for (int i = 0; (isNew || !forks.isEmpty()) && i < topic.ends().size(); i++) {
                EpochAndOffset end = topic.ends().get(i);
                // An old source that mirrors this cluster grows too, but with batches of this cluster's leader epochs.
                if (i < forks.size()
                        ? end.offset() > forks.get(i)
                                && end.epoch() < copy.partition(i).copy().firstOwnEpoch()
                        : end.offset() > 0 && (isNew || copy.partition(i) == null)) {
                    written.add(name + "-" + i);
                } else if (end.offset() >= 0) {
                    written.remove(name + "-" + i);
                }
            }
        });
    }

    List<String> pastFence(Mirror mirror) {
        if (!mirror.phase().switched()) {
            written.clear();
        }
        return written.isEmpty()
                ? List.of()
                : List.of(MirrorStatus.some(written)
                        + ": the source has records beyond the switch, which this cluster lacks; stop its producers, and "
                        + (mirror.phase() == Mirror.Phase.FORCED
                                ? "save them with 'tidemark mirror rejoin' there"
                                : "read them there before 'tidemark mirror finish'"));
    }
}
