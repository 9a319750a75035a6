package io.tidemark.model.metadata;

import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.organicdesign.fp.collections.ImMap;
import org.organicdesign.fp.collections.PersistentHashMap;

/**
 * The part of the cluster image about the cold tier: the id of the store, the {@link TierPointer} of each partition,
 * and the erased topics whose files are yet to be deleted. It lies beside the topics, so that a commit changes no
 * partition's state, and nothing that brokers derive from the topics. Immutable.
 */
public final class TierState {
    static final TierState EMPTY = new TierState("", PersistentHashMap.empty(), PersistentHashMap.empty(), 0);

    private final String storeId;
    private final ImMap<TopicId, ImMap<Integer, TierPointer>> pointers;
    private final ImMap<TopicId, Long> erased;
    /** The sum of the {@link StateDigest}s of the pointers and the notes. */
    private final long digest;

    private TierState(
            String storeId,
            ImMap<TopicId, ImMap<Integer, TierPointer>> pointers,
            ImMap<TopicId, Long> erased,
            long digest) {
        this.storeId = storeId;
        this.pointers = pointers;
        this.erased = erased;
        this.digest = digest;
    }

    /** True if the cluster has neither a store nor a pointer. */
    public boolean isEmpty() {
        return storeId.isEmpty() && pointers.isEmpty();
    }

    /** The random id by which brokers recognize the store (H5); empty before its first use. */
    public String storeId() {
        return storeId;
    }

    /** Returns {@link TierPointer#NONE} for a partition without a commit. */
    public TierPointer pointer(PartitionId id) {
        return pointersOf(id.topicId()).getOrElse(id.partition(), TierPointer.NONE);
    }

    /** The committed pointers of a topic, by partition. */
    public ImMap<Integer, TierPointer> pointersOf(TopicId topic) {
        return pointers.getOrElse(topic, PersistentHashMap.empty());
    }

    /** The erased topics that may still have files in the store, each with the wall time of its erasure (H13). */
    public Map<TopicId, Long> erased() {
        return erased;
    }

    /** Returns the partitions whose pointer is new or different. It looks only into the topics that have changed. */
    public List<PartitionId> changedSince(TierState before) {
        if (pointers == before.pointers) {
            return List.of();
        }
        List<PartitionId> changed = new ArrayList<>();
        for (Map.Entry<TopicId, ImMap<Integer, TierPointer>> topic : pointers) {
            ImMap<Integer, TierPointer> old = before.pointersOf(topic.getKey());
            if (old != topic.getValue()) {
                for (Map.Entry<Integer, TierPointer> now : topic.getValue()) {
                    if (!now.getValue().equals(old.get(now.getKey()))) {
                        changed.add(new PartitionId(topic.getKey(), now.getKey()));
                    }
                }
            }
        }
        return changed;
    }

    /** Passes on the records that rebuild the id and the pointers. */
    public void asRecords(Consumer<MetadataRecord.OfTier> sink) {
        if (!storeId.isEmpty()) {
            sink.accept(new MetadataRecord.StoreIdSet(storeId));
        }
        changedSince(EMPTY).forEach(id -> sink.accept(new MetadataRecord.PointerCommitted(id, pointer(id))));
    }

    long digest() {
        return digest + (storeId.isEmpty() ? 0 : StateDigest.of("store " + storeId, 0));
    }

    TierState withStoreId(String id) {
        return new TierState(id, pointers, erased, digest);
    }

    TierState with(PartitionId id, TierPointer pointer) {
        ImMap<Integer, TierPointer> ofTopic = pointersOf(id.topicId());
        return new TierState(
                storeId,
                pointers.assoc(id.topicId(), ofTopic.assoc(id.partition(), pointer)),
                erased,
                digest + StateDigest.of(id, pointer) - StateDigest.of(id, ofTopic.get(id.partition())));
    }

    TierState withoutPointers(TopicId topic) {
        long rest = digest;
        for (Map.Entry<Integer, TierPointer> one : pointersOf(topic)) {
            rest -= StateDigest.of(new PartitionId(topic, one.getKey()), one.getValue());
        }
        return new TierState(storeId, pointers.without(topic), erased, rest);
    }

    /** @param timeMs null removes the note */
    TierState withNote(TopicId topic, Long timeMs) {
        return new TierState(
                storeId,
                pointers,
                timeMs == null ? erased.without(topic) : erased.assoc(topic, timeMs),
                digest + StateDigest.ofErased(topic, timeMs) - StateDigest.ofErased(topic, erased.get(topic)));
    }
}
