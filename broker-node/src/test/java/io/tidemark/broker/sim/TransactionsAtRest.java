package io.tidemark.broker.sim;

import io.tidemark.broker.coordinator.transaction.CoordinatorHost;
import io.tidemark.broker.core.transaction.StateRecord;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.PartitionState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
        if (!checks.decisionsIntact()) {
            return;
        }
        for (ClientTransaction transaction : checks.transactions()) {
            transaction.spans.forEach((partition, span) -> {
                if (checks.scan(partition).intact()
                        && (span.marker == TransactionScan.OPEN
                                || !Objects.equals(transaction.run.commit, span.committed))) {
                    throw new Violation("atomic", checks.scan(partition).name + " is left with " + span);
                }
            });
        }
    }

    /** T4.3: a group coordinator that loads any replica gets the offsets of the last committed transactions. */
    void checkOffsets(PartitionState offsets) {
        TransactionScan scan = checks.scan(offsets.id());
        if (!scan.intact() || !checks.decisionsIntact()) {
            return;
        }
        Map<String, Integer> expected = new TreeMap<>();
        for (TransactionScan.Span span : scan.spans()) {
            if (span.owner.run.commit) {
                expected.put(span.owner.id, span.owner.number);
            }
        }
        for (int broker : offsets.replicas()) {
            Map<String, Integer> loaded = GroupStandIn.load(sim.machine(broker), offsets.id());
            if (!loaded.equals(expected)) {
                throw new Violation("offsets with data", "broker " + broker + " has " + loaded + ", not " + expected);
            }
        }
    }
}
