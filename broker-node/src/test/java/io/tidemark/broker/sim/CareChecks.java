package io.tidemark.broker.sim;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Multiset;
import com.google.common.collect.Table;
import com.google.common.collect.TreeMultiset;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerDisks;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.PlacementChoice;
import java.util.Optional;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * Checks in the simulation that the balancer's moves keep partitions safe (R7.111, R7.113), and that restorable deleted
 * topics stay hidden from consumers (R7.84). It also counts such events.
 */
final class CareChecks {
    final Multiset<String> seen = TreeMultiset.create();

    /** The partition epoch at which a broker last began a replica anew, because its disk had failed. */
    private final Table<Integer, PartitionId, Integer> renewals = HashBasedTable.create();

    /** True if the broker has given up the log that it had in that state. */
    boolean renewedSince(int broker, PartitionState state) {
        return renewals.row(broker).getOrDefault(state.id(), -1) > state.partitionEpoch();
    }

    void applied(ClusterImage before, ClusterImage after, MetadataEntry entry) {
        for (MetadataRecord record : entry.records()) {
            if (record instanceof MetadataRecord.ReplicasPlaced placed) {
                BrokerDisks old = before.disks().of(placed.brokerId());
                boolean arrived = old != null
                        && old.site(placed.partitions().get(0))
                                .target()
                                .equals(placed.site().directory());
                seen.add(entry.cause().kind() + (arrived ? " arrived" : "") + (placed.renewed() ? " renewed" : ""));
                if (placed.renewed()) {
                    placed.partitions()
                            .forEach(id -> renewals.put(
                                    placed.brokerId(), id, after.partition(id).partitionEpoch()));
                }
            } else if (record instanceof MetadataRecord.OfUndo
                    || entry.cause().kind().equals("PurgeTopics")) {
                seen.add(record.getClass().getSimpleName());
            }
        }
    }

    /** Checks the moves of the balancer, after {@code sites} has seen the new states. */
    void moved(ClusterImage before, ClusterImage after, MetadataEntry entry, SiteChecks sites) {
        for (MetadataRecord record : entry.records()) {
            if (record instanceof MetadataRecord.PartitionChanged change) {
                changed(
                        before.partition(change.id()),
                        after.partition(change.id()),
                        entry.cause().kind(),
                        sites);
            }
        }
    }

    private void changed(PartitionState old, PartitionState state, String kind, SiteChecks sites) {
        PlacementChoice placing = state.placing();
        boolean byBalancer = kind.equals("MoveReplicas");
        boolean ends = old.placing().moving() && !state.reassigning() && !kind.equals("AlterReassignments");
        require(
                !placing.moving()
                        || state.adding().size() == 1 && state.removing().size() == 1,
                "a move replaces one replica",
                state);
        require(
                !(byBalancer || ends) || old.targetReplicas() == state.targetReplicas(),
                "the replication factor stays",
                state);
        require(!byBalancer || !old.reassigning() || old.placing().moving(), "a client's reassignment stays", state);
        require(
                !byBalancer || !placing.pinned() || ends || placing.move().movesPinned(),
                "a pinned partition stays",
                state);
        // The other kinds of entries take a replica out of the ISR because its broker has left.
        boolean chosen =
                byBalancer || kind.equals("AlterPartition") && !old.isr().containsAll(old.adding());
        require(
                !(ends && chosen) || state.replicas().containsAll(old.isr()) || !sites.cannotCommit(state),
                "the min ISR holds",
                state);
        // Only the balancer, an unregistration or a doubt about its log takes the ELR membership of the leaving
        // replica.
        require(
                !(ends && kind.equals("FenceBrokers"))
                        || !sites.cannotCommit(state)
                        || state.replicas().containsAll(old.isr())
                                && state.replicas().containsAll(old.elr()),
                "a fenced source stays eligible",
                state);
        if (ends) {
            seen.add(
                    state.replicas().containsAll(old.adding())
                            ? old.placing().move().name()
                            : "cancelled");
        } else if (placing.moving() && state.isr().containsAll(state.adding())) {
            seen.add("waited");
        }
    }

    private static void require(boolean holds, String promise, PartitionState state) {
        if (!holds) {
            throw new Violation("balancer", promise + ": " + state + " of " + state.replicas());
        }
    }

    /** A broker that knew of the deletion throughout a consumer's fetch must give it no record. */
    static Optional<Violation> served(ClusterImage before, ClusterImage after, PartitionId id, FetchResponse response) {
        boolean hidden = before.hiddenTopics().containsKey(id.topicId())
                && before.undo().deletion(id.topicId()).equals(after.undo().deletion(id.topicId()));
        return hidden
                        && response != null
                        && response.data().responses().stream()
                                .flatMap(topic -> topic.partitions().stream())
                                .anyMatch(row -> FetchResponse.recordsSize(row) > 0)
                ? Optional.of(new Violation("hidden", "a consumer has read " + id))
                : Optional.empty();
    }
}
