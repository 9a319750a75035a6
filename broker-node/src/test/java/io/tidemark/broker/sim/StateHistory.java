package io.tidemark.broker.sim;

import io.tidemark.broker.core.transaction.TransactionState;
import io.tidemark.model.PartitionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Follows the exposed records of {@code __transaction_state}, and checks that no decision is taken back. After a loss
 * in that log, it takes up each id again at its next InitProducerId.
 */
final class StateHistory {
    /** One transaction in that log: from its first Ongoing record to its Complete record. */
    static final class Run {
        final Identity producer;
        final long firstOffset;

        /** The coordinator epoch of the first record. */
        final int begunIn;

        Set<PartitionId> partitions;

        /** Null until an old client has learned that it began this transaction. */
        ClientTransaction owner;

        /** The outcome, true for a commit; null before the Prepare record. */
        Boolean commit;

        /** True if a timeout or an InitProducerId has aborted it. */
        boolean imposed;

        /** The coordinator epoch of the Prepare record. */
        int decidedIn;

        boolean complete;

        /** The coordinator epochs of the markers that have ended its records. */
        final List<Integer> markedIn = new ArrayList<>();

        private Run(Identity producer, long firstOffset, int begunIn) {
            this.producer = producer;
            this.firstOffset = firstOffset;
            this.begunIn = begunIn;
        }
    }

    /** The facts about one transactional id. */
    static final class OfId {
        /** Null before the first record. */
        BatchContent.State last;

        /** The coordinator epoch of the last record. */
        int lastIn;

        /** The transaction that is open or ending; null if there is none. */
        Run run;

        /** When the coordinator last aborted a transaction by itself, or forgot the id; microseconds. */
        long imposedAt = -1;

        /** The records are followed while this is the number of losses in the coordinator's log. */
        int afterLosses;

        /** What InitProducerId has given out since the records are followed. */
        final Set<Identity> given = new HashSet<>();

        boolean is(TransactionState state) {
            return last != null && last.state() == state;
        }
    }

    private final Map<String, OfId> ids = new HashMap<>();
    private final Map<Identity, Run> latest = new HashMap<>();
    private final Map<Identity, ClientTransaction> ofNewClients = new HashMap<>();
    private final Map<Long, List<Run>> byProducerId = new HashMap<>();

    OfId of(String id) {
        return ids.computeIfAbsent(id, ignored -> new OfId());
    }

    /** Follows an id again, from the record of an InitProducerId behind that many losses. */
    void restart(BatchContent.State record, int losses) {
        OfId id = of(record.id());
        id.afterLosses = losses;
        id.last = null;
        id.run = null;
        id.given.clear();
    }

    void begun(ClientTransaction transaction) {
        ClientTransaction other = transaction.newClient ? ofNewClients.put(transaction.producer, transaction) : null;
        if (other != null) {
            throw new Violation("own marker", transaction + " was given the epoch of " + other);
        }
    }

    /** An old client was told that its transaction has partitions, so its run is the latest of its epoch. */
    void added(ClientTransaction transaction) {
        Run run = latest.get(transaction.producer);
        if (run == null) {
            throw new Violation("registered", "no replicated record has the partitions of " + transaction);
        }
        join(transaction, run);
    }

    private static void join(ClientTransaction transaction, Run run) {
        if (run.owner != null && run.owner != transaction || transaction.run != null && transaction.run != run) {
            throw new Violation("atomic", transaction + " is not one transaction at its coordinator");
        }
        run.owner = transaction;
        transaction.run = run;
    }

    /** True if a decided transaction of this producer id has this partition and this outcome. */
    boolean decided(long producerId, PartitionId partition, boolean commit) {
        return byProducerId.getOrDefault(producerId, List.of()).stream()
                .anyMatch(run -> Objects.equals(run.commit, commit) && run.partitions.contains(partition));
    }

    void exposed(BatchContent.State record, int coordinatorEpoch, long now) {
        OfId id = of(record.id());
        checkOrder(id, record);
        if (record.state() == null) {
            id.imposedAt = now;
        } else if (record.state() == TransactionState.ONGOING) {
            if (id.run == null) {
                id.run = begin(record, coordinatorEpoch);
            }
            id.run.partitions = record.partitions();
        } else if (record.ending() && id.run != null) {
            decide(id.run, record, coordinatorEpoch);
            id.imposedAt = id.run.imposed ? now : id.imposedAt;
        } else {
            id.run = null;
        }
        if (record.state() == TransactionState.EMPTY) {
            id.given.add(record.producer());
        }
        id.last = record;
        id.lastIn = coordinatorEpoch;
    }

    private static void checkOrder(OfId id, BatchContent.State record) {
        boolean follows;
        if (id.is(TransactionState.PREPARE_COMMIT)) {
            follows = record.state() == TransactionState.COMPLETE_COMMIT;
        } else if (id.is(TransactionState.PREPARE_ABORT)) {
            follows = record.state() == TransactionState.COMPLETE_ABORT;
        } else if (id.is(TransactionState.ONGOING)) {
            follows = (record.ending() || record.state() == TransactionState.ONGOING)
                    && record.partitions().containsAll(id.last.partitions());
        } else {
            follows = record.state() != TransactionState.PREPARE_COMMIT;
        }
        if (!follows || record.state() != null && record.producer().epoch() < 0) {
            throw new Violation("outcome stands", record + " follows " + id.last);
        }
    }

    private Run begin(BatchContent.State record, int coordinatorEpoch) {
        Run run = new Run(record.producer(), record.offset(), coordinatorEpoch);
        latest.put(record.producer(), run);
        byProducerId
                .computeIfAbsent(record.producer().id(), id -> new ArrayList<>())
                .add(run);
        if (record.newClient()) {
            join(ofNewClients.get(record.producer()), run);
        }
        return run;
    }

    /** TX2: only the client's own request for this very transaction commits it, or aborts it in the same epoch. */
    private static void decide(Run run, BatchContent.State record, int coordinatorEpoch) {
        run.commit = record.state() == TransactionState.PREPARE_COMMIT;
        run.decidedIn = coordinatorEpoch;
        boolean asked = run.owner != null && run.commit.equals(run.owner.asked);
        boolean sameEpoch = record.producer().equals(run.producer);
        if (!asked && (run.commit || sameEpoch)) {
            throw new Violation("atomic", "the client of " + run.owner + " has not asked for " + record);
        }
        run.imposed = !asked || !record.newClient() && !sameEpoch;
    }
}
