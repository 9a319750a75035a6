package io.tidemark.broker.core.replica;

import io.tidemark.model.Check;
import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.PartitionState;
import java.util.List;
import java.util.Map;

/**
 * Leads the partition for one leader epoch: passes each event to the parts of a leader, in a fixed order. A part sees
 * the state that the parts before it have left, so the order belongs to the rules:
 *
 * <pre>
 *   leadership begins         epoch to the checkpoint, high watermark, report
 *   metadata, brokers, feed   ISR, longer log, deletions, high watermark, joiners, report
 *   change accepted           the same
 *   change refused            the change; high watermark, if that releases joiners
 *   append, copy              staged, or refused, or answered at once
 *   written                   answers to acks=0 and 1, followers notified, high watermark with acks=all
 *   written, not yet synced   followers notified
 *   log start stored          deletions
 *   fetch of a follower       its progress, deletions, joiners, high watermark, answer
 *   settlement due            settled bound, followers notified
 *   claim of a follower       longer log
 *   tick                      timeouts, slow replicas, shrink, hand-over, resend, high watermark, joiners, report
 *   leadership ends           waiting requests fail
 * </pre>
 *
 * The table at {@link IsrState} shows the states of the ISR.
 */
final class Leading extends Role {
    private final LeaderState leader;
    private final ClientLease lease;
    private final LeaderReads reads;
    private final Overtaking overtaking;
    private final LeaderAppends appends;
    private final LeaderHighWatermark mark;
    private final RecordDeletions deletions;
    private final IsrProposals proposals;
    private final SlowWatch watch;

    private Leading(LeaderState leader, Watchers watchers, long index, long nowMs) {
        super(leader.log(), watchers);
        this.leader = leader;
        this.lease = new ClientLease(leader, watchers);
        this.reads = new LeaderReads(leader, lease);
        this.overtaking = new Overtaking(nowMs);
        this.appends = new LeaderAppends(leader, lease, overtaking);
        this.deletions = new RecordDeletions(leader, lease, watchers);
        this.mark = new LeaderHighWatermark(leader, watchers, appends, nowMs);
        this.proposals = new IsrProposals(leader, mark, index, nowMs);
        this.watch = new SlowWatch(leader, nowMs);
    }

    /**
     * R2.41: begins to lead in the leader epoch of {@code state}. {@code before} is this replica's leadership that ends
     * with it, or null.
     */
    static Leading assume(
            ReplicaSettings settings,
            LogView log,
            Watchers watchers,
            PartitionState state,
            Map<Integer, BrokerView> brokers,
            long index,
            Leading before,
            long nowMs,
            Effects effects) {
        LeaderState leader = new LeaderState(settings, log, state, brokers);
        leader.adoptFollowers(before == null ? null : before.leader, nowMs);
        leader.comparison().begin(before == null ? null : before.leader, nowMs);
        leader.trial().review();
        Leading leading = new Leading(leader, watchers, index, nowMs);
        // The history of a copied log has only the epochs of its source (M10).
        if (!state.copy().copied()) {
            log.epochs(log.epochs().assign(leader.leaderEpoch(), leader.epochStart()));
            effects.add(new Effect.PersistEpochs(log.epochs()));
        }
        effects.say(
                "leads with leader epoch %d from offset %d, partition epoch %d, high watermark %d, ISR %s, replicas %s",
                leader.leaderEpoch(),
                leader.epochStart(),
                state.partitionEpoch(),
                log.highWatermark(),
                state.isr(),
                state.replicas());
        leading.mark.advance(nowMs, effects);
        leading.proposals.proposeReport(nowMs, effects);
        leading.proposals.proposeRecovered(nowMs, effects);
        return leading;
    }

    /**
     * B25: a leader that has left the ISR although its broker is in service must keep up for a while before it returns.
     */
    void succeeds(int former, long nowMs) {
        if (leader.settings().slowTimeMinMs() > 0
                && !leader.isr().inMaximalIsr(former)
                && leader.foundSlow(former, SlowReplicas.Kind.OFTEN, "it has given up the leadership", nowMs)) {
            leader.slow().inTime(former);
        }
    }

