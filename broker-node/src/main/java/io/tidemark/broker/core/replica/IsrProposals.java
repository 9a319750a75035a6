package io.tidemark.broker.core.replica;

import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.QuorumCommand;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Proposes ISR changes to the controllers for the leader of one epoch, one at a time, and takes each through the states
 * at {@link IsrState}.
 */
final class IsrProposals {
    /** The time between two looks at whether the session of a silent joiner fetches again; milliseconds. */
    private static final long SILENT_JOINER_MS = 1_000;

    private final LeaderState leader;
    private final ReplicaSettings settings;
    private final LogView log;
    private final LeaderHighWatermark mark;
    private final Refusals refusals = new Refusals();
    private final ProposalMaker proposals;
    /** Index up to which this broker has applied the metadata log. */
    private long appliedIndex;
    /**
     * Partition epoch after the last accepted report, so that controllers that store no floor do not get the same
     * report twice.
     */
    private int reportedAt = -1;
    /** A refused shrink is not proposed again before this moment; monotonic milliseconds. */
    private long shrinkNotBeforeMs = FollowerProgress.NEVER;
    /** Until this moment lagging members may stay, because this broker itself was late; monotonic milliseconds. */
    private long allowanceUntilMs = FollowerProgress.NEVER;

    /** Until this moment a follower that joins may end the state "recovering"; monotonic milliseconds. */
    private final long joinersAwaitedUntilMs;

    IsrProposals(LeaderState leader, LeaderHighWatermark mark, long appliedIndex, long nowMs) {
        this.joinersAwaitedUntilMs = nowMs + leader.settings().lagTimeMaxMs();
        this.leader = leader;
        this.settings = leader.settings();
        this.log = leader.log();
        this.mark = mark;
        this.proposals = new ProposalMaker(leader);
        this.appliedIndex = appliedIndex;
    }

    /** What the controllers refused. */
    Refusals refusals() {
        return refusals;
    }

    /** The eligibility of brokers may have changed, so refused joiners may be proposed again. */
    void eligibilityChanged() {
        refusals.clear();
    }

    /** B3: an accepted change takes effect only once the image has reached it. */
    void feedReached(long index) {
        appliedIndex = Math.max(appliedIndex, index);
        Proposal pending = leader.isr().proposal();
        if (pending != null
                && pending.acceptedBy(appliedIndex)
                && pending.acceptedPartitionEpoch() == leader.partition().partitionEpoch()) {
            // The controller found nothing to change (R7.53); a higher PE comes as metadata.
            leader.isr(new IsrState.Committed(pending.acceptedIsr()));
        }
    }

    // ---- proposals ----

    /**
     * Proposes all replicas that may join the ISR, in one expansion (R2.11, B9, O10). Outside a fetch only replicas
     * that still fetch may join (B14).
     */
    void proposeJoiners(long nowMs, Effects effects) {
        if (!(leader.isr() instanceof IsrState.Committed)) {
            return;
        }
        List<Integer> joiners = new ArrayList<>();
        for (int replica : leader.partition().replicas()) {
            FollowerProgress follower = leader.followers().get(replica);
            if (follower != null
                    && !leader.isr().isr().contains(replica)
                    && leader.obstacle(follower, refusals, nowMs) == Explanation.Absence.NONE) {
                joiners.add(replica);
            }
        }
        if (joiners.isEmpty()) {
            return;
        }
        List<Integer> wanted = new ArrayList<>(leader.isr().isr());
        wanted.addAll(joiners);
        Proposal proposal = propose(wanted, "replicas " + joiners + " have caught up", nowMs);
        leader.isr(new IsrState.PendingExpand(leader.isr().isr(), joiners, proposal));
        effects.say(
                "expanding ISR from %s to %s: the new members have reached the high watermark %d",
                leader.isr().isr(), wanted, log.highWatermark());
        send(proposal, effects);
    }

