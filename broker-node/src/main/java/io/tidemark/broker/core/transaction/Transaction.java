package io.tidemark.broker.core.transaction;

import io.tidemark.model.metadata.ErrorCode;
import java.util.Collection;
import org.organicdesign.fp.collections.ImSet;
import org.organicdesign.fp.collections.PersistentHashSet;

/**
 * The state of one transactional id, as one record of {@code __transaction_state} holds it. Immutable.
 *
 * @param producer the current producer; while a transaction ends, the producer in its markers
 * @param previous the producer whose request has led to the current one, so that a retry of that request is recognised
 *     (T0.11); {@link Producer#NONE} if no retry is possible
 * @param nextProducerId takes over when the transaction has ended, because the epochs are used up (T2.8) or in doubt
 *     (T2.29); else -1
 * @param startedMs wall clock at the start of the last transaction; -1 if there was none in this epoch
 * @param updatedMs wall clock at the last change
 * @param newClient true if the last transaction has a producer epoch of its own
 */
public record Transaction(
        Producer producer,
        Producer previous,
        long nextProducerId,
        int timeoutMs,
        TransactionState state,
        ImSet<TransactionPartition> partitions,
        long startedMs,
        long updatedMs,
        boolean newClient) {

    public static final long NO_ID = -1;

    static Transaction empty(Producer producer, Producer previous, int timeoutMs, long wallMs) {
        return new Transaction(producer, previous, NO_ID, timeoutMs, TransactionState.EMPTY, none(), -1, wallMs, false);
    }

    private static ImSet<TransactionPartition> none() {
        return PersistentHashSet.empty();
    }

    /** The producer that may begin the next transaction. */
    public Producer holder() {
        return nextProducerId == NO_ID ? producer : Producer.first(nextProducerId);
    }

    /** T2.2: checks the producer id of a request, and then its epoch. */
    ErrorCode check(Producer asking) {
        if (asking.equals(holder()) && asking.epoch() <= Producer.LAST_EPOCH) {
            return ErrorCode.NONE;
        }
        long id = asking.id();
        boolean known = id >= 0 && (id == producer.id() || id == nextProducerId || id == previous.id());
        return known ? ErrorCode.PRODUCER_FENCED : ErrorCode.INVALID_PRODUCER_ID_MAPPING;
    }

    /** Begins a transaction with these partitions, or adds them to the open one. */
    Transaction with(Collection<TransactionPartition> added, boolean byNewClient, long wallMs) {
        ImSet<TransactionPartition> all = partitions;
        for (TransactionPartition partition : added) {
            all = all.put(partition);
        }
        return new Transaction(
                producer,
                Producer.NONE,
                NO_ID,
                timeoutMs,
                TransactionState.ONGOING,
                all,
                start(wallMs),
                wallMs,
                byNewClient);
    }

    private long start(long wallMs) {
        return state == TransactionState.ONGOING ? startedMs : wallMs;
    }

    /** Decides the outcome as the client asks. A new client's markers have the next epoch (T2.14). */
    Transaction ended(boolean commit, boolean byNewClient, long nextId, long wallMs) {
        return new Transaction(
                byNewClient ? producer.next() : producer,
                byNewClient ? producer : Producer.NONE,
                nextId,
                timeoutMs,
                commit ? TransactionState.PREPARE_COMMIT : TransactionState.PREPARE_ABORT,
                partitions,
                start(wallMs),
                wallMs,
                byNewClient);
    }

    /**
     * Aborts the transaction without its client, and raises the epoch (T2.7, T2.17).
     *
     * @param mayGoOn the producer that may ask for the new epoch; {@link Producer#NONE} to fence the client
     */
    Transaction aborted(Producer mayGoOn, long wallMs) {
        return new Transaction(
                producer.next(),
                mayGoOn,
                NO_ID,
                timeoutMs,
                TransactionState.PREPARE_ABORT,
                partitions,
                startedMs,
                wallMs,
                newClient);
    }

    /** Records that all partitions have their markers, and that {@code successor} begins the next transaction. */
    Transaction completed(Producer successor, long wallMs) {
        return new Transaction(
                successor,
                previous,
                NO_ID,
                timeoutMs,
                state.commits() ? TransactionState.COMPLETE_COMMIT : TransactionState.COMPLETE_ABORT,
                none(),
                startedMs,
                wallMs,
                newClient);
    }
}
