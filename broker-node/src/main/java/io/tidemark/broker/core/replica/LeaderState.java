package io.tidemark.broker.core.replica;

import io.tidemark.model.Check;
import io.tidemark.model.metadata.PartitionState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Holds what all parts of a leader share for one leader epoch: the log, the metadata applied, the progress of each
 * follower, and the ISR.
 */
final class LeaderState {
    /** Followers that do not catch up within this time are no better leaders. */
    private static final long HAND_OVER_MS = 3_000;

    private final ReplicaSettings settings;
    private final LogView log;
    private final int leaderEpoch;
    /**
     * Log end offset when this leader epoch began. Records below it are of earlier epochs, records at or above it of
     * this one (R2.13).
     */
    private final long epochStart;
    /** The offset below which this replica knew its records to be committed when the epoch began. */
    private final long committedAtStart;

    private final Map<Integer, FollowerProgress> followers = new HashMap<>();
    /**
     * Offset up to which clients may have been told that records are deleted, by this leader or an earlier one (R3.26).
     * It begins as the log start at the beginning of the epoch: below that, this log cannot show either whether a
     * follower's log is the same.
     */
    private long deletedTo;

    private PartitionState partition;
    private Map<Integer, BrokerView> brokers;
    private IsrState isr;
    private final SlowReplicas slow;
    private final LogComparison comparison;
    private final MoveTrial trial;

    /** Null unless this leader wants to give up its leadership. */
    private HandOver handOver;

    /** @param acknowledgedTo records below this offset may have been acknowledged with acks=1 before they were replicated */
    record HandOver(long acknowledgedTo, String reason, long untilMs) {}

    LeaderState(ReplicaSettings settings, LogView log, PartitionState partition, Map<Integer, BrokerView> brokers) {
        this.settings = settings;
        this.slow = new SlowReplicas(settings.lagTimeMaxMs());
        this.log = log;
        this.partition = partition;
        this.brokers = brokers;
        this.leaderEpoch = partition.leaderEpoch();
        Check.that(log.end() == log.stagedEnd(), "nothing is staged across epochs", log.end(), log.stagedEnd());
        this.epochStart = log.end();
        this.committedAtStart = log.knownCommitted();
        this.deletedTo = log.logStart();
        this.isr = new IsrState.Committed(partition.isr());
        this.comparison = new LogComparison(this);
        this.trial = new MoveTrial(this);
    }

    /**
     * Takes over what this replica knew of the followers {@code before}, in the leadership that ends now (null if
     * none). R4.15 as restricted by B20: log end offsets survive only a re-election into the very next epoch.
     */
    void adoptFollowers(LeaderState before, long nowMs) {
        boolean reelected = before != null && leaderEpoch == before.leaderEpoch + 1;
        for (int replica : partition.replicas()) {
            if (replica == self()) {
                continue;
            }
            // R6.40, D7: outside the ISR, a new epoch may stand for a new log.
            FollowerProgress known =
                    reelected && partition.isr().contains(replica) ? before.followers.get(replica) : null;
            FollowerProgress progress = known != null ? known : new FollowerProgress(replica);
            boolean member = partition.isr().contains(replica);
            if (known != null) {
                progress.reelected(member, log.end(), nowMs);
            } else {
                progress.reset(member, nowMs);
            }
            followers.put(replica, progress);
        }
    }

    long committedAtStart() {
        return committedAtStart;
    }

    ReplicaSettings settings() {
        return settings;
    }

    int self() {
        return settings.self();
    }

    LogView log() {
        return log;
    }

    int leaderEpoch() {
        return leaderEpoch;
    }

    long epochStart() {
        return epochStart;
    }

    long deletedTo() {
        return deletedTo;
    }

    /** Every replica that counts has reported a log start at or above {@code lowWatermark}. */
    void deletedTo(long lowWatermark) {
        deletedTo = Math.max(deletedTo, lowWatermark);
    }

    // ---- metadata ----

    /** The partition as of the last metadata applied. */
    PartitionState partition() {
        return partition;
    }

    /** The brokers of the replicas as of the last metadata applied, by id; unregistered brokers are missing. */
    Map<Integer, BrokerView> brokers() {
        return brokers;
    }

    void brokers(Map<Integer, BrokerView> views) {
        brokers = views;
    }

    /** R2.42: a higher partition epoch within the same leader epoch replaces whatever is pending. */
    void committed(PartitionState newer, long nowMs) {
        List<Integer> before = isr.isr();
        partition = newer;
        handOver = null;
        isr = new IsrState.Committed(newer.isr());
        alignFollowers();
        for (int member : newer.isr()) {
            if (member != self() && !before.contains(member)) {
                // The new member may be far behind the log end offset: it joined at a high watermark that the min ISR
                // holds back (R2.13).
                followers.get(member).joined(nowMs);
            }
        }
    }