    /** Proposes to remove lagging members, each at its own deadline (R2.17, R2.18, B7), or else a slow one (B24). */
    void proposeShrink(long nowMs, Effects effects) {
        if (!(leader.isr() instanceof IsrState.Committed) || nowMs < shrinkNotBeforeMs) {
            return;
        }
        List<Integer> leavers = new ArrayList<>();
        StringBuilder why = new StringBuilder();
        for (int member : leader.isr().isr()) {
            FollowerProgress follower = leader.followers().get(member);
            if (follower != null && !leader.caughtUp(follower, nowMs) && nowMs >= leavesAtMs(follower)) {
                leavers.add(member);
                why.append(why.length() == 0 ? "" : ", ")
                        .append("replica ")
                        .append(member)
                        .append(" at ")
                        .append(follower.end())
                        .append(" last caught up ")
                        .append(nowMs - follower.lastCaughtUpMs())
                        .append(" ms ago");
            }
        }
        for (int member : leader.isr().isr()) {
            if (leavers.isEmpty() && leader.slow().keepsOut(member)) {
                leavers.add(member);
                why.append(leader.slow().reason(member));
            }
        }
        if (leavers.isEmpty()) {
            return;
        }
        List<Integer> wanted = new ArrayList<>(leader.isr().isr());
        wanted.removeAll(leavers);
        Proposal proposal = propose(wanted, why.toString(), nowMs);
        leader.isr(new IsrState.PendingShrink(leader.isr().isr(), leavers, proposal));
        effects.say(
                "shrinking ISR from %s to %s: high watermark %d, log end offset %d, %s",
                leader.isr().isr(), wanted, log.highWatermark(), log.end(), why);
        send(proposal, effects);
    }

    /** B25: asks for another leader, once all members have every record that this one has acknowledged. */
    void proposeHandOver(long nowMs, Effects effects) {
        LeaderState.HandOver wish = leader.handOver();
        if (wish == null || !(leader.isr() instanceof IsrState.Committed)) {
            return;
        }
        List<Integer> successors = new ArrayList<>();
        for (int member : leader.isr().isr()) {
            FollowerProgress follower = leader.followers().get(member);
            if (follower != null) {
                if (follower.end() < wish.acknowledgedTo()) {
                    return;
                }
                successors.add(member);
            }
        }
        successors.sort(Comparator.comparingLong(
                member -> -leader.followers().get(member).end()));
        successors.add(leader.self());
        Proposal proposal = propose(
                successors,
                QuorumCommand.IsrProposal.Kind.HAND_OVER,
                QuorumCommand.IsrProposal.slow(leader.self(), wish.reason()),
                nowMs);
        leader.isr(new IsrState.HandingOver(leader.isr().isr(), proposal));
        effects.say(
                "asks for another leader, because %s; check the disk, network and load of this machine", wish.reason());
        send(proposal, effects);
    }

    /** B26: asks that a replica leads which has returned with records that this leader lacks. */
    void proposeLongerLog(long nowMs, Effects effects) {
        if (!leader.comparison().givesWay() || !(leader.isr() instanceof IsrState.Committed)) {
            return;
        }
        QuorumCommand.IsrMember successor = leader.comparison().takeSuccessor();
        if (successor == null) {
            return;
        }
        String reason = "replica " + successor.brokerId() + " has returned with a longer log; the log of broker "
                + leader.self() + " ended at offset " + leader.epochStart() + " when it was elected";
        Proposal proposal = proposals.longerLog(successor, reason, nowMs);
        leader.isr(new IsrState.GivingWay(leader.isr().isr(), successor.brokerId(), proposal));
        effects.say("asks for another leader: %s", reason);
        send(proposal, effects);
    }

    /**
     * B7: this broker was late by {@code lateMs}, so fetches that members have sent may still be unread. A delay below
     * a tenth of the lag limit is ignored: the limit itself allows for it.
     */
    void wasLate(long lateMs, long nowMs) {
        if (lateMs > settings.lagTimeMaxMs() / 10) {
            allowanceUntilMs = nowMs + lateMs;
        }
    }

    /**
     * When a lagging member leaves the ISR. The allowance for a late leader is at most one more lag limit, even if the
     * leader is always late.
     */
    private long leavesAtMs(FollowerProgress follower) {
        long deadline = follower.lagDeadlineMs(settings.lagTimeMaxMs()) + 1;
        return Math.max(deadline, Math.min(allowanceUntilMs, deadline + settings.lagTimeMaxMs()));
    }

    /**
     * B1, rule 4: reports the floor of an ISR below the min ISR if the controllers do not know it, because this leader
     * did not propose that ISR.
     */
    void proposeReport(long nowMs, Effects effects) {
        if (!(leader.isr() instanceof IsrState.Committed)
                || !leader.underMinIsr()
                || leader.partition().floor().kind() != Floor.Kind.UNKNOWN
                || leader.partition().partitionEpoch() == reportedAt) {
            return;
        }
        Proposal report = propose(
                leader.isr().isr(),
                QuorumCommand.IsrProposal.Kind.REPORT,
                (leader.isr().isr().size() < leader.partition().minIsr() ? "below the min ISR" : "in too few racks")
                        + ", high watermark " + log.highWatermark(),
                nowMs);
        leader.isr(new IsrState.Reporting(leader.isr().isr(), report));
        send(report, effects);
    }

