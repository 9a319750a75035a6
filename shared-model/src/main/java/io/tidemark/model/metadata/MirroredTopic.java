package io.tidemark.model.metadata;

import io.tidemark.model.TopicId;
import java.util.List;

/**
 * Ties a local topic to its mirror and to the topic that it copies. The tie outlasts the switch, and ends when the mirror
 * is finished or the topic is deleted. Both topics have the same name.
 *
 * @param caughtUpMs the last wall-clock time at which the copy is known to have had all records, or that of its creation (M20)
 * @param forks by partition, the log end offset at the switch; empty until they are known
 */
public record MirroredTopic(TopicId id, String mirror, TopicId sourceId, long caughtUpMs, List<Long> forks) {
    public MirroredTopic {
        forks = List.copyOf(forks);
    }

    public MirroredTopic withCaughtUp(long timeMs) {
        return new MirroredTopic(id, mirror, sourceId, timeMs, forks);
    }

    public MirroredTopic withForks(List<Long> offsets) {
        return new MirroredTopic(id, mirror, sourceId, caughtUpMs, offsets);
    }
}
