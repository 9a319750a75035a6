package io.tidemark.broker.sim;

import io.tidemark.broker.coordinator.transaction.CoordinatorHost;
import io.tidemark.broker.core.transaction.StateRecord;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.PartitionState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/** Checks what is left of the transactions when all replicas have the same logs. */
final class TransactionsAtRest {
    private final Simulation sim;
    private final TransactionChecks checks;

    TransactionsAtRest(Simulation sim, TransactionChecks checks) {
        this.sim = sim;
        this.checks = checks;
    }

    /** T0.8, T2.18, TX20: returns a transaction that has not ended or an id that has not expired; null if none. */
    String hanging(boolean idsExpire) {
        List<String> found = new ArrayList<>();
        int coordinators = 0;
        for (int broker = 1; broker <= sim.profile().brokers(); broker++) {
            Process process = sim.machine(broker).process();
            for (PartitionHost host : process.hosts()) {
                if (host.stableOffset() < host.replica().logEnd()
                        || host.log().producers().oldestOpenTransaction().isPresent()) {
                    found.add("broker " + broker + " " + host.name() + " is stable up to " + host.stableOffset());
                }
            }
            for (CoordinatorHost host : process.coordinators()) {
                if (host.unavailable() == ErrorCode.NONE) {
                    coordinators++;
                    List<StateRecord> records =
                            new ArrayList<>(host.coordinator().usedIds());
                    host.coordinator().restingIds(0, Integer.MAX_VALUE, records);
                    records.forEach(record -> {
                        if (idsExpire || !record.transaction().state().idle()) {
                            found.add("a coordinator has " + record);
                        }
                    });
                }
            }
        }
        if (coordinators != sim.transactions().profile().coordinators()) {
            found.add(coordinators + " coordinators are loaded");
        }
        return found.isEmpty() ? null : found.get(0);
    }

    /** T4.1: every transaction has ended in all its partitions as its coordinator has decided. */
    void checkOutcomes() {

        for (ClientTransaction transaction : checks.transactions()) {
            transaction.spans.forEach((partition, span) -> {
                if (!checks.isExcused(transaction, partition)
                        && (span.marker == TransactionScan.OPEN
                                || !Objects.equals(transaction.run.commit, span.committed))) {
                    throw new Violation("atomic", checks.scan(partition).name + " is left with " + span);
                }
            });
        }
    }

    /**
     * T4.3: a group coordinator that loads any replica gets the offsets of the last committed transactions. A group is
     * in doubt from a commit that has lost its marker, or that compaction may have replaced by a lost one, until its
     * next.
     */
    void checkOffsets(PartitionState offsets) {
        TransactionScan scan = checks.scan(offsets.id());
        if (!scan.followed()) {
            return;
        }
        Losses losses = scan.history.losses();
        Map<String, Integer> expected = new TreeMap<>();
        Set<String> inDoubt = new HashSet<>();
        for (PartitionHistory.Batch batch : scan.history.exposed(0, scan.history.end())) {
            if (scan.content(batch) instanceof BatchContent.Data data) {
                String group = checks.transaction(data.transaction()).id;
                if (losses.unmarked().contains(batch)
                        || (scan.history.compaction.hadIncompleteLeader() && !losses.precede(batch))) {
                    inDoubt.add(group);
                } else if (scan.spanAt(batch.base()).committed) {
                    inDoubt.remove(group);
                    expected.put(group, data.transaction());
                }
            }
        }
        expected.keySet().removeAll(inDoubt);
        for (int broker : offsets.replicas()) {
            Map<String, Integer> loaded = GroupStandIn.load(sim.machine(broker), offsets.id());
            loaded.keySet().removeAll(inDoubt);
            if (!loaded.equals(expected)) {
                throw new Violation("offsets with data", "broker " + broker + " has " + loaded + ", not " + expected);
            }
        }
    }
}