    /** R2.41: any change of the ISR ends the state "recovering". A leader that stays alone proposes its ISR unchanged. */
    void proposeRecovered(long nowMs, Effects effects) {
        if (nowMs >= recoveredDueMs(nowMs)) {
            Proposal proposal = propose(leader.isr().isr(), "the leader has recovered", nowMs);
            leader.isr(new IsrState.Reporting(leader.isr().isr(), proposal));
            send(proposal, effects);
        }
    }

    private long recoveredDueMs(long nowMs) {
        if (!leader.partition().recovering() || !(leader.isr() instanceof IsrState.Committed)) {
            return Long.MAX_VALUE;
        }
        return leader.followers().isEmpty() ? nowMs : Math.max(nowMs, joinersAwaitedUntilMs);
    }

    /**
     * Proposes the committed ISR again, marked as a cancellation, so that the partition epoch moves (B9); the joiners
     * count until it has moved.
     */
    private void cancel(List<Integer> joiners, String reason, long nowMs, Effects effects) {
        Proposal cancel = propose(leader.isr().isr(), QuorumCommand.IsrProposal.Kind.CANCEL, reason, nowMs);
        leader.isr(new IsrState.Cancelling(leader.isr().isr(), joiners, cancel));
        send(cancel, effects);
    }

    private Proposal propose(List<Integer> wanted, String reason, long nowMs) {
        return propose(wanted, QuorumCommand.IsrProposal.Kind.CHANGE, reason, nowMs);
    }

    private Proposal propose(List<Integer> wanted, QuorumCommand.IsrProposal.Kind kind, String reason, long nowMs) {
        if (!leader.partition().isEnough(wanted)) {
            mark.holdAt(proposals.floorOffset());
        }
        return proposals.make(wanted, kind, reason, nowMs);
    }

    private static void send(Proposal proposal, Effects effects) {
        effects.add(new Effect.SendAlter(proposal.number, proposal.request));
    }

    // ---- answers ----

    /**
     * Handles the controllers' answer to a proposal (R2.30-R2.34 with B3, B9, B19).
     *
     * @return true if the controllers accepted the pending change; it has also taken effect if this broker has applied
     *     the metadata that far
     */
    boolean answered(ReplicaEvent.AlterAnswered answer, long nowMs, Effects effects) {
        Proposal pending = leader.isr().proposal();
        if (pending == null || pending.number != answer.proposal()) {
            return false;
        }
        if (answer.error() == ErrorCode.NONE) {
            return accepted(pending, answer);
        }
        effects.say("the controllers refused an ISR change (%s): %s", pending.request.reason(), answer.error());
        effects.add(new Effect.Happened(Effect.Happening.ISR_UPDATE_REFUSED));
        refusals.noted(pending.request, answer.error(), nowMs);
        switch (answer.error()) {
            case UNKNOWN_TOPIC_OR_PARTITION,
                    UNKNOWN_TOPIC_ID,
                    FENCED_LEADER_EPOCH,
                    INVALID_UPDATE_VERSION,
                    INVALID_REQUEST,
                    NEW_LEADER_ELECTED -> {
                // R2.32: newer metadata is about to arrive and will replace the pending change.
            }
            case INELIGIBLE_REPLICA -> refused(pending, nowMs, effects);
            default -> pending.resendAt(nowMs + settings.alterRetryMs());
        }
        return false;
    }

    private boolean accepted(Proposal pending, ReplicaEvent.AlterAnswered answer) {
        if (answer.leaderEpoch() != leader.leaderEpoch()
                || answer.partitionEpoch() < leader.partition().partitionEpoch()) {
            return false;
        }
        if (leader.isr() instanceof IsrState.Reporting) {
            reportedAt = answer.partitionEpoch();
        }
        pending.accepted(answer.index(), answer.partitionEpoch(), answer.isr());
        feedReached(appliedIndex);
        return true;
    }

