package io.tidemark.broker.core.replica;

import io.tidemark.model.metadata.ErrorCode;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * Holds DeleteRecords requests that wait until every replica that counts has raised its log start (R3.26); few and
 * rare.
 */
final class DeletionWaiters {
    /** @param required offset that the low watermark must reach */
    private record Waiter(long token, long required, long deadlineMs) {}

    private final List<Waiter> waiters = new ArrayList<>();

    void await(long token, long required, long deadlineMs) {
        waiters.add(new Waiter(token, required, deadlineMs));
    }

    boolean isEmpty() {
        return waiters.isEmpty();
    }

    void reached(long lowWatermark, Effects effects) {
        for (Iterator<Waiter> it = waiters.iterator(); it.hasNext(); ) {
            Waiter waiter = it.next();
            if (waiter.required() <= lowWatermark) {
                it.remove();
                effects.add(new Effect.RecordsDeleted(waiter.token(), ErrorCode.NONE, lowWatermark));
            }
        }
    }

    void expire(long nowMs, Effects effects) {
        for (Iterator<Waiter> it = waiters.iterator(); it.hasNext(); ) {
            Waiter waiter = it.next();
            if (waiter.deadlineMs() <= nowMs) {
                it.remove();
                effects.add(new Effect.RecordsDeleted(waiter.token(), ErrorCode.REQUEST_TIMED_OUT, -1));
            }
        }
    }

    /**
     * This replica no longer leads: the requests fail, because only the next leader sees what the other replicas
     * delete.
     */
    void abandon(Effects effects) {
        for (Waiter waiter : waiters) {
            effects.add(new Effect.RecordsDeleted(waiter.token(), ErrorCode.NOT_LEADER_OR_FOLLOWER, -1));
        }
        waiters.clear();
    }

    long nextDeadlineMs() {
        long next = Long.MAX_VALUE;
        for (Waiter waiter : waiters) {
            next = Math.min(next, waiter.deadlineMs());
        }
        return next;
    }
}
