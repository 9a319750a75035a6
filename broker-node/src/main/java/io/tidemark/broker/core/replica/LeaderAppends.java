package io.tidemark.broker.core.replica;

import io.tidemark.model.ProducerVerdict;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.RackText;
import java.util.List;

/**
 * Decides at the leader of one epoch which produce requests are appended, at which offset, and when they are
 * acknowledged: with acks=0 and 1 once written, with acks=all once the high watermark has passed them.
 */
final class LeaderAppends {
    /** R5.11: a request that waits for no other replica has at least this long, whatever its timeout. */
    static final long OWN_WRITE_MS = 1_000;

    private final LeaderState leader;
    private final LogView log;
    private final ClientLease lease;
    private final ProduceWaiters waiters = new ProduceWaiters();
    private final RecentAppends recentAppends = new RecentAppends();
    private final Overtaking overtaking;

    LeaderAppends(LeaderState leader, ClientLease lease, Overtaking overtaking) {
        this.overtaking = overtaking;
        this.leader = leader;
        this.log = leader.log();
        this.lease = lease;
    }

    /**
     * R5.3, R5.10, R5.31, B6, B26: refuses the request, or stages its batches and waits; a duplicate is not staged again.
     */
    void produce(ReplicaEvent.ProduceRequested request, long nowMs, Effects effects) {
        boolean all = request.acks() == -1;
        if (all && leader.underMinIsr()) {
            overtaking.refused(nowMs);
            refuse(request.token(), ErrorCode.NOT_ENOUGH_REPLICAS, lack(), effects);
        } else if (leader.comparison().waitsForSecond()
                && request.acks() != ReplicaEvent.ProduceRequested.ACKS_NOBODY) {
            // After another election, nobody could tell that a record of this epoch was never committed.
            overtaking.refused(nowMs);
            refuse(
                    request.token(),
                    ErrorCode.NOT_ENOUGH_REPLICAS,
                    "the whole ISR was lost, and the leader waits for a second replica to compare their logs",
                    effects);
        } else if (leader.comparison().givesWay() && request.acks() != ReplicaEvent.ProduceRequested.ACKS_NOBODY) {
            refuse(
                    request.token(),
                    ErrorCode.NOT_LEADER_OR_FOLLOWER,
                    "a replica with a longer log is about to lead",
                    effects);
        } else if (!all && request.acks() != ReplicaEvent.ProduceRequested.ACKS_NOBODY && !lease.serves(nowMs)) {
            refuse(request.token(), ErrorCode.NOT_LEADER_OR_FOLLOWER, ClientLease.RAN_OUT, effects);
        } else if (request.verdict() instanceof ProducerVerdict.Refused refused) {
            // Another broker may lead by now, and have the batches that are missing here.
            boolean current = lease.serves(nowMs);
            refuse(
                    request.token(),
                    current ? error(refused) : ErrorCode.NOT_LEADER_OR_FOLLOWER,
                    current ? refused.message() : ClientLease.RAN_OUT,
                    effects);
        } else if (all
                && request.verdict() instanceof ProducerVerdict.Midway batch
                && overtaking.sendsBack(batch, nowMs)) {
            // Every client retries after this error, and keeps its sequence.
            refuse(request.token(), ErrorCode.NOT_ENOUGH_REPLICAS, Overtaking.SEND_AGAIN, effects);
        } else if (request.verdict() instanceof ProducerVerdict.Duplicate duplicate) {
            await(request, duplicate.lastOffset() + 1, duplicate.firstOffset(), nowMs, effects);
        } else {
            long base = log.stagedEnd();
            recentAppends.note(base, nowMs);
            log.stage(base + request.offsets());
            effects.add(new Effect.Stage(request.token(), base, leader.leaderEpoch()));
            await(request, base + request.offsets(), base, nowMs, effects);
        }
    }

    private String lack() {
        PartitionState partition = leader.partition();
        List<Integer> isr = leader.isr().isr();
        return isr.size() < partition.minIsr()
                ? "ISR " + isr + " is below the min ISR of " + partition.minIsr()
                : "ISR " + isr + " is " + RackText.lack(partition);
    }

    private static ErrorCode error(ProducerVerdict.Refused refused) {
        if (refused instanceof ProducerVerdict.TransactionOpen) {
            return ErrorCode.INVALID_TXN_STATE;
        }
        return refused instanceof ProducerVerdict.InvalidEpoch
                ? ErrorCode.INVALID_PRODUCER_EPOCH
                : ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER;
    }

    private void await(ReplicaEvent.ProduceRequested request, long required, long base, long nowMs, Effects effects) {
        // B25: a leader that is about to hand over acknowledges only what its successor has.
        if (request.acks() == -1 || request.acks() == 1 && leader.handOver() != null) {
            awaitCommit(request.token(), required, base, request.deadlineMs(), nowMs, effects);
        } else if (required <= log.end()) {
            effects.add(new Effect.ProduceAnswered(request.token(), ErrorCode.NONE, base, log.logStart(), null));
        } else {
            waiters.awaitWrite(request.token(), required, base);
        }
    }

    /** Answers a request with {@code base} once the high watermark has reached {@code required}. */
    void awaitCommit(long token, long required, long base, long deadlineMs, long nowMs, Effects effects) {
        long earliestMs = leader.isr().maximalSize() == 1 ? nowMs + OWN_WRITE_MS : Long.MIN_VALUE;
        waiters.awaitMark(token, required, base, Math.max(deadlineMs, earliestMs));
        if (required <= log.highWatermark()) {
            markReached(effects);
        }
    }

    private static void refuse(long token, ErrorCode error, String message, Effects effects) {
        effects.add(new Effect.ProduceAnswered(token, error, -1, -1, message));
    }

    /** All records below {@code end} are written. */
    void written(long end, Effects effects) {
        waiters.written(end, log.logStart(), effects);
    }

    /**
     * R5.11: answers the requests that the high watermark has reached. Whether the ISR reaches the min ISR is decided
     * now.
     */
    void markReached(Effects effects) {
        ErrorCode verdict = leader.partition().minIsr() <= leader.isr().maximalSize()
                        && !leader.partition().lacksRacks()
                ? ErrorCode.NONE
                : ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND;
        waiters.markReached(log.highWatermark(), log.logStart(), verdict, effects);
    }

    long appendedMs(long offset) {
        return recentAppends.appendedMs(offset);
    }

    void expire(long nowMs, Effects effects) {
        waiters.expire(nowMs, effects);
    }

    long nextDeadlineMs() {
        return waiters.nextDeadlineMs();
    }

    /**
     * The leadership ends: waiting requests fail, because this replica cannot know whether their appends will survive.
     */
    void abandon(Effects effects) {
        waiters.abandon(effects);
    }
}