    /**
     * R2.33: the refused attempt changed nothing. The joiners are released only if no earlier attempt can still take
     * effect (B9, B19).
     */
    private void refused(Proposal pending, long nowMs, Effects effects) {
        if (leader.isr() instanceof IsrState.PendingExpand expand) {
            for (int joiner : expand.joiners()) {
                refusals.bar(joiner, nowMs + settings.refusedRetryMs());
            }
            if (pending.everyAttemptAnswered()) {
                leader.isr(new IsrState.Committed(expand.isr()));
                // The high watermark may have waited for a joiner that can no longer hold it (R3.5, S5).
                mark.advance(nowMs, effects);
            } else {
                cancel(
                        expand.joiners(),
                        "cancels the refused expansion by " + expand.joiners()
                                + ", since an earlier attempt has no answer yet",
                        nowMs,
                        effects);
            }
        } else if (leader.isr() instanceof IsrState.PendingShrink shrink && mark.held()) {
            // Only a higher partition epoch lets the high watermark rise again.
            shrinkNotBeforeMs = nowMs + settings.refusedRetryMs();
            cancel(
                    List.of(),
                    "cancels the refused shrink by " + shrink.leavers() + ", which holds back the high watermark",
                    nowMs,
                    effects);
        } else if (leader.isr() instanceof IsrState.PendingShrink && pending.everyAttemptAnswered()) {
            leader.isr(new IsrState.Committed(leader.isr().isr()));
            shrinkNotBeforeMs = nowMs + settings.refusedRetryMs();
        } else {
            pending.resendAt(nowMs + settings.refusedRetryMs());
        }
    }

    /** B9: an attempt ended without an answer, and may still take effect. */
    void outcomeUnknown(long proposal, long nowMs) {
        Proposal pending = leader.isr().proposal();
        if (pending != null && pending.number == proposal) {
            pending.outcomeUnknown(nowMs + settings.alterRetryMs());
        }
    }

    // ---- time ----

    /** Sends the pending proposal again if that is due. */
    void resend(long nowMs, Effects effects) {
        Proposal pending = leader.isr().proposal();
        if (pending != null && pending.resendAtMs() <= nowMs) {
            pending.sent();
            send(pending, effects);
        }
    }

    /**
     * The next moment at which a proposal must be made or sent again, or a follower stops keeping up;
     * {@link Long#MAX_VALUE} if none.
     */
    long nextDeadlineMs(long nowMs) {
        long next = Math.min(refusals.nextMs(nowMs), recoveredDueMs(nowMs));
        for (FollowerProgress follower : leader.followers().values()) {
            if (leader.slow().keepsOut(follower.id)
                    && leader.isr() instanceof IsrState.Committed
                    && leader.isr().inMaximalIsr(follower.id)) {
                next = Math.min(next, Math.max(nowMs, shrinkNotBeforeMs));
            }
            if (follower.end() == log.writtenEnd()) {
                next = Math.min(next, nextLookAtJoinerMs(follower, nowMs));
                continue;
            }
            long deadline = follower.lagDeadlineMs(settings.lagTimeMaxMs()) + 1;
            if (leader.isr() instanceof IsrState.Committed && leader.isr().isr().contains(follower.id)) {
                next = Math.min(next, Math.max(leavesAtMs(follower), shrinkNotBeforeMs));
            } else if (!leader.isr().inMaximalIsr(follower.id) && log.highWatermark() < log.end() && deadline > nowMs) {
                // A replica outside the ISR stops holding back the high watermark once it no longer keeps up (O14).
                next = Math.min(next, deadline);
            }
        }
        Proposal pending = leader.isr().proposal();
        return pending == null ? next : Math.min(next, pending.resendAtMs());
    }

    /**
     * B14: a replica may lack nothing for the ISR but a session that fetches. When that session goes on, it does not name
     * an idle partition, and so causes no event here. If the ISR is not enough, no record would ever wake the partition.
     */
    private long nextLookAtJoinerMs(FollowerProgress follower, long nowMs) {
        if (!(leader.isr() instanceof IsrState.Committed) || leader.isr().inMaximalIsr(follower.id)) {
            return Long.MAX_VALUE;
        }
        Explanation.Absence obstacle = leader.obstacle(follower, refusals, nowMs);
        boolean waits = obstacle == Explanation.Absence.SILENT || obstacle == Explanation.Absence.NONE;
        return waits ? (Math.floorDiv(nowMs, SILENT_JOINER_MS) + 1) * SILENT_JOINER_MS : Long.MAX_VALUE;
    }
}