    /** R2.44: add what is missing, then remove what has gone. */
    private void alignFollowers() {
        for (int replica : partition.replicas()) {
            if (replica != self()) {
                followers.computeIfAbsent(replica, FollowerProgress::new);
            }
        }
        followers.keySet().removeIf(replica -> !partition.replicas().contains(replica));
    }

    // ---- ISR ----

    IsrState isr() {
        return isr;
    }

    /** Called by {@link IsrProposals} only. */
    void isr(IsrState newer) {
        isr = newer;
    }

    boolean underMinIsr() {
        return !partition.isEnough(isr.isr());
    }

    LogComparison comparison() {
        return comparison;
    }

    // ---- slow replicas ----

    SlowReplicas slow() {
        return slow;
    }

    MoveTrial trial() {
        return trial;
    }

    /** Null unless this leader has found itself slow in the present partition epoch (B25). */
    HandOver handOver() {
        return handOver;
    }

    /** When a hand-over that was not proposed yet is given up; {@link Long#MAX_VALUE} if there is none. */
    long handOverEndsMs() {
        return handOver == null || isr instanceof IsrState.HandingOver ? Long.MAX_VALUE : handOver.untilMs;
    }

    /** Followers cannot fetch while this leader stands still, so a hand-over waits for two more such pauses. */
    void wasLate(long lateMs, long nowMs) {
        if (handOver != null && nowMs + 2 * lateMs > handOver.untilMs) {
            handOver = new HandOver(handOver.acknowledgedTo, handOver.reason, nowMs + 2 * lateMs);
        }
    }

    /** Lets slow replicas return, and gives up a hand-over, if that is due. */
    void reviewSlow(long nowMs) {
        slow.review(partition, brokers, nowMs);
        if (nowMs >= handOverEndsMs()) {
            handOver = null;
        }
    }

    /** RK8: how much later than the others this replica may be for its distance; milliseconds. */
    long distanceAllowanceMs(Integer replica) {
        return settings.distances().allowanceMs(partition.racks(), replica);
    }

    /** B24: true if the ISR can do without this replica. */
    boolean dispensable(int replica) {
        return slow.dispensable(replica, partition, brokers);
    }

    /** Marks a replica to leave the ISR, which may be this one. Returns false if the ISR cannot do without it now. */
    boolean foundSlow(int replica, SlowReplicas.Kind kind, String reason, long nowMs) {
        if (isr.proposal() != null || handOver != null || !dispensable(replica)) {
            return false;
        }
        if (replica == self()) {
            handOver = new HandOver(log.stagedEnd(), reason, nowMs + HAND_OVER_MS);
        } else {
            slow.found(brokers.get(replica), partition, kind, reason, nowMs);
        }
        return true;
    }

    // ---- followers ----

    /** Progress of every other replica, by broker id. */
    Map<Integer, FollowerProgress> followers() {
        return followers;
    }

    /** R4.13. */
    boolean caughtUp(FollowerProgress follower, long nowMs) {
        return follower.caughtUp(log.writtenEnd(), nowMs, settings.lagTimeMaxMs());
    }

    /**
     * True if the high watermark waits for this follower: it is in the ISR, may have joined it already, or waits to
     * join.
     */
    boolean holdsMark(FollowerProgress follower, long nowMs) {
        return isr.inMaximalIsr(follower.id) || waitsToJoin(follower, nowMs);
    }

    /**
     * R3.2: true if the follower keeps up and may join. The high watermark waits for it, because under load it could
     * never reach it otherwise.
     */
    private boolean waitsToJoin(FollowerProgress follower, long nowMs) {
        return !slow.keepsOut(follower.id)
                && !trial.keepsOut(follower.id)
                && caughtUp(follower, nowMs)
                && JoinRules.eligible(brokers.get(follower.id), follower);
    }

    /** The reason why a replica outside the ISR is not proposed for it (R2.11). */
    Explanation.Absence obstacle(FollowerProgress follower, Refusals refusals, long nowMs) {
        if (slow.keepsOut(follower.id)) {
            return slow.absence(follower.id);
        }
        Explanation.Absence obstacle = JoinRules.obstacle(
                brokers.get(follower.id),
                follower,
                log.highWatermark(),
                epochStart,
                deletedTo,
                settings.lagTimeMaxMs(),
                refusals,
                nowMs);
        return obstacle == Explanation.Absence.NONE && trial.keepsOut(follower.id)
                ? Explanation.Absence.ON_TRIAL
                : obstacle;
    }
}
