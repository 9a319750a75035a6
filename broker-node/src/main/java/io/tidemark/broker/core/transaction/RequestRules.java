package io.tidemark.broker.core.transaction;

import io.tidemark.model.metadata.ErrorCode;
import java.util.List;

/**
 * Decides the requests to a coordinator. In all methods, {@code known} is the state of the transactional id, or null if
 * there is none, and {@code freeId} is an unused producer id, or {@link Transaction#NO_ID} if there is none at hand.
 */
final class RequestRules {
    private RequestRules() {}

    /** @param epochsInDoubt true if lost records may have given out later epochs of the known producer id (T2.29) */
    static Decision decide(Transaction known, Request request, boolean epochsInDoubt, long freeId, long wallMs) {
        if (request instanceof Request.Init init) {
            return init(known, init, epochsInDoubt, freeId, wallMs);
        } else if (request instanceof Request.Inquire inquiry) {
            return inquire(known, inquiry, wallMs);
        } else if (known == null) {
            return new Decision.Unchanged(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
        } else if (request instanceof Request.End end && isRetry(known, end)) {
            return endAgain(known, end, epochsInDoubt, freeId, wallMs);
        }
        ErrorCode error = known.check(request.producer());
        if (error != ErrorCode.NONE) {
            return new Decision.Unchanged(error);
        } else if (request instanceof Request.End end) {
            return end(known, end, epochsInDoubt, freeId, wallMs);
        } else if (known.state().ending()) {
            return Decision.WAIT;
        } else if (request instanceof Request.Add add) {
            // T2.28: unlike a leader, a client cannot tell that the yes is a deposed coordinator's.
            Decision decision = add(known, add.partitions(), false, wallMs);
            return decision instanceof Decision.Contained ? Decision.REPEAT : decision;
        } else if (request instanceof Request.Register register) {
            return add(known, register.partitions(), true, wallMs);
        }
        return verify(known, ((Request.Verify) request).partition());
    }

    /** T2.4 to T2.8. */
    private static Decision init(
            Transaction known, Request.Init request, boolean epochsInDoubt, long freeId, long wallMs) {
        Producer named = request.producer();
        if (known == null) {
            return withNewId(Producer.first(freeId), named, request, wallMs);
        }
        boolean restarted = named.equals(Producer.NONE);
        boolean retry = !restarted && named.equals(known.previous());
        if (!restarted && !retry && !named.equals(known.holder())) {
            return new Decision.Unchanged(ErrorCode.PRODUCER_FENCED);
        } else if (known.state().ending()) {
            return Decision.WAIT;
        } else if (known.state() == TransactionState.ONGOING) {
            return new Decision.Fence(known.aborted(named, wallMs));
        } else if (retry && known.state() == TransactionState.EMPTY) {
            return Decision.REPEAT;
        }
        Producer previous = restarted ? new Producer(known.producer().id(), Producer.NO_EPOCH) : named;
        if (known.producer().exhausted()) {
            return withNewId(Producer.first(freeId), previous, request, wallMs);
        } else if (known.producer().id() < request.lowestId() || epochsInDoubt) {
            // Flink takes epoch 0 for an unused transactional id, and ends its search for open transactions there.
            return withNewId(Producer.first(freeId).next(), previous, request, wallMs);
        }
        return new Decision.Write(Transaction.empty(known.producer().next(), named, request.timeoutMs(), wallMs));
    }

    private static Decision withNewId(Producer free, Producer previous, Request.Init request, long wallMs) {
        return free.id() == Transaction.NO_ID
                ? Decision.NEEDS_ID
                : new Decision.Write(Transaction.empty(free, previous, request.timeoutMs(), wallMs));
    }

    /** T2.9. */
    private static Decision add(
            Transaction known, List<TransactionPartition> partitions, boolean newClient, long wallMs) {
        return known.state() == TransactionState.ONGOING && known.partitions().containsAll(partitions)
                ? Decision.CONTAINED
                : new Decision.Write(known.with(partitions, newClient, wallMs));
    }

    /** T2.10. */
    private static Decision verify(Transaction known, TransactionPartition partition) {
        return known.partitions().contains(partition)
                ? Decision.CONTAINED
                : new Decision.Unchanged(ErrorCode.TRANSACTION_ABORTABLE);
    }

    /** T3.4. Here {@code known} is the open or ending transaction of the producer id. */
    private static Decision inquire(Transaction known, Request.Inquire request, long wallMs) {
        if (known != null && known.state().ending()) {
            return Decision.WAIT;
        } else if (known == null || !known.producer().equals(request.producer())) {
            return new Decision.Unchanged(ErrorCode.TRANSACTION_ABORTABLE);
        }
        // The epoch of a new client names the transaction. The batches of an old one may belong to an earlier one.
        return known.newClient()
                ? add(known, List.of(request.partition()), true, wallMs)
                : verify(known, request.partition());
    }

    /** T2.12, for the current epoch. */
    private static Decision end(
            Transaction known, Request.End request, boolean epochsInDoubt, long freeId, long wallMs) {
        TransactionState state = known.state();
        boolean sameOutcome = state.decided() && state.commits() == request.commit();
        if (state.ending() && request.newClient() && request.commit()) {
            // The commit has overtaken the batches of its transaction. Java's producer sends them only after the
            // answer, so waiting would end in INVALID_TXN_STATE, which is fatal (T1.3).
            return new Decision.Unchanged(ErrorCode.CONCURRENT_TRANSACTIONS);
        } else if (state.ending() && (request.newClient() || sameOutcome)) {
            return Decision.WAIT;
        } else if (state == TransactionState.ONGOING || request.newClient() && !request.commit()) {
            boolean needsId = request.newClient() && (known.producer().exhausted() || epochsInDoubt);
            if (needsId && freeId == Transaction.NO_ID) {
                return Decision.NEEDS_ID;
            }
            long nextId = needsId ? freeId : Transaction.NO_ID;
            return new Decision.Write(known.ended(request.commit(), request.newClient(), nextId, wallMs));
        }
        return sameOutcome && !request.newClient()
                ? Decision.REPEAT
                : new Decision.Unchanged(ErrorCode.INVALID_TXN_STATE);
    }

    private static boolean isRetry(Transaction known, Request.End request) {
        return request.newClient()
                && known.state().decided()
                && request.producer().epoch() >= 0
                && request.producer().equals(known.previous());
    }

    /** T2.12, for a new client whose transaction has been decided: by its own request, or by the timeout. */
    private static Decision endAgain(
            Transaction known, Request.End request, boolean epochsInDoubt, long freeId, long wallMs) {
        if (known.state().commits() != request.commit()) {
            // T0.12: an application can recover from PRODUCER_FENCED with a new producer.
            return new Decision.Unchanged(request.commit() ? ErrorCode.PRODUCER_FENCED : ErrorCode.INVALID_TXN_STATE);
        } else if (known.holder().epoch() <= Producer.LAST_EPOCH && (request.commit() || !epochsInDoubt)) {
            return Decision.REPEAT;
        } else if (known.state().ending()) {
            return Decision.WAIT;
        }
        // The timeout has used the last epoch, or one that a lost record may have given out (T2.29). A timeout does not
        // wait for a producer id, so the client gets one now.
        return freeId == Transaction.NO_ID
                ? Decision.NEEDS_ID
                : new Decision.Write(known.completed(Producer.first(freeId), wallMs));
    }
}
