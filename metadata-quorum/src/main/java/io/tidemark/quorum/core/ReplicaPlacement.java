package io.tidemark.quorum.core;

import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * Chooses the brokers for the replicas of new partitions (R7.82).
 *
 * <p>The racks form a circle, ordered by name, and the brokers of each rack form a circle, too. Each partition starts
 * at the rack after the one where the partition before it started, and takes one replica per rack, round and round.
 * When a rack has provided a leader, its circle moves on by one broker. The first replica is unfenced; fenced brokers
 * are used only when their rack has no unfenced one left. The first rack is random, and the brokers of each rack are
 * shuffled again after as many partitions as there are unfenced brokers, so that not always the same ones share
 * partitions.
 */
final class ReplicaPlacement {
    /** The brokers of one rack: the unfenced ones before the fenced ones, each group from {@code start} on. */
    private static final class Rack {
        final List<Integer> unfenced = new ArrayList<>();
        final List<Integer> fenced = new ArrayList<>();
        int start;
        int taken;

        boolean hasMore() {
            return taken < unfenced.size() + fenced.size();
        }

        int take() {
            int position = taken++;
            return position < unfenced.size()
                    ? unfenced.get((start + position) % unfenced.size())
                    : fenced.get((start + position - unfenced.size()) % fenced.size());
        }
    }

    private final List<Rack> racks;
    private final Seeded chance;
    private final int unfenced;
    private final int usable;
    private int nextRack;
    private int untilDeal;
    /** The same without the brokers that should get no partitions; null if there are none. */
    private ReplicaPlacement choosier;
    /** The racks that {@link #choosier} must span, as far as a partition has replicas. */
    private int racksToKeep;
    /** The brokers that are left out because all their directories are cordoned. */
    private List<Integer> cordoned = List.of();

    private ReplicaPlacement(List<Rack> racks, Seeded chance) {
        this.racks = racks;
        this.chance = chance;
        this.unfenced = racks.stream().mapToInt(rack -> rack.unfenced.size()).sum();
        this.usable =
                unfenced + racks.stream().mapToInt(rack -> rack.fenced.size()).sum();
        this.nextRack = racks.isEmpty() ? 0 : chance.below(racks.size());
    }

    /**
     * Uses all registered brokers except those in the middle of a controlled shutdown. A broker that has stopped may
     * return, like any fenced one. Retiring and full brokers are left out while the others suffice.
     */
    static ReplicaPlacement over(ClusterImage image, Set<Integer> full, Seeded chance) {
        ReplicaPlacement all = without(image, id -> false, chance);
        all.cordoned = image.brokers().keySet().stream()
                .filter(image.disks()::isCordoned)
                .sorted()
                .toList();
        if (!full.isEmpty() || !image.retiring().isEmpty()) {
            ReplicaPlacement staying = without(image, image.retiring()::contains, chance);
            all.choosier = staying;
            staying.choosier =
                    without(image, id -> full.contains(id) || image.retiring().contains(id), chance);
            staying.racksToKeep = staying.racks.size();
        }
        return all;
    }

    private static ReplicaPlacement without(ClusterImage image, IntPredicate avoided, Seeded chance) {
        TreeMap<String, Rack> racks = new TreeMap<>();
        TreeMap<Integer, BrokerState> inOrder = new TreeMap<>();
        image.brokers().forEach(inOrder::put);
        for (BrokerState broker : inOrder.values()) {
            if ((broker.fenced() || !broker.shuttingDown())
                    && !avoided.test(broker.id())
                    && !image.disks().isCordoned(broker.id())) {
                Rack rack = racks.computeIfAbsent(broker.rack(), name -> new Rack());
                (broker.fenced() ? rack.fenced : rack.unfenced).add(broker.id());
            }
        }
        return new ReplicaPlacement(new ArrayList<>(racks.values()), chance);
    }

    /** Returns why that many replicas cannot be placed, or null if they can. */
    String problem(int replicationFactor) {
        if (replicationFactor > usable) {
            return "the replication factor " + replicationFactor + " is larger than the number of live brokers, "
                    + usable
                    + (cordoned.isEmpty()
                            ? ""
                            : "; the brokers " + cordoned
                                    + " do not count until their cordoned.log.dirs leaves a directory free");
        }
        return unfenced == 0 ? "all brokers are fenced or shutting down" : null;
    }

    /**
     * Returns the replicas of the next partition: all different, the first one unfenced. Call this only if {@link
     * #problem} is null.
     */
    List<Integer> next(int replicationFactor) {
        if (choosier != null
                && choosier.unfenced >= replicationFactor
                && choosier.racks.size() >= Math.min(replicationFactor, racksToKeep)) {
            return choosier.next(replicationFactor);
        }
        dealWhenDue();
        int at = nextRack;
        while (racks.get(at).unfenced.isEmpty()) {
            at = (at + 1) % racks.size();
        }
        Rack leading = racks.get(at);
        nextRack = (at + 1) % racks.size();
        List<Integer> replicas = new ArrayList<>(replicationFactor);
        racks.forEach(rack -> rack.taken = 0);
        while (replicas.size() < replicationFactor) {
            Rack rack = racks.get(at);
            if (rack.hasMore()) {
                replicas.add(rack.take());
            }
            at = (at + 1) % racks.size();
        }
        leading.start++;
        return List.copyOf(replicas);
    }

    private void dealWhenDue() {
        if (untilDeal == 0) {
            for (Rack rack : racks) {
                chance.shuffle(rack.unfenced);
                chance.shuffle(rack.fenced);
                rack.start = 0;
            }
            untilDeal = unfenced;
        }
        untilDeal--;
    }
}