    LeaderState state() {
        return leader;
    }

    IsrState isr() {
        return leader.isr();
    }

    /** Progress of every other replica, by broker id. */
    Map<Integer, FollowerProgress> followers() {
        return leader.followers();
    }

    /** The brokers of the partition's replicas, as of the last metadata applied. */
    Map<Integer, BrokerView> brokers() {
        return leader.brokers();
    }

    // ---- metadata ----

    /**
     * R2.42: newer metadata of the same leader epoch. If the partition epoch is unchanged, the pending change stays as
     * it is (B18); only the eligibility of brokers may have changed.
     */
    @Override
    void metadata(PartitionState newer, Map<Integer, BrokerView> views, long index, long nowMs, Effects effects) {
        Check.that(
                newer.leaderEpoch() == leader.leaderEpoch(),
                "same leader epoch",
                newer.leaderEpoch(),
                leader.leaderEpoch());
        leader.brokers(views);
        proposals.eligibilityChanged();
        if (newer.partitionEpoch() > leader.partition().partitionEpoch()) {
            List<Integer> before = leader.isr().isr();
            leader.committed(newer, nowMs);
            mark.release();
            if (!before.equals(newer.isr())) {
                effects.say(
                        "ISR is now %s (was %s), partition epoch %d%s",
                        newer.isr(),
                        before,
                        newer.partitionEpoch(),
                        newer.elr().isEmpty() ? "" : ", ELR " + newer.elr());
            }
        }
        feedReached(index, nowMs, effects);
    }

    @Override
    void eligibility(Map<Integer, BrokerView> views, long index, long nowMs, Effects effects) {
        leader.brokers(views);
        proposals.eligibilityChanged();
        feedReached(index, nowMs, effects);
    }

    /** B3: an accepted change takes effect only once the image has reached it. */
    void feedReached(long index, long nowMs, Effects effects) {
        proposals.feedReached(index);
        isrMoved(nowMs, effects);
    }

    /** Called when the ISR, the min ISR, or the state of a broker may have changed. */
    private void isrMoved(long nowMs, Effects effects) {
        leader.comparison().review(nowMs);
        proposals.proposeLongerLog(nowMs, effects);
        leader.reviewSlow(nowMs);
        leader.trial().review();
        watch.membersChanged(nowMs);

        // Deletions no longer wait for a replica whose broker has gone (R3.26).
        deletions.answerReached(effects);
        // Advance the high watermark before looking for joiners: a member that has just left must not rejoin at the
        // offset where it stopped (S6).
        mark.advance(nowMs, effects);
        proposals.proposeJoiners(nowMs, effects);
        proposals.proposeReport(nowMs, effects);
    }

    /** Counts every ISR change, whoever proposed it: the controllers themselves remove a broker that dies (R9.10). */
    static void countIsrChange(List<Integer> before, List<Integer> after, Effects effects) {
        if (before.equals(after)) {
            return;
        }
        if (!after.containsAll(before)) {
            effects.add(new Effect.Happened(Effect.Happening.ISR_SHRANK));
        }
        if (!before.containsAll(after)) {
            effects.add(new Effect.Happened(Effect.Happening.ISR_EXPANDED));
        }
    }

    // ---- appends ----

    void produce(ReplicaEvent.ProduceRequested request, long nowMs, Effects effects) {
        appends.produce(request, nowMs, effects);
    }

    void copy(ReplicaEvent.CopyRequested request, long nowMs, Effects effects) {
        new LeaderCopy(leader, appends).append(request, nowMs, effects);
    }

    void copy(ReplicaEvent.SourceFetched fetched, Effects effects) {
        new LeaderCopy(leader, appends).append(fetched, effects);
    }

    void produceRefused(long nowMs) {
        overtaking.refused(nowMs);
    }

    /** Lets the followers fetch up to {@code end}, so that they sync while this replica does (B16). */
    void unsynced(long end, long nowMs, Effects effects) {
        offer(end, effects);
        watch.observe(nowMs);
    }

