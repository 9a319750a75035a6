package io.tidemark.broker.explore.transactions;

import io.tidemark.broker.core.transaction.Marker;
import io.tidemark.broker.core.transaction.Producer;
import io.tidemark.broker.core.transaction.StateRecord;
import io.tidemark.broker.core.transaction.Transaction;
import io.tidemark.broker.core.transaction.TransactionState;
import io.tidemark.broker.explore.Breach;
import io.tidemark.model.metadata.ErrorCode;
import java.util.ArrayList;
import java.util.List;

/** Checks the promises of transactions on the replicated logs and on what the clients have seen. */
final class Promises {
    /** The Prepare record of the transaction that a {@link Batch} names by producer and ordinal. */
    private record Decision(Producer producer, int ordinal, boolean commit, long offset) {
        boolean isOf(Batch transaction) {
            return transaction.producer().equals(producer) && transaction.ordinal() == ordinal;
        }
    }

    private final World world;
    private final List<Decision> decisions = new ArrayList<>();
    private final boolean newProducerId;

    private Promises(World world) {
        this.world = world;
        Transaction before = null;
        for (LogNode.Entry entry : replicated(Address.COORDINATOR)) {
            StateRecord record = (StateRecord) entry.value();
            Transaction now = record.transaction();
            if (now != null && now.state().ending() && before.state() == TransactionState.ONGOING) {
                Producer producer = before.producer();
                long ordinal = decisions.stream()
                        .filter(decision -> decision.producer().equals(producer))
                        .count();
                boolean commit = now.state() == TransactionState.PREPARE_COMMIT;
                decisions.add(new Decision(producer, (int) ordinal, commit, record.offset()));
            }
            before = now == null ? before : now;
        }
        newProducerId = before.producer().id() != World.FIRST_PRODUCER_ID;
    }

    /** Throws a {@link Breach} if the state breaks a promise. */
    static void always(World world) {
        Promises promises = new Promises(world);
        world.clients().forEach(promises::checkAnswers);
        promises.decisions.stream().filter(Decision::commit).forEach(promises::checkCommit);
        // An old client's records whose marker an unclean election has lost can join its next transaction.
        if (!world.unclean || world.bounds.newClient()) {
            for (int partition = 0; partition < Address.PARTITIONS; partition++) {
                promises.checkMarkers(partition);
            }
        }
    }

    /** Throws a {@link Breach} if something is unfinished although no move is due. */
    static void atRest(World world) {
        for (int partition = 0; partition < Address.PARTITIONS; partition++) {
            boolean closed = ((LeaderNode) world.current(partition)).open().isEmpty();
            require(closed, "none hangs: a transaction stays open in t-%d", partition);
        }
        TransactionState state = ((CoordinatorNode) world.current(Address.COORDINATOR)).state();
        require(state.idle(), "none hangs: the coordinator stays in %s", state);
        world.clients().forEach(client -> require(client.finished, "none hangs: %s waits for ever", client.address));
    }

    private List<LogNode.Entry> replicated(int role) {
        return world.current(role).log.subList(0, world.replicated[role]);
    }

    /** Returns null if no decision is replicated. */
    private Decision decision(Batch transaction) {
        return decisions.stream()
                .filter(decision -> decision.isOf(transaction))
                .findFirst()
                .orElse(null);
    }

    private void checkAnswers(ClientNode client) {
        for (ClientNode.Ending ending : client.endings) {
            Decision decision = decision(ending.transaction());
            require(
                    !ending.confirmed() || ending.commit() == (decision != null && decision.commit()),
                    "outcome stands: the coordinator's log contradicts its answer about %s",
                    ending.transaction());
        }
        // T0.12, T1.3: a client can recover from these errors. T2.9: the coordinator forgets a used-up producer id.
        boolean saysFenced = client.refusal == ErrorCode.PRODUCER_FENCED
                || client.refusal == ErrorCode.INVALID_PRODUCER_EPOCH
                || client.refusal == ErrorCode.TRANSACTION_ABORTABLE
                || client.refusal == ErrorCode.INVALID_PRODUCER_ID_MAPPING
                        && newProducerId
                        && world.clients().size() > 1;
        require(
                client.refusal == ErrorCode.NONE || world.fenced && saysFenced,
                "true errors: %s gets %s",
                client.address,
                client.refusal);
        require(
                !client.lockedOut || world.clients().size() > 1,
                "goes on: %s gets no new epoch, although nobody else uses its id",
                client.address);
    }

    /** T4.1: a committed transaction is one that its client has finished, and all its partitions have its records. */
    private void checkCommit(Decision decision) {
        Batch transaction = world.clients().stream()
                .flatMap(client -> client.endings.stream())
                .filter(ending -> ending.commit() && decision.isOf(ending.transaction()))
                .map(ClientNode.Ending::transaction)
                .findFirst()
                .orElseThrow(() -> new Breach("atomic: no client has asked for " + decision));
        for (int partition = 0; partition < transaction.partitions() && !world.unclean; partition++) {
            boolean present = replicated(partition).stream().anyMatch(entry -> transaction.equals(entry.value()));
            require(present, "atomic: t-%d lacks the batch of the committed %s", partition, transaction);
        }
    }

    private void checkMarkers(int partition) {
        List<Batch> open = new ArrayList<>();
        for (LogNode.Entry entry : replicated(partition)) {
            if (entry.value() instanceof Marker marker) {
                long producerId = marker.producer().id();
                open.stream()
                        .filter(batch -> batch.producer().id() == producerId)
                        .forEach(batch -> checkEnd(partition, batch, marker));
                open.removeIf(batch -> batch.producer().id() == producerId);
            } else {
                open.add((Batch) entry.value());
            }
        }
    }

    /** After an unclean election, any ABORT marker may end records whose own marker is lost (TX24). */
    private void checkEnd(int partition, Batch batch, Marker marker) {
        if (world.unclean && !marker.commit()) {
            return;
        }
        Decision decision = decision(batch);
        require(decision != null, "own marker: t-%d ends %s, which has no replicated decision", partition, batch);
        require(decision.commit() == marker.commit(), "outcome stands: t-%d ends %s the other way", partition, batch);
        require(
                decision.offset() == marker.decisionOffset(),
                "own marker: t-%d ends %s with the marker of another one",
                partition,
                batch);
    }

    static void require(boolean holds, String format, Object... arguments) {
        if (!holds) {
            throw new Breach(String.format(format, arguments));
        }
    }
}
