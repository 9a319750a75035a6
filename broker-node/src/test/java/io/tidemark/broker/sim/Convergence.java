package io.tidemark.broker.sim;

import io.tidemark.broker.core.replica.LeaderProbe;
import io.tidemark.broker.core.replica.Replica;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/**
 * Checks whether the cluster has come to rest: all brokers run, every ISR is full, nothing is pending, and the replicas
 * of each partition have the same log end offset and high watermark.
 */
final class Convergence {
    private final Simulation sim;
    private final Leftovers leftovers;

    Convergence(Simulation sim) {
        this.sim = sim;
        this.leftovers = new Leftovers(sim);
    }

    /** Returns why the cluster is not at rest yet; null if it is. */
    String missing() {
        ClusterImage image = sim.controllers().newest();
        for (int id = 1; id <= sim.profile().brokers(); id++) {
            BrokerState broker = image.broker(id);
            Process process = sim.machine(id).process();
            if (broker == null || !broker.active() || process == null || process.brokerEpoch() != broker.epoch()) {
                return "broker " + id + " is not there: " + broker;
            }
            String unrest = sim.hasDisks() ? DiskFaults.unrest(sim.machine(id), image, true) : null;
            if (unrest != null) {
                return "broker " + id + ": " + unrest;
            }
        }
        if (sim.topic() == null) {
            return "no topic";
        }
        for (TopicState topic : sim.topics()) {
            for (PartitionState state : topic.partitions()) {
                String missing = missing(state);
                if (missing != null) {
                    return "partition " + topic.name() + "-" + state.id().partition() + " " + state + " of "
                            + state.replicas() + ": " + missing;
                }
            }
        }
        return leftovers.found();
    }

    private String missing(PartitionState state) {
        if (!state.hasLeader()) {
            return "no leader";
        }
        if (state.reassigning()) {
            return "reassignment under way";
        }
        if (sim.copies().missing(state) != null) {
            return sim.copies().missing(state);
        }
        if (!new HashSet<>(state.isr()).equals(new HashSet<>(state.replicas()))) {
            Replica leader = replica(state.leader(), state);
            return "the ISR is not full" + (leader == null ? "" : ", its leader knows " + LeaderProbe.known(leader));
        }
        Replica leader = replica(state.leader(), state);
        if (leader == null || !leader.leads() || leader.changePending()) {
            return "the leader is not at rest";
        }
        for (int id : state.replicas()) {
            Replica replica = replica(id, state);
            if (replica == null || replica.state() == null) {
                return "no replica on broker " + id;
            }
            if (replica.state().partitionEpoch() != state.partitionEpoch()) {
                return "broker " + id + " is at " + replica.state();
            }
            if (SegmentLosses.lacksSegment(host(id, state))
                    || (sim.decays() && Decay.isLeft(sim.machine(id), host(id, state)))) {
                return "broker " + id + " has damage: " + replica.damage();
            }
            if (replica.logStart() < leader.logStart()) {
                // A later log start is allowed: a crash may undo a deletion on one of the replicas (R3.27).
                return "broker " + id + " starts at " + replica.logStart() + ", the leader at " + leader.logStart();
            }
            if (replica.logEnd() != leader.logEnd() || replica.highWatermark() != leader.logEnd()) {
                return "broker " + id + " has its mark at " + replica.highWatermark() + " and its end at "
                        + replica.logEnd() + ", the leader's are " + leader.highWatermark() + " and "
                        + leader.logEnd();
            }
        }
        return null;
    }

    /** True if the partition has records to read. */
    boolean hasRecords(PartitionId partition) {
        PartitionState state = sim.controllers().newest().partition(partition);
        Replica leader = state == null ? null : replica(state.leader(), state);
        return leader != null && leader.logStart() < leader.highWatermark();
    }

    private Replica replica(int broker, PartitionState state) {
        PartitionHost host = host(broker, state);
        return host == null || host.failed() ? null : host.replica();
    }

    private PartitionHost host(int broker, PartitionState state) {
        Process process = sim.machine(broker).process();
        return process == null ? null : process.host(state.id());
    }

    /**
     * Checks that the logs of each partition's replicas contain the same batches, from the highest log start of the
     * replicas on.
     */
    void checkLogs() {
        for (TopicState topic : sim.topics()) {
            topic.partitions().forEach(this::checkLogs);
        }
    }

    /** Compares replicas whose records the history does not know. Each compacts on its own, so those are left out. */
    private void checkRecords(PartitionState state, long start) {
        long kinds = sim.compacts()
                ? 1
                : state.replicas().stream()
                        .map(id -> StoredRecord.within(
                                StoredRecord.of(sim.machine(id), host(id, state)), start, Long.MAX_VALUE))
                        .distinct()
                        .count();
        if (kinds > 1) {
            throw new Violation("logs equal", "the replicas of " + state + " have different records");
        }
    }

    private void checkLogs(PartitionState state) {
        PartitionHistory history = sim.checks().history(state.id());

        long start = 0;
        for (int id : state.replicas()) {
            start = Math.max(start, LogContent.localStart(host(id, state)));
        }
        if (history.forfeited()) {
            checkRecords(state, start);
            return;
        }
        List<PartitionHistory.Batch> first = null;
        for (int id : state.replicas()) {
            PartitionHost host = host(id, state);
            LogContent content = new LogContent(sim, sim.machine(id), host);
            List<PartitionHistory.Batch> batches =
                    new ArrayList<>(content.readTo(host.replica().logEnd()));
            long from = start;
            batches.removeIf(batch -> batch.base() < from);
            if (first != null && !batches.equals(first)) {
                throw new Violation("logs equal", "broker " + id + " " + state + ": " + batches + " / " + first);
            }
            first = batches;
            if (history.isCopy()) {
                sim.backups().copies.checkAtRest(sim.machine(id), host, history);
            }
            if (history.mirrored != null) {
                history.mirrored.checkFiles(sim.machine(id), host);
            } else if (sim.compacts(host.name().topic())) {
                CompactionChecks.Gone gone = history.compaction.check(sim.machine(id), host);
                sim.compactedAway += gone.records();
                sim.purged += gone.tombstonesAndMarkers();
            }
        }
    }
}