    private void offer(long end, Effects effects) {
        if (end > log.writtenEnd()) {
            for (FollowerProgress follower : leader.followers().values()) {
                follower.leaderEndMoves(log.writtenEnd());
            }
            log.unsynced(end);
            watchers.dataArrived(effects);
        }
    }

    @Override
    void written(long end, long nowMs, Effects effects) {
        appends.written(end, effects);
        offer(end, effects);
        mark.endMoves(nowMs);
        log.written(end);
        watch.observe(nowMs);
        mark.advance(nowMs, effects);
        leader.trial().written(end, nowMs);
    }

    // ---- deletion of records ----

    void giveUp(ReplicaEvent.RecordsGivenUp request, long nowMs, Effects effects) {
        deletions.giveUp(request, nowMs, effects);
    }

    /** Raises the log start offset, up to the high watermark. */
    void deleteBelow(long logStart, Effects effects) {
        deletions.raiseStart(Math.min(logStart, log.highWatermark()), effects);
    }

    @Override
    void logStartRaised(Effects effects) {
        watchers.startMoved(effects);
    }

    @Override
    void logStartStored(long logStart, Effects effects) {
        super.logStartStored(logStart, effects);
        deletions.answerReached(effects);
    }

    // ---- fetches ----

    @Override
    ReadVerdict read(Fetch fetch, long nowMs, Effects effects) {
        return fetch instanceof Fetch.OfFollower follower
                ? followerFetch(follower, nowMs, effects)
                : reads.consumerFetch((Fetch.OfConsumer) fetch, nowMs);
    }

    /** Records the follower's progress before the fetch is answered. */
    ReadVerdict followerFetch(Fetch.OfFollower fetch, long nowMs, Effects effects) {
        if (fetch.offset() > log.writtenEnd() && MirroredLog.isRestore(leader.partition())) {
            return aheadInCopy(fetch, nowMs, effects);
        }
        ReadVerdict refusal = reads.refusal(fetch, nowMs);
        if (refusal != null) {
            proposals.proposeLongerLog(nowMs, effects);
            return refusal;
        }
        if (fetch.record()) {
            FollowerProgress follower = leader.followers().get(fetch.replicaId());
            long before = follower.end();
            long settledBefore = follower.settledTo();
            follower.fetched(fetch.offset(), fetch.logStart(), log.writtenEnd(), nowMs, fetch.clock());
            if (fetch.sentTo() > 0) {
                follower.overlaps(fetch.offset(), log.writtenEnd(), nowMs);
            }
            follower.settledTo(fetch.settledTo());
            if (fetch.settledTo() != settledBefore) {
                reviewBound(effects);
            }
            deletions.answerReached(effects);
            leader.trial().observe(nowMs);
            proposals.proposeJoiners(nowMs, effects);
            if (follower.end() != before) {
                watch.observe(nowMs);
                proposals.proposeHandOver(nowMs, effects);
                mark.advance(nowMs, effects);
                leader.trial().observe(nowMs);
            }
        }
        return reads.allowed(fetch);
    }

    /**
     * Lets a follower that has restored more than this leader keep its records, and ask again after a moment (M10). If
     * it truncated, a delayed fetch with its old offset would count as soon as this leader had copied the same records.
     */
    private ReadVerdict aheadInCopy(Fetch.OfFollower fetch, long nowMs, Effects effects) {
        ReadVerdict verdict = followerFetch(fetch.at(log.writtenEnd()), nowMs, effects);
        return verdict instanceof ReadVerdict.Allowed
                ? new ReadVerdict.Refused(ErrorCode.NOT_LEADER_OR_FOLLOWER)
                : verdict;
    }

    /**
     * Finds out below which offset no replica needs tombstones, and tells the followers (G1.31). A bound that is out of
     * date loses nothing, because each replica guards its own log (G1.33).
     */
    void reviewBound(Effects effects) {
        long before = log.bound().offset();
        log.bound(SettledBound.of(leader));
        if (log.bound().offset() != before) {
            watchers.newsForFollowers(effects);
        }
    }

