package io.tidemark.broker.sim;

import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks that an automatic election drops no exposed batch that a reachable disk has (R7.73). It reads the files
 * on the machines, and none of the reports by which the controllers have decided.
 */
final class ElectionChecks {
    /** The ISR and the ELR under the last leader. */
    private record Vacancy(Set<Integer> members) {}

    private final Simulation sim;
    private final Map<PartitionId, Vacancy> vacancies = new HashMap<>();

    ElectionChecks(Simulation sim) {
        this.sim = sim;
    }

    /**
     * Receives each change of a partition.
     *
     * @param before null if the partition is new
     * @param requested true if an operator has asked for an election
     */
    void changed(PartitionState before, ClusterImage image, boolean requested) {
        if (before == null) {
            return;
        }
        if (before.hasLeader()) {
            Set<Integer> members = new HashSet<>(before.isr());
            members.addAll(before.elr());
            vacancies.put(before.id(), new Vacancy(members));
        }
        PartitionState state = image.partition(before.id());
        Vacancy vacancy = vacancies.get(state.id());
        if (electsUncleanly(before, state)
                && !requested
                && vacancy != null
                && !sim.checks().history(state.id()).deleted()) {
            check(state, vacancy, image);
        }
    }

    /** A rewind (M18) starts a recovery too, but keeps its leader. A recovery outlasts a clean election. */
    private static boolean electsUncleanly(PartitionState before, PartitionState state) {
        return state.hasLeader()
                && state.leader() != before.leader()
                && state.recovering()
                && (!before.recovering()
                        || (!before.hasLeader() && !before.eligible().contains(state.leader())));
    }

    private void check(PartitionState state, Vacancy vacancy, ClusterImage image) {
        Machine winner = sim.machine(state.leader());
        if (!winner.isUnharmedSince(image.broker(winner.id()).incarnationId()) || !isReadable(winner, state.id())) {
            // The winner has lost more since its report.
            return;
        }
        sim.checks().care.seen.add("an automatic election is judged");
        PartitionHistory history = sim.checks().history(state.id());
        List<StoredLog.Entry> elected = StoredLog.of(winner, state.id()).batches();
        // The winner takes uploaded records from the store (H8).
        long kept = Math.max(
                exposedEnd(elected, history),
                Math.max(
                        history.deletedBelow(), image.tier().pointer(state.id()).remoteEnd()));
        for (int broker : state.replicas()) {
            List<StoredLog.Entry> other =
                    StoredLog.of(sim.machine(broker), state.id()).unbroken();
            boolean mayDiverge = vacancy.members.contains(winner.id()) || !vacancy.members.contains(broker);
            if (exposedEnd(other, history) > kept
                    && isReachable(sim.machine(broker), state.id(), vacancy, image)
                    && !isNewer(elected, other, history, mayDiverge)) {
                throw new Violation(
                        "best log leads",
                        state + " has the exposed records up to " + kept + ", and the disk of broker " + broker
                                + " up to " + exposedEnd(other, history));
            }
        }
    }

    /** By I9, the offset and the leader epoch of a batch's last record tell whether it is exposed. */
    private static long exposedEnd(List<StoredLog.Entry> batches, PartitionHistory history) {
        return batches.stream()
                .filter(batch -> history.isExposed(batch.next() - 1, batch.epoch()))
                .mapToLong(StoredLog.Entry::next)
                .max()
                .orElse(0);
    }

    /**
     * True if the elected log diverges from the exposed records with newer ones. It then wins against its equals, and
     * against a member if it knows its records to be committed.
     */
    private static boolean isNewer(
            List<StoredLog.Entry> elected, List<StoredLog.Entry> other, PartitionHistory history, boolean mayDiverge) {
        long fork = exposedEnd(elected, history);
        List<StoredLog.Entry> own =
                elected.stream().filter(batch -> batch.next() > fork).toList();
        return !own.isEmpty()
                && own.getLast().epoch() >= other.getLast().epoch()
                && (mayDiverge
                        || history.losses()
                                .took(own.get(0).next() - 1, own.get(0).epoch()));
    }

    /** The election waits for each member. From level 6 on it also waits for every other replica. */
    private boolean isReachable(Machine machine, PartitionId id, Vacancy vacancy, ClusterImage image) {
        BrokerState registered = image.broker(machine.id());
        PartitionHost host = machine.serving(id);
        return registered != null
                && !machine.wasDamagedSince(registered.incarnationId())
                && isReadable(machine, id)
                && !(host == null ? mayBeCompacted(id, image) : isIncomplete(host));
    }

    /** Of several disks, only the broker knows which one has the replica, and which one a copy that it has given up. */
    private boolean isReadable(Machine machine, PartitionId id) {
        PartitionHost host = machine.serving(id);
        return !sim.hasDisks()
                || (host != null && !machine.volume(machine.folder(host)).broken());
    }

    private boolean mayBeCompacted(PartitionId id, ClusterImage image) {
        String topic = image.anyTopic(id.topicId()).name();
        return sim.compacts(topic) || topic.startsWith(MirrorWork.COMPACTED);
    }

    /** G1.37: such a log may lack the last value of any key, so its batches do not count. */
    private static boolean isIncomplete(PartitionHost host) {
        return host.replica().logEnd() < host.log().cleaned().completeFrom();
    }
}
