package io.tidemark.model.metadata;

import com.google.common.collect.Streams;
import io.tidemark.model.TopicId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.organicdesign.fp.collections.ImMap;
import org.organicdesign.fp.collections.PersistentHashMap;

/**
 * The part of the cluster image that the restore of a deleted topic needs besides the topic itself: its {@link
 * Deletion}, and the saved offsets of its groups. Immutable.
 */
public final class UndoState {
    static final UndoState EMPTY = new UndoState(PersistentHashMap.empty(), PersistentHashMap.empty(), 0);

    private final ImMap<TopicId, Deletion> deletions;
    /** By topic, group and partition. No inner map is empty. */
    private final ImMap<TopicId, ImMap<String, ImMap<Integer, SavedOffset>>> offsets;

    /** The sum of the {@link StateDigest}s of all deletions and offsets. */
    private final long digest;

    private UndoState(
            ImMap<TopicId, Deletion> deletions,
            ImMap<TopicId, ImMap<String, ImMap<Integer, SavedOffset>>> offsets,
            long digest) {
        this.deletions = deletions;
        this.offsets = offsets;
        this.digest = digest;
    }

    /** Null if the topic was never hidden. */
    public Deletion deletion(TopicId topic) {
        return deletions.get(topic);
    }

    /** The oldest first. */
    public List<Deletion> deletions() {
        return Streams.stream(deletions)
                .map(Map.Entry::getValue)
                .sorted(Comparator.comparingLong(Deletion::timeMs).thenComparing(Deletion::topicId))
                .toList();
    }

    public Set<TopicId> topicsWithOffsets() {
        return offsets.keySet();
    }

    public List<SavedOffset> offsets(TopicId topic) {
        return Streams.stream(groups(topic))
                .flatMap(group -> Streams.stream(group.getValue()))
                .map(Map.Entry::getValue)
                .toList();
    }

    /** By partition. */
    public Map<Integer, SavedOffset> offsets(TopicId topic, String group) {
        return groups(topic).getOrElse(group, PersistentHashMap.empty());
    }

    private ImMap<String, ImMap<Integer, SavedOffset>> groups(TopicId topic) {
        return offsets.getOrElse(topic, PersistentHashMap.empty());
    }

    long digest() {
        return digest;
    }

    UndoState hidden(MetadataRecord.TopicHidden record, String name) {
        Deletion last = deletion(record.topicId());
        List<String> names = new ArrayList<>(last == null ? List.of() : last.names());
        names.remove(name);
        names.add(name);
        return with(new Deletion(
                record.topicId(),
                last == null ? 1 : last.turn() + 1,
                names,
                record.timeMs(),
                record.client(),
                record.untilMs()));
    }

    UndoState restored(MetadataRecord.TopicRestored record) {
        Deletion last = deletion(record.topicId());
        return with(new Deletion(
                last.topicId(), last.turn() + 1, last.names(), last.timeMs(), last.client(), record.offsetsUntilMs()));
    }

    UndoState with(Deletion deletion) {
        Deletion old = deletion(deletion.topicId());
        return new UndoState(
                deletions.assoc(deletion.topicId(), deletion),
                offsets,
                digest + StateDigest.of(deletion) - (old == null ? 0 : StateDigest.of(old)));
    }

    UndoState with(MetadataRecord.OffsetsSaved record) {
        TopicId topic = record.topicId();
        ImMap<String, ImMap<Integer, SavedOffset>> groups = groups(topic);
        long sum = digest;
        for (SavedOffset offset : record.offsets()) {
            ImMap<Integer, SavedOffset> group = groups.getOrElse(offset.group(), PersistentHashMap.empty());
            SavedOffset old = group.get(offset.partition());
            sum += (offset.removes() ? 0 : StateDigest.of(topic, offset))
                    - (old == null ? 0 : StateDigest.of(topic, old));
            group = offset.removes() ? group.without(offset.partition()) : group.assoc(offset.partition(), offset);
            groups = group.isEmpty() ? groups.without(offset.group()) : groups.assoc(offset.group(), group);
        }
        return new UndoState(deletions, groups.isEmpty() ? offsets.without(topic) : offsets.assoc(topic, groups), sum);
    }

    UndoState withoutOffsets(TopicId topic) {
        return with(new MetadataRecord.OffsetsSaved(
                topic, offsets(topic).stream().map(SavedOffset::removal).toList()));
    }

    UndoState without(TopicId topic) {
        Deletion old = deletion(topic);
        if (old == null) {
            return this;
        }
        UndoState rest = withoutOffsets(topic);
        return new UndoState(deletions.without(topic), rest.offsets, rest.digest - StateDigest.of(old));
    }
}
