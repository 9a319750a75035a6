package io.tidemark.quorum.core;

import io.tidemark.model.Quantities;
import io.tidemark.model.metadata.BalanceSettings;
import io.tidemark.model.metadata.BrokerShares;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.HeapLimit;
import io.tidemark.model.metadata.MoveReason;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.RackSettings;
import io.tidemark.quorum.core.PlacementPool.Broker;
import io.tidemark.quorum.core.balance.FullDisks;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Places the new partitions of one command (R7.82): decides which brokers may get them, and keeps their counts. {@link
 * PlacementPool} chooses among them.
 */
final class ReplicaPlacement {
    private final Map<Integer, Broker> usable = new TreeMap<>();
    /** The brokers that are left out because all their directories are cordoned. */
    private final List<Integer> cordoned = new ArrayList<>();

    private final Pools anywhere;
    /** Without the brokers that have no rack, for the partitions that must be in several (RK4). */
    private final Pools inRacks;

    private int left;

    /** @param roomy the staying brokers that are not full */
    private record Pools(PlacementPool all, PlacementPool staying, PlacementPool roomy) {
        private PlacementPool choice(int replicationFactor, TopicWishes wishes) {
            int racks = wishes.racksFor(replicationFactor);
            if (roomy.unfenced() >= replicationFactor
                    && roomy.racks() >= Math.max(racks, Math.min(replicationFactor, staying.racks()))
                    // With three replicas in one site and one in the other, the loss of the first would stop the
                    // writes.
                    && (!wishes.spreadsEvenly(replicationFactor)
                            || roomy.mostInOneRack(replicationFactor) <= staying.mostInOneRack(replicationFactor))) {
                return roomy;
            }
            return staying.unfenced() >= replicationFactor && staying.racks() >= racks ? staying : all;
        }
    }

    private ReplicaPlacement(ClusterImage image, FullDisks full, Seeded chance) {
        Map<String, Integer> racks = new HashMap<>();
        for (BrokerState state : new TreeMap<>(image.brokers()).values()) {
            if (image.disks().isCordoned(state.id())) {
                cordoned.add(state.id());
            } else {
                String rack = image.racks().counted(state.id());
                racks.putIfAbsent(rack, racks.size());
                Broker broker = new Broker(
                        state.id(),
                        racks.get(rack),
                        image.racks().named(state.id()),
                        !state.active(),
                        image.retiring().contains(state.id()));
                BrokerShares.Share share = image.shares().of(state.id());
                broker.refusesRecords = full.refusing().contains(state.id());
                broker.replicas = share.replicas();
                broker.leaders = share.leaders();
                usable.put(state.id(), broker);
            }
        }
        boolean avoidsGaps = avoidsGaps(image);
        Predicate<Broker> roomy =
                broker -> !full.crowded().contains(broker.id) && HeapLimit.takesReplicas(image, broker.id);
        this.anywhere = pools(broker -> true, roomy, avoidsGaps, chance);
        this.inRacks = pools(broker -> !broker.rackName.isEmpty(), roomy, avoidsGaps, chance);
    }

    private Pools pools(Predicate<Broker> wanted, Predicate<Broker> roomy, boolean avoidsGaps, Seeded chance) {
        Predicate<Broker> staying = wanted.and(broker -> !broker.retiring);
        return new Pools(
                new PlacementPool(those(wanted), avoidsGaps, chance),
                new PlacementPool(those(staying), avoidsGaps, chance),
                new PlacementPool(those(staying.and(roomy)), avoidsGaps, chance));
    }

    /**
     * Uses all registered brokers. One that shuts down counts as fenced already, so that topics can be created at every
     * moment of a rolling restart. Retiring and full brokers are left out while the others suffice.
     */
    static ReplicaPlacement over(ClusterImage image, FullDisks full, Seeded chance) {
        return new ReplicaPlacement(image, full, chance);
    }

    /**
     * A gap is no reason to crowd a topic onto few brokers if the balancer only advises, or is closing the gap with older
     * partitions, as for a new broker.
     */
    private static boolean avoidsGaps(ClusterImage image) {
        return BalanceSettings.of(image).on()
                && image.reassigning().stream()
                        .noneMatch(id -> image.partition(id).placing().move() == MoveReason.EVEN);
    }

    private List<Broker> those(Predicate<Broker> wanted) {
        return usable.values().stream().filter(wanted).toList();
    }

    /**
     * Returns why that many replicas cannot be placed, or null if they can.
     *
     * @param partition the name of the first new partition
     */
    Problem problem(int replicationFactor, TopicWishes wishes, String partition) {
        String problem = problem(replicationFactor);
        int racks = wishes.racksFor(replicationFactor);
        PlacementPool pool = inRacks.all();
        if (problem == null
                && racks > 1
                && (pool.racks() < racks || pool.size() < replicationFactor || pool.unfenced() == 0)) {
            problem = RackSettings.MIN + "=" + wishes.racks() + " cannot be met by " + partition + ": it needs "
                    + replicationFactor + " brokers in " + racks + " racks, but the cluster has "
                    + Quantities.count(pool.size(), "broker") + " in " + Quantities.count(pool.racks(), "rack")
                    + (pool.unfenced() == 0 ? ", none of them live" : "")
                    + "; start brokers with a broker.rack in the other racks, or lower the value";
        }
        return problem == null ? null : new Problem(ErrorCode.INVALID_REPLICATION_FACTOR, problem);
    }

    private String problem(int replicationFactor) {
        PlacementPool all = anywhere.all();
        if (replicationFactor > all.size()) {
            // Programs compare this text with Kafka's.
            return "Unable to replicate the partition " + replicationFactor
                    + " time(s): The target replication factor of " + replicationFactor
                    + " cannot be reached because only " + all.size()
                    + " broker(s) are registered or some brokers have all their log directories cordoned."
                    + (cordoned.isEmpty()
                            ? ""
                            : " The brokers " + cordoned
                                    + " do not count until their cordoned.log.dirs leaves a directory free");
        }
        return all.unfenced() == 0 ? "all brokers are fenced or shutting down" : null;
    }

    /** Turns to a topic that has the partitions {@code present}, and gets that many more. */
    void beginTopic(Iterable<PartitionState> present, int more) {
        left = more;
        for (Broker broker : usable.values()) {
            broker.topicLeaders = 0;
            broker.topicFollowers = 0;
        }
        present.forEach(state -> count(PartitionChange.without(state.replicas(), state.removing()), 0));
    }

    /**
     * Returns the replicas of the next partition: all different, the first one unfenced unless a preferred rack is
     * down. Call this only if there is no {@code problem}.
     */
    List<Integer> next(int replicationFactor, TopicWishes wishes) {
        int racks = wishes.racksFor(replicationFactor);
        PlacementPool pool = (racks > 1 ? inRacks : anywhere).choice(replicationFactor, wishes);
        return chosen(pool.next(replicationFactor, left, wishes.preferred()).stream()
                .map(broker -> broker.id)
                .toList());
    }

    /** Counts the replicas of the next partition, which a client may have chosen, and returns them. */
    List<Integer> chosen(List<Integer> replicas) {
        left--;
        count(replicas, 1);
        return replicas;
    }

    /** @param added 1 for a new partition; 0 for one that the counts of the cluster include */
    private void count(List<Integer> replicas, int added) {
        for (int place = 0; place < replicas.size(); place++) {
            Broker broker = usable.get(replicas.get(place));
            if (broker != null) {
                broker.replicas += added;
                if (place == 0) {
                    broker.leaders += added;
                    broker.topicLeaders++;
                } else {
                    broker.topicFollowers++;
                }
            }
        }
    }
}
