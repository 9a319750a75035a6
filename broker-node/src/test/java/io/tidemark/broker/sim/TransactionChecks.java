package io.tidemark.broker.sim;

import com.google.common.collect.Iterables;
import io.tidemark.broker.coordinator.transaction.TransactionContext;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.log.LogBase;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.TierPointer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks the promises of transactions (I16, T4.1, T4.3) by comparing three histories: what the clients have asked and
 * were told, the exposed records of the coordinators, and the exposed batches of the partitions.
 *
 * <p>An unclean election ends the promises about outcomes: for its partition, or for all if it has lost records of
 * coordinators. Even then no transaction may hang.
 */
final class TransactionChecks {
    private record Stability(long logStart, long highWatermark, long stableOffset) {}

    private final Simulation sim;
    private final Situations situations;
    private final StateHistory states = new StateHistory();
    private final List<ClientTransaction> transactions = new ArrayList<>();
    private final Map<PartitionId, TransactionScan> scans = new HashMap<>();
    private final List<TransactionScan> ofCoordinators = new ArrayList<>();
    private final List<StateHistory.Run> justCompleted = new ArrayList<>();

    TransactionChecks(Simulation sim) {
        this.sim = sim;
        this.situations = new Situations(sim, this);
    }

    Situations situations() {
        return situations;
    }

    StateHistory states() {
        return states;
    }

    List<ClientTransaction> transactions() {
        return transactions;
    }

    ClientTransaction transaction(int number) {
        return transactions.get(number);
    }

    /** False for a mirrored topic, whose transactions come from two clusters. {@link MirroredRecords} judges those. */
    boolean judges(PartitionHost host) {
        return sim.checks().history(host.id()).mirrored == null;
    }

    TransactionScan scan(PartitionHost host) {
        return scans.computeIfAbsent(host.id(), id -> {
            TransactionScan scan = new TransactionScan(this, sim.checks().history(id), host.name());
            if (host.name().topic().equals(TransactionContext.TOPIC)) {
                ofCoordinators.add(scan);
            }
            return scan;
        });
    }

    /** Returns null until a broker has the partition. */
    TransactionScan scan(PartitionId id) {
        return scans.get(id);
    }

    boolean isInStore(PartitionId id, PartitionHistory.Batch batch) {
        TierPointer pointer = sim.controllers().newest().tier().pointer(id);
        return batch.next() > pointer.remoteStart() && batch.base() < pointer.remoteEnd();
    }

    /** True unless an unclean election has lost records of a coordinator. */
    boolean decisionsIntact() {
        return ofCoordinators.stream().allMatch(TransactionScan::intact);
    }

    // ---- clients ----

    ClientTransaction begin(String id, Identity producer, boolean newClient) {
        ClientTransaction transaction = new ClientTransaction(transactions.size(), id, producer, newClient);
        transactions.add(transaction);
        sim.trace().note("begin", transaction.toString());
        if (decisionsIntact()) {
            states.begun(transaction);
        }
        return transaction;
    }

    void added(ClientTransaction transaction) {
        if (decisionsIntact()) {
            states.added(transaction);
        }
    }

    /** I2 for transactions: an acknowledged write is exposed. */
    void acknowledged(PartitionId partition, BatchContent.Data write) {
        TransactionScan scan = scans.get(partition);
        TransactionScan.Span span = transaction(write.transaction()).spans.get(partition);
        if (scan.intact()
                && decisionsIntact()
                && (span == null || span.batches.stream().map(scan::content).noneMatch(write::equals))) {
            throw new Violation(
                    scan.name.topic().equals(GroupStandIn.TOPIC) ? "offsets with data" : "atomic",
                    write + " is acknowledged, but not in " + scan.name);
        }
    }

    /** T2.13: the outcome that a client is told is replicated. */
    void told(ClientTransaction transaction) {
        sim.trace().note("ended", transaction.toString(), transaction.asked);
        boolean holds = transaction.run == null ? !transaction.asked : transaction.asked.equals(transaction.run.commit);
        if (!holds && decisionsIntact()) {
            throw new Violation("outcome stands", "no replicated record has the outcome told for " + transaction);
        }
    }

    // ---- logs ----

    /** Called when the histories have received what the replicas of these partitions have exposed in a turn. */
    void afterTurn(Collection<PartitionHost> removed, Collection<PartitionHost> hosts) {
        // One turn can expose a Prepare record, its markers and the Complete record, in this order.
        ofCoordinators.forEach(TransactionScan::catchUp);
        for (PartitionHost host : Iterables.concat(removed, hosts)) {
            if (judges(host)) {
                scan(host).catchUp();
            }
        }
        justCompleted.forEach(this::checkComplete);
        justCompleted.clear();
    }

    void written(TransactionScan scan, int broker, PartitionHistory.Batch batch, BatchContent content) {
        if (!(content instanceof BatchContent.Plain)) {
            sim.trace()
                    .note("written", broker, scan.name.toString(), batch.base(), batch.producer(), new Text(content));
            situations.written(scan, broker, batch, content);
        }
    }

