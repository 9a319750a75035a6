package io.tidemark.broker.sim;

import com.google.common.collect.Iterables;
import io.tidemark.broker.coordinator.transaction.TransactionContext;
import io.tidemark.broker.core.transaction.TransactionState;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.log.LogBase;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.TierPointer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * Checks the promises of transactions (I16, T4.1, T4.3) by comparing three histories: what the clients have asked and
 * were told, the exposed records of the coordinators, and the exposed batches of the partitions.
 *
 * <p>A loss in a partition ends the promises about outcomes there, for the transactions that had begun by then. A loss
 * in a coordinator's log ends them for its producers, until they have a new epoch from InitProducerId. Even then an
 * acknowledged write must have been exposed, no epoch may be given out twice, and no transaction may hang.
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

    /** What producers were told to go on as. */
    private final Set<Identity> given = new HashSet<>();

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

    private PartitionHistory coordinatorOf(String id) {
        return sim.checks().history(sim.transactions().coordinatorOf(id).id());
    }

    /** True if the coordinator of that id has had a loss since a producer got that result from {@link #initialized}. */
    boolean isInDoubt(String id, int afterLosses) {
        return afterLosses != coordinatorOf(id).losses().count();
    }

    private boolean isInDoubt(ClientTransaction transaction) {
        return isInDoubt(transaction.id, transaction.afterLosses);
    }

    private boolean isTouched(ClientTransaction transaction, PartitionId partition) {
        return sim.checks().history(partition).losses().since(transaction.begunAt)
                || transaction.lostIn.contains(partition)
                || isInDoubt(transaction);
    }

    /** True if nothing is promised about the outcome of the transaction in that partition. */
    boolean isExcused(ClientTransaction transaction, PartitionId partition) {
        return !scans.get(partition).followed() || isTouched(transaction, partition);
    }

    // ---- clients ----

    /**
     * T2.29: InitProducerId gives out no epoch twice. Returns the number of losses that the coordinator's log had had
     * before this epoch; -1 if the epoch is from before the last one.
     */
    int initialized(String id, Identity producer) {
        PartitionHistory coordinator = coordinatorOf(id);
        if (given.contains(producer)) {
            throw new Violation("epochs", id + " is given " + producer + " a second time");
        }
        TransactionScan scan = scans.get(coordinator.id());
        boolean lostEpoch = coordinator.losses().taken().stream()
                .flatMap(batch -> ((BatchContent.States) scan.content(batch)).records().stream())
                .anyMatch(lost -> lost.id().equals(id)
                        && lost.state() == TransactionState.EMPTY
                        && lost.producer().epoch() > 0
                        && given.contains(lost.producer()));
        if (lostEpoch) {
            sim.checks().care.seen.add("InitProducerId after a lost epoch");
        }
        StateHistory.OfId known = states.of(id);
        return known.afterLosses == 0 || known.given.contains(producer) ? known.afterLosses : -1;
    }

    void goesOnAs(Identity producer) {
        given.add(producer);
    }

    ClientTransaction begin(String id, Identity producer, boolean newClient, int afterLosses) {
        ClientTransaction transaction = new ClientTransaction(
                transactions.size(), id, producer, newClient, sim.queue().now(), afterLosses);
        transactions.add(transaction);
        sim.trace().note("begin", transaction.toString());
        if (!isInDoubt(transaction)) {
            states.begun(transaction);
        }
        return transaction;
    }

    void added(ClientTransaction transaction) {
        if (!isInDoubt(transaction)) {
            states.added(transaction);
        }
    }

    /** I2 for transactions: an acknowledged write is exposed, or a loss names it. */
    void acknowledged(PartitionId partition, BatchContent.Data write) {
        TransactionScan scan = scans.get(partition);
        ClientTransaction transaction = transaction(write.transaction());
        PartitionHistory.Batch batch = scan.history.acknowledged(scan.batchesOf(write));
        if (batch != null) {
            if (!scan.history.stands(batch)) {
                transaction.lostIn.add(partition);
            }
            sim.acknowledged(
                    scan.history,
                    batch,
                    () -> isTouched(transaction, partition)
                            && (transaction.run == null
                                    || !transaction.run.complete
                                    || scan.history.losses().unmarked().contains(batch)));
        } else if (scan.followed()) {
            throw new Violation(
                    scan.name.topic().equals(GroupStandIn.TOPIC) ? "offsets with data" : "atomic",
                    write + " is acknowledged, but not in " + scan.name);
        }
    }

    /** T2.13: the outcome that a client is told is replicated. */
    void told(ClientTransaction transaction) {
        sim.trace().note("ended", transaction.toString(), transaction.asked);
        boolean holds = transaction.run == null ? !transaction.asked : transaction.asked.equals(transaction.run.commit);
        if (!holds && !isInDoubt(transaction)) {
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

    void stateExposed(PartitionHistory history, PartitionHistory.Batch batch, BatchContent.State record) {
        StateHistory.OfId id = states.of(record.id());
        if (id.afterLosses != history.losses().count()) {
            if (record.state() != TransactionState.EMPTY || !history.losses().precede(batch)) {
                return;
            }
            states.restart(record, history.losses().count());
        }
        sim.trace().note("replicated", record.id(), record.offset(), String.valueOf(record.state()));
        StateHistory.Run run = id.run;
        BatchContent.State before = id.last;
        states.exposed(record, batch.epoch(), sim.queue().now());
        if (run != null && id.run == null) {
            justCompleted.add(run);
        }
        if (decisionsIntact()) {
            situations.stateExposed(before, record, batch.epoch(), run);
        }
        if (record.ending()) {
            sim.lossPlots().passes(TellingMoment.DECISION, history.id(), batch.base());
        } else if (record.state() == TransactionState.EMPTY && before != null) {
            sim.lossPlots().passes(TellingMoment.EPOCH, history.id(), batch.base());
        }
    }

    /** Called before the owner becomes the latest transaction of the span. */
    void dataExposed(
            TransactionScan scan, PartitionHistory.Batch batch, ClientTransaction owner, TransactionScan.Span span) {
        PartitionId partition = scan.history.id();
        if (isExcused(owner, partition)) {
            return;
        }
        if (scan.intact() && decisionsIntact()) {
            owner.plotted.add(partition);
        }
        if (scan.name.topic().equals(GroupStandIn.TOPIC)) {
            sim.lossPlots().passes(TellingMoment.OFFSET_COMMIT, partition, batch.base());
        }
        if (span.latest != owner && !isExcused(span.latest, partition)) {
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
        if (decisionsIntact()) {
            situations.markerExposed(scan, batch, span);
        }
        // A lost ABORT marker leaves records open. Only the same epoch hides them from the next COMMIT (T3.4).
        if (span != null && span.committed && !isInDoubt(span.latest) && span.epochsFrom(scan.highestStart()) > 1) {
            throw new Violation("own marker", scan.name + " has " + span + ", with batches of a later epoch");
        }
        PartitionId partition = scan.history.id();
        if (!scan.followed()
                || !scan.history.losses().precede(batch)
                || (span != null && isExcused(span.latest, partition))) {
            return;
        }
        if (span != null) {
            sim.lossPlots().passes(TellingMoment.MARKER, partition, batch.base());
            StateHistory.Run run = span.latest.run;
            if (run.commit == null) {
                throw new Violation("own marker", scan.name + " has " + span + ", without a replicated decision");
            } else if (run.commit != marker.commit()) {
                throw new Violation("outcome stands", scan.name + " has " + span + ", against the decision");
            }
            run.markedIn.add(marker.coordinatorEpoch());
        } else if (!mayEndCopiedRecords(scan, marker)
                && !states.decided(batch.producer(), partition, marker.commit())
                && transactions.stream()
                        .noneMatch(one -> one.producer.id() == batch.producer() && isTouched(one, partition))) {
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
                if (span.marker == TransactionScan.OPEN && !isExcused(run.owner, partition)) {
                    throw new Violation("complete", scans.get(partition).name + " still has " + span);
                }
            });
        }
    }

    /**
     * T3.9: a replica's last stable offset is that of a scan. After a restart it may count a replicated marker above
     * its high watermark, which comes from an older checkpoint.
     */
    void checkStableOffset(Machine machine, PartitionHost host) {
        if (host.failed() || host.replica() == null || !judges(host)) {
            return;
        }
        Stability now = new Stability(host.replica().logStart(), host.highWatermark(), host.stableOffset());
        TransactionScan scan = scan(host);
        scan.startsAt(Math.max(now.logStart(), scan.history.copiedTo()));
        scan.purgedTo(host.log().cleaned().settlement().purgedTo());
        long most = now.highWatermark();
        long least = 0;
        if (scan.followed() && scan.history.isReconciled(host.replica())) {
            // G3.12: damage may hide the start or the marker of a transaction. No reader gets those offsets meanwhile.
            boolean damaged = machine.decayed.contains(host.id()) || machine.segments.hasLost(host.id());
            LongPredicate refused =
                    offset -> damaged && host.log().transactions().damageAffecting(offset, offset + 1) >= 0;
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
                            host.replica().logEnd(),
                            batch -> scan.history.losses().unmarked().contains(batch) || refused.test(batch.base())));
            boolean knowsAll = !host.paused()
                    && scan.highestStart() == 0
                    && !scan.lacksMarkers()
                    && !refused.test(now.stableOffset());
            least = knowsAll ? Math.min(most, scan.firstUnstable(0, 0, 0, now.highWatermark(), batch -> false)) : 0;
        }
        if (now.stableOffset() > most || now.stableOffset() < least) {
            throw new Violation(
                    "stable offset",
                    "broker " + machine.id() + " " + host.name() + " has " + now + ", a scan " + least + " to " + most);
        }
    }
}
