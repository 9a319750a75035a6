package io.tidemark.broker.core.replica;

import io.tidemark.model.metadata.ErrorCode;

/**
 * Handles DeleteRecords at the leader of one epoch (R3.26): raises this log's start at once, and answers when the low
 * watermark has reached the requested offset. The low watermark is the lowest durable log start of all replicas that
 * count: after any crash each of them starts there or above.
 */
final class RecordDeletions {
    private final LeaderState leader;
    private final LogView log;
    private final ClientLease lease;
    private final Watchers watchers;
    private final DeletionWaiters waiters = new DeletionWaiters();

    RecordDeletions(LeaderState leader, ClientLease lease, Watchers watchers) {
        this.leader = leader;
        this.log = leader.log();
        this.lease = lease;
        this.watchers = watchers;
    }

    /** Deletes up to the high watermark at most. */
    void giveUp(ReplicaEvent.RecordsGivenUp request, long nowMs, Effects effects) {
        long target = request.offset() == -1 ? log.highWatermark() : request.offset();
        ErrorCode error = lease.error(-1, nowMs);
        if (error == ErrorCode.NONE && (target < 0 || target > log.highWatermark())) {
            error = ErrorCode.OFFSET_OUT_OF_RANGE;
        }
        if (error != ErrorCode.NONE) {
            effects.add(new Effect.RecordsDeleted(request.token(), error, -1));
            return;
        }
        raiseStart(target, effects);
        long earliestMs = leader.followers().isEmpty() ? nowMs + LeaderAppends.OWN_WRITE_MS : Long.MIN_VALUE;
        waiters.await(request.token(), target, Math.max(request.deadlineMs(), earliestMs));
        answerReached(effects);
    }

    void raiseStart(long target, Effects effects) {
        if (target > log.logStart()) {
            log.logStart(target);
            effects.add(new Effect.RaiseLogStart(target));
            effects.add(new Effect.StoreLogStart(target));
            watchers.startMoved(effects);
        }
    }

    /** Called whenever the low watermark may have moved. */
    void answerReached(Effects effects) {
        if (!waiters.isEmpty()) {
            long low = lowWatermark();
            leader.deletedTo(low);
            waiters.reached(low, effects);
        }
    }

    /** The low watermark; -1 while a replica that counts has not reported its log start. */
    private long lowWatermark() {
        long low = log.storedStart();
        for (FollowerProgress follower : leader.followers().values()) {
            if (counts(follower.id)) {
                low = Math.min(low, follower.logStart());
            }
        }
        return low;
    }

    /** True if the replica's broker is active, or could return and lead without having received the deletion. */
    private boolean counts(int replica) {
        BrokerView view = leader.brokers().get(replica);
        return view != null && view.active()
                || leader.isr().inMaximalIsr(replica)
                || leader.partition().elr().contains(replica);
    }

    void expire(long nowMs, Effects effects) {
        waiters.expire(nowMs, effects);
    }

    long nextDeadlineMs() {
        return waiters.nextDeadlineMs();
    }

    /** The leadership ends: the requests fail, because only the next leader sees what the other replicas delete. */
    void abandon(Effects effects) {
        waiters.abandon(effects);
    }
}
