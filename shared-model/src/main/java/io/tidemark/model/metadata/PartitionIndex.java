package io.tidemark.model.metadata;

import io.tidemark.model.PartitionId;
import org.organicdesign.fp.collections.ImMap;
import org.organicdesign.fp.collections.ImSet;
import org.organicdesign.fp.collections.PersistentHashMap;
import org.organicdesign.fp.collections.PersistentHashSet;

/**
 * The part of a {@link ClusterImage} that finds partitions without a search, so that fencing a broker, for example, costs
 * time only for its own. {@link ImageBuilder} derives it from the partitions, so no snapshot or digest contains it.
 *
 * @param byBroker the partitions of which each broker has a replica
 */
record PartitionIndex(
        ImMap<Integer, ImSet<PartitionId>> byBroker,
        ImSet<PartitionId> leaderless,
        ImSet<PartitionId> reassigning,
        ImSet<PartitionId> lackingRacks) {
    static final PartitionIndex EMPTY = new PartitionIndex(
            PersistentHashMap.empty(), PersistentHashSet.empty(), PersistentHashSet.empty(), PersistentHashSet.empty());

    ImSet<PartitionId> of(int broker) {
        return byBroker.getOrElse(broker, PersistentHashSet.empty());
    }

    PartitionIndex withReplica(int broker, PartitionId id) {
        return new PartitionIndex(byBroker.assoc(broker, of(broker).put(id)), leaderless, reassigning, lackingRacks);
    }

    PartitionIndex withoutReplica(int broker, PartitionId id) {
        ImSet<PartitionId> left = of(broker).without(id);
        return new PartitionIndex(
                left.isEmpty() ? byBroker.without(broker) : byBroker.assoc(broker, left),
                leaderless,
                reassigning,
                lackingRacks);
    }

    /** Records whether the partition has a leader, is being reassigned, and lacks racks. */
    PartitionIndex withStatus(PartitionState state) {
        PartitionId id = state.id();
        return new PartitionIndex(
                byBroker,
                state.hasLeader() ? leaderless.without(id) : leaderless.put(id),
                state.reassigning() ? reassigning.put(id) : reassigning.without(id),
                state.lacksRacks() ? lackingRacks.put(id) : lackingRacks.without(id));
    }

    PartitionIndex withoutStatus(PartitionId id) {
        return new PartitionIndex(byBroker, leaderless.without(id), reassigning.without(id), lackingRacks.without(id));
    }
}
