package io.tidemark.broker.sim;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides which faults the cluster must survive. Network, processes and controllers may fail in any way. A machine may
 * lose its data only while, for each of its partitions, another member of the ISR or ELR keeps its own. If only synced
 * data is acknowledged, unsynced data may be lost at any time, on all machines at once.
 *
 * <p>A cluster with a {@link Schedule} has a simpler rule, which does not ask the cluster: one machine may lose its
 * data at any time, or those of one site, and no other. Only a cluster that begins with too few replicas is spared until
 * it has them.
 */
final class FaultAtlas {
    private final Simulation sim;
    /** Machines that may have lost data and have not registered since, with the broker epoch that they had. */
    private final Map<Integer, Long> suspects = new HashMap<>();

    FaultAtlas(Simulation sim) {
        this.sim = sim;
    }

    /** True if that machine may lose its unsynced data. It always may if only synced data is acknowledged (B16). */
    boolean mayCrash(int broker) {
        return sim.onlySyncedCounts() || mayLose(broker);
    }

    /** True if that machine may lose its data, or the cluster's trust in it. */
    boolean mayLose(int broker) {

        if (sim.checks().restores().inDoubt()) {
            // The ISR and the ELR do not say who has the records.
            return false;
        }
        if (sim.scheduled()) {
            return Sites.victims(sim.plan().schedule()).contains(broker)
                    && !sim.copies().areTooFew();
        }
        ClusterImage image = sim.controllers().newest();
        suspects.keySet().removeIf(other -> registeredSince(image, other));
        for (TopicState topic : image.allTopics()) {
            for (PartitionState state : topic.partitions()) {
                if (!state.replicas().contains(broker) || topic.name().equals(TransactionalWork.SINGLE)) {
                    continue;
                }
                Set<Integer> eligible = new HashSet<>(state.isr());
                state.elr().stream()
                        .filter(member -> !state.waitsForFloor(member))
                        .forEach(eligible::add);
                eligible.remove(broker);
                eligible.removeAll(suspects.keySet());
                eligible.removeIf(
                        member -> sim.hasDisks() && DiskFaults.unrest(sim.machine(member), image, false) != null);
                if (eligible.isEmpty()) {
                    return false;
                }
            }
        }
        return true;
    }

    /**
     * True if the snapshot of a running broker may replace its directory: every partition has another replica that keeps
     * its records until the cluster has noticed the loss.
     */
    boolean mayRestore(int broker) {
        return mayLose(broker)
                && !sim.lossPlots().underWay()
                && suspects.keySet().stream().allMatch(suspect -> suspect == broker)
                && sim.topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .noneMatch(
                                state -> state.reassigning() || state.replicas().equals(List.of(broker)));
    }

    /**
     * Returns false after such a restore: a reassignment could remove the only replica that has the records. It would also
     * end the growth of a partition.
     */
    boolean mayReassign() {
        return !sim.checks().restores().inDoubt() && !sim.copies().areTooFew();
    }

    /**
     * Returns false while a partition has no leader: a change of min.insync.replicas empties every ELR (B1 rule 8), and
     * that partition may need its ELR.
     */
    boolean mayChangeMinIsr() {
        for (TopicState topic : sim.controllers().newest().allTopics()) {
            for (PartitionState state : topic.partitions()) {
                if (!state.hasLeader()) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Records that the machine may lose, or have lost, its data. */
    void loses(int broker) {
        var registered = sim.controllers().newest().broker(broker);
        suspects.put(broker, registered == null ? -1L : registered.epoch());
    }

    private boolean registeredSince(ClusterImage image, int broker) {
        var registered = image.broker(broker);
        Process process = sim.machine(broker).process();
        return registered != null
                && registered.epoch() > suspects.get(broker)
                && process != null
                && process.brokerEpoch() == registered.epoch();
    }
}
