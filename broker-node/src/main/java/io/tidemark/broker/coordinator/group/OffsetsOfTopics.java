package io.tidemark.broker.coordinator.group;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.TopicState;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;

/**
 * Removes the committed offsets of deleted topics while a coordinator is loaded (B23). Kafka's coordinator deletes such
 * offsets when it is notified of the deletion. If it was not running then, or could not write, they are still in its
 * log, and a new topic of the same name would inherit them. Used for one load. Not thread-safe.
 */
final class OffsetsOfTopics {
    private final Supplier<ClusterImage> image;
    private final Set<OffsetCommitKey> dropped = new LinkedHashSet<>();

    /** @param image the newest metadata, at least as new as the election of the coordinator that is loaded */
    OffsetsOfTopics(Supplier<ClusterImage> image) {
        this.image = image;
    }

    /** Returns the record, or a tombstone if it commits an offset for a topic that no longer exists. */
    CoordinatorRecord asOfNow(CoordinatorRecord record) {
        if (!(record.key() instanceof OffsetCommitKey key)) {
            return record;
        }
        if (record.value() == null
                || isThere(key.topic(), ((OffsetCommitValue) record.value().message()).topicId())) {
            dropped.remove(key);
            return record;
        }
        dropped.add(key);
        return CoordinatorRecord.tombstone(key);
    }

    /**
     * An offset that was committed with its own retention time has no topic id: it belongs to any topic of that name.
     */
    private boolean isThere(String name, Uuid committedFor) {
        TopicState topic = image.get().topic(name);
        return topic != null
                && (committedFor.equals(Uuid.ZERO_UUID)
                        || committedFor.equals(
                                new Uuid(topic.id().high(), topic.id().low())));
    }

    /** The names of the topics whose latest committed offsets were replaced by tombstones. */
    Set<String> dropped() {
        return dropped.stream().map(OffsetCommitKey::topic).collect(Collectors.toSet());
    }
}
