package io.tidemark.broker.coordinator.group;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimap;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Table;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.SavedOffset;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.model.metadata.UndoState;
import io.tidemark.node.KafkaIds;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;

/**
 * Collects the committed offsets of deleted topics, and of topics restored under another name, while a partition of
 * {@code __consumer_offsets} is loaded. {@link GroupReplay} then saves them in the metadata, because the previous
 * coordinator may not have done so. Not thread-safe.
 */
final class OffsetsToSave {
    private record Found(TopicId topic, SavedOffset offset) {}

    private final Supplier<ClusterImage> image;
    private final Map<OffsetCommitKey, Map<TopicId, SavedOffset>> committed = new HashMap<>();
    /** The offsets of open transactions, by producer id. */
    private final Table<Long, OffsetCommitKey, Found> pending = HashBasedTable.create();
    /** The state from which {@link #byName} was built. */
    private UndoState indexed;
    /** The oldest first. */
    private ListMultimap<String, Deletion> byName;

    OffsetsToSave(Supplier<ClusterImage> image) {
        this.image = image;
    }

    void see(CoordinatorRecord record, long producerId) {
        if (!(record.key() instanceof OffsetCommitKey key)) {
            return;
        } else if (record.value() == null) {
            committed.remove(key);
            pending.column(key).clear();
            return;
        }
        OffsetCommitValue value = (OffsetCommitValue) record.value().message();
        Deletion deletion = deletionOf(key.topic(), value);
        if (deletion != null) {
            // An offset under an earlier name must not replace one that was saved since.
            long timeMs = deletion.name().equals(key.topic()) ? deletion.timeMs() : 0;
            Found found = new Found(
                    deletion.topicId(),
                    new SavedOffset(
                            key.group(),
                            key.partition(),
                            value.offset(),
                            value.leaderEpoch(),
                            value.metadata(),
                            timeMs));
            if (producerId < 0) {
                commit(key, found);
            } else {
                pending.put(producerId, key, found);
            }
        }
    }

    /**
     * The offsets of transactions have no topic id: they belong to the first topic of that name that was deleted later.
     */
    private Deletion deletionOf(String name, OffsetCommitValue value) {
        ClusterImage now = image.get();
        if (indexed != now.undo()) {
            indexed = now.undo();
            // A topic from a backup did not have its name when its restore began, so earlier offsets are not its own.
            byName = Multimaps.index(Iterables.filter(indexed.deletions(), one -> !one.fromBackup()), Deletion::name);
        }
        TopicState named = now.topic(name);
        Deletion deletion = !value.topicId().equals(Uuid.ZERO_UUID)
                ? indexed.deletion(KafkaIds.topicId(value.topicId()))
                : byName.get(name).stream()
                        .filter(one -> one.timeMs() >= value.commitTimestamp())
                        .findFirst()
                        .orElse(named == null ? Iterables.getLast(byName.get(name), null) : null);
        return deletion == null
                        || now.topic(deletion.topicId()) != null && deletion.untilMs() <= now.timestampMs()
                        || named != null && named.id().equals(deletion.topicId())
                ? null
                : deletion;
    }

    void marker(long producerId, boolean commit) {
        if (commit) {
            pending.row(producerId).forEach(this::commit);
        }
        pending.row(producerId).clear();
    }

    private void commit(OffsetCommitKey key, Found found) {
        committed.computeIfAbsent(key, first -> new HashMap<>()).put(found.topic(), found.offset());
    }

    Map<TopicId, Collection<SavedOffset>> byTopic() {
        Multimap<TopicId, SavedOffset> all = ArrayListMultimap.create();
        committed.values().stream()
                .flatMap(topics -> topics.entrySet().stream())
                .sorted(Comparator.comparingLong(one -> one.getValue().timeMs()))
                .forEach(one -> all.put(one.getKey(), one.getValue()));
        return all.asMap();
    }
}
