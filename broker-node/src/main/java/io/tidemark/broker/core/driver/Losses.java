package io.tidemark.broker.core.driver;

import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.PartitionId;
import io.tidemark.model.Quantities;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorProgress;
import io.tidemark.model.metadata.MirrorStatus;
import io.tidemark.model.metadata.TopicState;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Remembers the records that the source has had and the copy will never get, also when the source no longer answers. */
final class Losses {
    /** The offsets that each partition has skipped. A leader's own count ends with its leadership. */
    private final Map<PartitionId, Long> skipped = new TreeMap<>();
    /** The source's partitions that have taken records after the switch, by name. */
    private final Set<String> written = new TreeSet<>();

    /** Returns a sentence for each topic whose source has deleted records before they were copied (M13). */
    List<String> overtaken(ClusterImage image, Map<PartitionId, MirrorProgress> progress) {
        progress.forEach((id, row) -> {
            if (row.source() != null && row.source().lostOffsets() > 0) {
                skipped.merge(id, row.source().lostOffsets(), Math::max);
            }
        });
        skipped.keySet().removeIf(id -> image.mirrors().topic(id.topicId()) == null);
        Map<String, Long> byTopic = new TreeMap<>();
        skipped.forEach(
                (id, count) -> byTopic.merge(image.anyTopic(id.topicId()).name(), count, Long::sum));
        return byTopic.entrySet().stream()
                .map(
                        one -> "topic " + one.getKey() + " lacks " + Quantities.count(one.getValue(), "offset")
                                + " that the source deleted before they were copied; raise its retention there, or the mirror's --rate")
                .toList();
    }

    /** Looks for records that have passed the fence, or that a source has taken after a forced switch (M29). */
    void watchFence(Round round, Reading reading) {
        reading.topics().forEach((name, topic) -> {
            TopicState copy = round.copyOf(name, topic);
            List<Long> forks = copy == null ? List.of() : round.forks(copy);
            for (int i = 0; !forks.isEmpty() && i < topic.ends().size(); i++) {
                EpochAndOffset end = topic.ends().get(i);
                // An old source that follows this cluster grows too, but in this cluster's epochs.
                if (i < forks.size()
                        ? end.offset() > forks.get(i)
                                && end.epoch() < copy.partition(i).copy().firstOwnEpoch()
                        : end.offset() > 0 && copy.partition(i) == null) {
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
