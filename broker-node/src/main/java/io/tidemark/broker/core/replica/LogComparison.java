package io.tidemark.broker.core.replica;

import io.tidemark.model.metadata.LeaderHistory;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand.IsrMember;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Compares the log of a leader with those of returning replicas, after the whole ISR was lost (B26). Only the leader's
 * own evidence says that its log is complete, and a restored snapshot of its disk has the same evidence.
 *
 * <pre>
 *   elected from outside the ISR, min ISR 1    commit nothing until a second replica joins, or for the lag limit
 *   claim, and nothing committed since         commit nothing, refuse producers; propose the replica once it is active
 *   claim, too late or not founded             answer that the logs diverge; the follower decides what to keep (B27)
 *   claim holds back commits for the lag limit the same
 *   claim not repeated within the lag limit    forget it
 * </pre>
 *
 * Giving way loses no exposed record. With {@link Claim#MORE} the follower has all that this leader had when the ISR
 * was lost, or else this leader has lost committed records already. With {@link Claim#LATER} the follower is a proven member
 * of the ELR. In both cases the high watermark does not move from the claim on.
 */
final class LogComparison {
    private static final long NO_DEADLINE = Long.MAX_VALUE;

    /** @param repeated true if the replica has made the claim since it was last proposed */
    private record Open(long brokerEpoch, long logStart, long untilMs, boolean repeated) {}

    private final LeaderState leader;
    private final LogView log;
    /** The accepted claims, by replica. With a {@link Claim} a follower states that its longer log should lead. */
    private final Map<Integer, Open> open = new TreeMap<>();
    /**
     * The broker epoch with which each replica was told to truncate. A delayed claim of that incarnation describes a
     * log that is gone.
     */
    private final Map<Integer, Long> declined = new TreeMap<>();

    /** Until this moment the leader waits for a second replica although its min ISR is 1; monotonic milliseconds. */
    private long aloneUntilMs = NO_DEADLINE;

    LogComparison(LeaderState leader) {
        this.leader = leader;
        this.log = leader.log();
    }

    /**
     * Called when the leader epoch begins. An epoch without an election, as at a change of the topic's mode, continues the wait.
     *
     * @param before null unless this replica has led until now
     */
    void begin(LeaderState before, long nowMs) {
        LeaderHistory history = leader.partition().history();
        int lossEpoch = history.lossOfIsrEpoch();
        if (history.endsBy(lossEpoch) && mayCommitAlone()) {
            aloneUntilMs = before != null && before.leaderEpoch() >= lossEpoch
                    ? before.comparison().aloneUntilMs
                    : nowMs + leader.settings().lagTimeMaxMs();
        }
    }

    private boolean mayCommitAlone() {
        PartitionState partition = leader.partition();
        return partition.isr().size() == 1
                && !partition.underMinIsr()
                && partition.replicas().size() > 1;
    }

    /** True while this leader waits for a second replica although its ISR reaches the min ISR. */
    boolean waitsForSecond() {
        return aloneUntilMs != NO_DEADLINE;
    }

    /** True while a replica with a longer log may still take over, so that new records would be discarded. */
    boolean givesWay() {
        return !open.isEmpty() || leader.isr() instanceof IsrState.GivingWay;
    }

    /** True while the high watermark must not move. */
    boolean holdsMark() {
        return waitsForSecond() || givesWay();
    }

    /** True while this leader commits nothing, and its log may turn out to be too short. */
    boolean undecided() {
        return holdsMark() || leader.partition().history().uncommittedFrom() >= 0;
    }

    /** Judges the claim of a follower. Returns true if the follower must keep its records and ask again. */
    boolean claimed(Claim claim, Fetch.OfFollower fetch, long nowMs) {
        int replica = fetch.replicaId();
        long brokerEpoch = fetch.clock().brokerEpoch();
        Open known = open.get(replica);
        if (known != null && known.brokerEpoch == brokerEpoch) {
            long untilMs = harmless(replica, fetch.logStart())
                    ? nowMs + leader.settings().lagTimeMaxMs()
                    : known.untilMs;
            open.put(replica, new Open(brokerEpoch, fetch.logStart(), untilMs, true));
            return true;
        }
        if (leader.isr() instanceof IsrState.GivingWay pending && pending.successor() == replica) {
            return true;
        }
        if (!Long.valueOf(brokerEpoch).equals(declined.get(replica)) && inTime() && founded(claim, fetch)) {
            long untilMs = nowMs + leader.settings().lagTimeMaxMs();
            open.put(replica, new Open(brokerEpoch, fetch.logStart(), untilMs, true));
            return true;
        }
        declined.put(replica, brokerEpoch);
        return false;
    }

    /**
     * True if the claim may stay open: it waits only for the controllers, and no second replica could commit without
     * it.
     */
    private boolean harmless(int replica, long logStart) {
        return !leader.partition().isEnoughByChoice(leader.isr().isr()) && keepsNothingDeleted(replica, logStart);
    }

    /** True if no record was committed since the loss of the ISR, and none is about to be. */
    private boolean inTime() {
        LeaderHistory history = leader.partition().history();
        if (history.uncommittedFrom() >= 0) {
            return true;
        }
        long start = leader.epochStart();
        return history.comparedBefore() >= 0
                && log.endBefore(history.comparedBefore()) == start
                && (log.stagedEnd() == start || (holdsMark() && log.highWatermark() <= start));
    }

    /** True if the claim is about all that this log had when the ISR was lost, and the replica may lead with it. */
    private boolean founded(Claim claim, Fetch.OfFollower fetch) {
        int lossEpoch = leader.partition().history().comparedBefore();
        int replica = fetch.replicaId();
        return fetch.lastFetchedEpoch() < leader.leaderEpoch()
                && log.epochs()
                                .endOffsetFor(fetch.lastFetchedEpoch(), log.writtenEnd())
                                .offset()
                        == log.endBefore(lossEpoch)
                && !leader.isr().inMaximalIsr(replica)
                && (claim == Claim.MORE || proven(replica));
    }

    private boolean proven(int replica) {
        return leader.partition().eligible().contains(replica);
    }

    /** Deletions wait for the ELR (R3.26). Any other replica must store this log start before it may lead. */
    private boolean keepsNothingDeleted(int replica, long logStart) {
        return logStart >= leader.deletedTo() || proven(replica);
    }

    /**
     * Returns a replica to propose as the leader, once for each time that it makes its claim; null if there is none.
     */
    IsrMember takeSuccessor() {
        for (Map.Entry<Integer, Open> entry : open.entrySet()) {
            Open claim = entry.getValue();
            BrokerView broker = leader.brokers().get(entry.getKey());
            if (claim.repeated
                    && broker != null
                    && broker.active()
                    && broker.epoch() == claim.brokerEpoch
                    && keepsNothingDeleted(entry.getKey(), claim.logStart)) {
                entry.setValue(new Open(claim.brokerEpoch, claim.logStart, claim.untilMs, false));
                return new IsrMember(entry.getKey(), claim.brokerEpoch);
            }
        }
        return null;
    }

    /** Ends the waits that time or newer metadata have made pointless. */
    void review(long nowMs) {
        if (nowMs >= aloneUntilMs || !mayCommitAlone()) {
            aloneUntilMs = NO_DEADLINE;
        }
        if (open.isEmpty()) {
            return;
        }
        for (int replica : List.copyOf(open.keySet())) {
            Open claim = open.get(replica);
            BrokerView broker = leader.brokers().get(replica);
            if (broker == null
                    || broker.epoch() > claim.brokerEpoch
                    || (nowMs >= claim.untilMs && !harmless(replica, claim.logStart))) {
                declined.put(replica, claim.brokerEpoch);
                open.remove(replica);
            } else if (nowMs >= claim.untilMs) {
                open.remove(replica);
            }
        }
    }

    long nextDeadlineMs() {
        long next = aloneUntilMs;
        if (!open.isEmpty()) {
            for (Open claim : open.values()) {
                next = Math.min(next, claim.untilMs);
            }
        }
        return next;
    }
}