    /** Puts off the building of a text until a trace is printed. The hashes of enums differ from run to run. */
    private record Text(Object of) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Text text && text.of.equals(of);
        }

        @Override
        public int hashCode() {
            return 0;
        }

        @Override
        public String toString() {
            return of.toString();
        }
    }

    void stateExposed(BatchContent.State record, int coordinatorEpoch) {
        if (decisionsIntact()) {
            sim.trace().note("replicated", record.id(), record.offset(), String.valueOf(record.state()));
            StateHistory.Run run = states.of(record.id()).run;
            BatchContent.State before = states.of(record.id()).last;
            states.exposed(record, coordinatorEpoch, sim.queue().now());
            if (run != null && states.of(record.id()).run == null) {
                justCompleted.add(run);
            }
            situations.stateExposed(before, record, coordinatorEpoch, run);
        }
    }

    void dataExposed(TransactionScan scan, ClientTransaction owner, TransactionScan.Span span) {
        if (!scan.intact() || !decisionsIntact()) {
            return;
        }
        if (span.owner != owner) {
            throw new Violation("own marker", scan.name + ": a batch of " + owner + " has joined " + span);
        }
        TransactionScan.Span before = owner.spans.put(scan.history.id(), span);
        if (owner.run == null || !owner.run.partitions.contains(scan.history.id())) {
            throw new Violation("registered", scan.name + " has " + span + ", unknown to the coordinator");
        } else if (before != null && before != span || owner.run.complete) {
            throw new Violation("registered", scan.name + " has " + span + ", behind its marker");
        }
    }

    /** @param span null if the marker has ended nothing */
    void markerExposed(
            TransactionScan scan, PartitionHistory.Batch batch, BatchContent.End marker, TransactionScan.Span span) {
        if (span != null) {
            span.endedAt = sim.queue().now();
        }
        if (!decisionsIntact()) {
            return;
        }
        situations.markerExposed(scan, batch, span);
        if (!scan.intact()) {
            // A lost ABORT marker leaves records open. Only the same epoch hides them from the next COMMIT (T3.4).
            if (span != null && span.committed && span.epochsFrom(scan.highestStart()) > 1) {
                throw new Violation("own marker", scan.name + " has " + span + ", with batches of a later epoch");
            }
            return;
        }
        if (span != null) {
            StateHistory.Run run = span.owner.run;
            if (run.commit == null) {
                throw new Violation("own marker", scan.name + " has " + span + ", without a replicated decision");
            } else if (run.commit != marker.commit()) {
                throw new Violation("outcome stands", scan.name + " has " + span + ", against the decision");
            }
            run.markedIn.add(marker.coordinatorEpoch());
        } else if (!mayEndCopiedRecords(scan, marker)
                && !states.decided(batch.producer(), scan.history.id(), marker.commit())) {
            throw new Violation("own marker", scan.name + " has " + marker + " of no transaction: " + batch);
        }
    }

    /** M23: a leader aborts the transactions that were open in a backup, without their coordinator. */
    private static boolean mayEndCopiedRecords(TransactionScan scan, BatchContent.End marker) {
        return !marker.commit() && scan.history.isCopy();
    }

    /** T0.4, TX18: a transaction is complete only when all its markers are replicated. */
    private void checkComplete(StateHistory.Run run) {
        run.complete = true;
        if (run.owner != null) {
            run.owner.spans.forEach((partition, span) -> {
                if (span.marker == TransactionScan.OPEN && scans.get(partition).intact()) {
                    throw new Violation("complete", scans.get(partition).name + " still has " + span);
                }
            });
        }
    }

    /**
     * T3.9: a replica's last stable offset is that of a scan. After a restart it may count a replicated marker above
     * its high watermark, which comes from an older checkpoint.
     */
    void checkStableOffset(int broker, PartitionHost host) {
        if (host.failed() || host.replica() == null || !judges(host)) {
            return;
        }
        Stability now = new Stability(host.replica().logStart(), host.highWatermark(), host.stableOffset());
        TransactionScan scan = scan(host);
        scan.startsAt(Math.max(now.logStart(), scan.history.copiedTo()));
        scan.purgedTo(host.log().cleaned().settlement().purgedTo());
        long most = now.highWatermark();
        long least = 0;
        // G3.12: a replica that was opened without a segment knows its transactions only after the repair.
        if (scan.intact() && !host.log().transactions().hasDoubts(host.log().localStartOffset())) {
            // H10: a base may come from a log whose committed records had lost their transactional flag (G1.13).
            long compactedInBase =
                    Math.min(host.log().base().map(LogBase::offset).orElse(0L), scan.history.compactedLocallyTo);
            long compactedTo = Math.max(host.log().cleaned().completeFrom(), compactedInBase);
            most = Math.min(
                    most,
                    scan.firstUnstable(
                            now.logStart(),
                            compactedTo,
                            scan.highestPurged(),
                            host.replica().logEnd()));
            boolean knowsAll = !host.paused() && scan.highestStart() == 0;
            least = knowsAll ? Math.min(most, scan.firstUnstable(0, 0, 0, now.highWatermark())) : 0;
        }
        if (now.stableOffset() > most || now.stableOffset() < least) {
            throw new Violation(
                    "stable offset",
                    "broker " + broker + " " + host.name() + " has " + now + ", a scan " + least + " to " + most);
        }
    }
}