    /** True if the follower has reached the log end offset within the lag limit (R4.13). */
    boolean keepsUp(int follower, long nowMs) {
        return leader.caughtUp(leader.followers().get(follower), nowMs);
    }

    void sessionLeft(SessionClock clock) {
        leader.followers().values().forEach(follower -> follower.left(clock));
    }

    // ---- lease ----

    void leaseRanOut(long nowMs, Effects effects) {
        lease.ranOut(nowMs, effects);
    }

    // ---- ISR ----

    void alterAnswered(ReplicaEvent.AlterAnswered answer, long nowMs, Effects effects) {
        if (proposals.answered(answer, nowMs, effects)) {
            isrMoved(nowMs, effects);
        }
    }

    void alterUnknown(long proposal, long nowMs) {
        proposals.outcomeUnknown(proposal, nowMs);
    }

    // ---- questions ----

    OffsetQuery.Answer offset(OffsetQuery query, long nowMs) {
        return reads.offset(query, nowMs);
    }

    @Override
    public long committedBeforeLeading() {
        return leader.committedAtStart();
    }

    @Override
    public long epochStart() {
        return leader.epochStart();
    }

    @Override
    public boolean waitsForSecond() {
        return leader.comparison().waitsForSecond();
    }

    @Override
    public boolean mayGiveWay() {
        return leader.comparison().undecided();
    }

    @Override
    public Holdup holdup(MonoTime now) {
        return mark.holdup(now.ms());
    }

    @Override
    public long appendedMs(long offset) {
        return appends.appendedMs(offset);
    }

    @Override
    public boolean markBehindEpochStart() {
        return reads.markBehindEpochStart();
    }

    EpochQuery.Answer epochEnd(EpochQuery query) {
        return reads.epochEnd(query);
    }

    /** Describes this leadership for an operator (B11). */
    Explanation.Leadership explain(long nowMs) {
        return new LeaderExplainer(leader, mark, proposals.refusals()).explain(lease.serves(nowMs), nowMs);
    }

    // ---- time ----

    void tick(long lateMs, long nowMs, Effects effects) {
        leader.followers().values().forEach(follower -> follower.reviewed(nowMs));
        appends.expire(nowMs, effects);
        deletions.expire(nowMs, effects);
        leader.comparison().review(nowMs);
        proposals.wasLate(lateMs, nowMs);
        watch.tick(lateMs, nowMs);
        leader.wasLate(lateMs, nowMs);
        leader.reviewSlow(nowMs);
        leader.trial().observe(nowMs);
        proposals.proposeShrink(nowMs, effects);
        proposals.proposeHandOver(nowMs, effects);
        proposals.resend(nowMs, effects);
        // A replica that no longer keeps up stops holding back the high watermark, and a refused joiner may be proposed
        // again (O14, O21).
        mark.advance(nowMs, effects);
        proposals.proposeJoiners(nowMs, effects);
        proposals.proposeReport(nowMs, effects);
        proposals.proposeRecovered(nowMs, effects);
    }

    /** Earliest moment at which {@link #tick} has something to do; {@link Long#MAX_VALUE} if never. */
    long nextDeadlineMs(long nowMs) {
        long waiters = Math.min(appends.nextDeadlineMs(), deletions.nextDeadlineMs());
        for (FollowerProgress follower : leader.followers().values()) {
            waiters = Math.min(waiters, follower.reviewDeadlineMs());
        }
        long slow = Math.min(watch.nextDeadlineMs(), Math.min(leader.slow().nextDeadlineMs(), leader.handOverEndsMs()));
        long changes =
                Math.min(proposals.nextDeadlineMs(nowMs), leader.comparison().nextDeadlineMs());
        return Math.min(
                Math.min(waiters, slow), Math.min(changes, leader.trial().nextDeadlineMs()));
    }

    /**
     * The leadership ends: waiting requests fail, because this replica cannot know whether their appends will survive.
     */
    @Override
    void resign(Effects effects) {
        appends.abandon(effects);
        deletions.abandon(effects);
    }
}
