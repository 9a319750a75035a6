package io.tidemark.broker.core.replica;

import io.tidemark.model.Check;
import io.tidemark.model.EpochGuesses;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.Settlement;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.SeatReport;
import io.tidemark.model.metadata.TierPointer;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/**
 * Decides what one replica of a partition does: a state machine from (state, event, now) to (state, effects).
 * Questions, such as a fetch, are answered with a value. It does no I/O and has no thread or clock.
 *
 * <pre>
 *   Idle       --metadata: leader is self-------&gt; Leading    (R2.41)
 *   Idle       --metadata: leader is another----&gt; Following  (R2.43)
 *   Leading    --newer LE, leader is self-------&gt; Leading of that epoch; produce waiters get NOT_LEADER (O15)
 *   Leading    --newer LE, leader is another----&gt; Following
 *   Following  --newer LE, leader is self-------&gt; Leading
 *   any        --elected, lacks the remote end--&gt; Idle until it has the base of the manifest, then Leading (H8)
 *   any        --newer LE, no leader------------&gt; Idle
 *   any        --PE lower than known------------&gt; unchanged  (R2.40)
 * </pre>
 */
public final class Replica {
    private final PartitionId id;
    private final ReplicaSettings settings;
    private final LogView log;
    private final Watchers watchers = new Watchers();
    /** Last metadata applied, null before the first. */
    private PartitionState state;

    private long appliedIndex = -1;
    /** At most one of {@code leading} and {@code following} is set. */
    private Leading leading;

    private Following following;
    /** The metadata with which this replica leads once its log was cut or replaced; else null (M18, H8). */
    private ReplicaEvent.MetadataChanged leadsAfterCut;

    /** The lowest log start offset with which this replica may lead in the present epoch (R7.73). */
    private long startOfMembers;

    /** The last leader epoch in which a fetch of this run has found that the logs do not diverge; -1 if none has. */
    private int confirmedIn = -1;

    private TierPointer pointer = TierPointer.NONE;

    private final DamagedRecords damage;

    /** Creates a replica of a log as recovery left it. {@code highWatermark} is the checkpointed one (R3.16). */
    public Replica(
            PartitionId id,
            ReplicaSettings settings,
            long logStart,
            long logEnd,
            long highWatermark,
            EpochHistory epochs) {
        this.id = id;
        this.settings = settings;
        this.damage = new DamagedRecords(settings.self(), settings.lagTimeMaxMs());
        this.log = new LogView(logStart, logEnd, highWatermark, epochs);
    }

    /** Sets, before the first event, the offset from which on a compacted log is complete (G1.37). */
    public void completeFrom(long offset) {
        log.completeFrom(offset);
    }

    /** Sets, before the first event, the offset below which records are only in the cold tier. */
    public void localStart(long offset) {
        log.localStart(offset);
    }

    /** Sets, before the first event, a high watermark of the last run that may be above the checkpointed one (B27). */
    public void committedBefore(long offset) {
        log.committedBefore(offset);
    }

    /**
     * Sets, before the first event, the function that answers for an offset: where does the oldest transaction begin
     * that has no marker below it? The answer is Long.MAX_VALUE if there is none.
     */
    public void firstUnstable(LongUnaryOperator ofLog) {
        log.firstUnstable(ofLog);
    }

    /** Sets, before the first event, the source of the settlement that the log has stored (G1.30). */
    public void settlement(Supplier<Settlement> ofLog) {
        log.settlement(ofLog);
    }

    /** Sets, before the first event, the source of the offsets whose leader epochs the log only guesses (G3.15). */
    public void epochGuesses(Supplier<EpochGuesses> ofLog) {
        log.guesses(ofLog);
    }

    public Effects step(MonoTime time, ReplicaEvent event) {
        long now = time.ms();
        Effects effects = new Effects();
        if (event instanceof ReplicaEvent.ProduceRequested produce) {
            if (!takesWrites()) {
                effects.add(
                        new Effect.ProduceAnswered(produce.token(), ErrorCode.NOT_LEADER_OR_FOLLOWER, -1, -1, null));
            } else {
                leading.produce(produce, now, effects);
            }
        } else if (event instanceof ReplicaEvent.ProduceRefused) {
            if (leading != null) {
                leading.produceRefused(now);
            }
        } else if (event instanceof ReplicaEvent.Written written) {
            written(written.end(), now, effects);
        } else if (event instanceof ReplicaEvent.Unsynced unsynced) {
            if (leading != null) {
                leading.unsynced(unsynced.end(), now, effects);
            }
        } else if (event instanceof ReplicaEvent.FetchAnswered answer) {
            if (following != null) {
                following.fetchAnswered(answer, now, effects);
                if (following.confirmed()) {
                    confirmedIn = state.leaderEpoch();
                }
            }
        } else if (event instanceof ReplicaEvent.SourceFetched fetched) {
            Check.that(leadsMirror(), "only the leader of a mirrored partition takes batches of a source");
            leading.copy(fetched, effects);
        } else if (event instanceof ReplicaEvent.Tick tick) {
            if (leading != null) {
                leading.tick(tick.lateMs(), now, effects);
            }
            damage.advance(state, appliedIndex, now, effects);
        } else if (event instanceof ReplicaEvent.Watch watch) {
            watchers.add(watch.watcher(), watch.follower());
        } else if (event instanceof ReplicaEvent.Unwatch unwatch) {
            watchers.remove(unwatch.watcher());
        } else {
            rare(event, now, effects);
        }
        return effects;
    }

    private void rare(ReplicaEvent event, long now, Effects effects) {
        if (event instanceof ReplicaEvent.MetadataChanged changed) {
            metadata(changed, now, effects);
            damage.advance(state, appliedIndex, now, effects);
        } else if (event instanceof ReplicaEvent.EligibilityChanged changed) {
            appliedIndex = Math.max(appliedIndex, changed.index());
            if (leading != null) {
                leading.eligibility(changed.brokers(), changed.index(), now, effects);
            } else if (leadsAfterCut != null) {
                leadsAfterCut = new ReplicaEvent.MetadataChanged(state, changed.brokers(), changed.index());
            }
        } else if (event instanceof ReplicaEvent.FeedReached reached) {
            appliedIndex = Math.max(appliedIndex, reached.index());
            if (leading != null) {
                leading.feedReached(reached.index(), now, effects);
            }
            damage.advance(state, appliedIndex, now, effects);
        } else if (event instanceof ReplicaEvent.AlterAnswered answer) {
            if (leading != null) {
                leading.alterAnswered(answer, now, effects);
            }
        } else if (event instanceof ReplicaEvent.AlterUnknown unknown) {
            if (leading != null) {
                leading.alterUnknown(unknown.proposal(), now);
            }
        } else if (event instanceof ReplicaEvent.LogTruncated truncated) {
            log.truncated(truncated.logStart(), truncated.end(), truncated.epochs());
            log.localStart(truncated.localStart());
            if (following != null) {
                following.truncated();
            }
            effects.add(new Effect.HighWatermarkMoved(log.highWatermark()));
            if (log.storedStart() < log.logStart()) {
                effects.add(new Effect.StoreLogStart(log.logStart()));
            }
            if (leadsAfterCut != null) {
                leadIfReady(null, now, effects);
            }
        } else if (event instanceof ReplicaEvent.PointerMoved moved) {
            pointerMoved(moved.pointer(), now, effects);
        } else if (event instanceof ReplicaEvent.BaseOffered base) {
            baseOffered(base, effects);
        } else if (event instanceof ReplicaEvent.RecordsExpired expired) {
            if (leading != null) {
                leading.deleteBelow(expired.offset(), effects);
            }
        } else if (event instanceof ReplicaEvent.SourceDeleted deleted) {
            if (leadsMirror()) {
                leading.deleteBelow(deleted.logStart(), effects);
            }
        } else if (event instanceof ReplicaEvent.LogStartMoved moved) {
            logStartMoved(moved.logStart(), effects);
            log.localStart(moved.localStart());
        } else if (event instanceof ReplicaEvent.LogStartStored stored) {
            log.startStored(stored.logStart());
            if (leading != null) {
                leading.logStartStored(effects);
            }
        } else if (event instanceof ReplicaEvent.LeaderOffsets offsets) {
            if (following != null) {
                following.leaderOffsets(offsets, effects);
            }
        } else if (event instanceof ReplicaEvent.FetchFailed failed) {
            if (following != null) {
                following.fetchFailed(failed.leaderEpoch(), now);
            }
        } else if (event instanceof ReplicaEvent.RecordsGivenUp request) {
            if (leading == null) {
                effects.add(new Effect.RecordsDeleted(request.token(), ErrorCode.NOT_LEADER_OR_FOLLOWER, -1));
            } else {
                leading.giveUp(request, now, effects);
            }
        } else if (event instanceof ReplicaEvent.CopyRequested copy) {
            if (leading == null) {
                effects.add(new Effect.ProduceAnswered(copy.token(), ErrorCode.NOT_LEADER_OR_FOLLOWER, -1, -1, null));
            } else {
                leading.copy(copy, now, effects);
            }
        } else if (event instanceof ReplicaEvent.SessionLeft left) {
            if (leading != null) {
                leading.sessionLeft(left.clock());
            }
        } else if (event instanceof ReplicaEvent.RecordsDamaged found) {
            damage.found(found.ranges(), state, now, effects);
        } else if (event instanceof ReplicaEvent.TransactionsRebuilt) {
            effects.add(new Effect.HighWatermarkMoved(log.highWatermark()));
            watchers.markMoved(effects);
        } else if (event instanceof ReplicaEvent.SettlementDue) {
            if (leading != null) {
                leading.reviewBound(effects);
            }
        } else if (event instanceof ReplicaEvent.RepairEnded) {
            damage.repairEnded(state, now, effects);
        } else if (event instanceof ReplicaEvent.RepairOrdered order) {
            damage.ordered(order.skip(), state, now, effects);
        } else if (event instanceof ReplicaEvent.RangeRead read) {
            damage.read(read.replica(), read.range(), read.outcome(), state, now, effects);
        } else if (event instanceof ReplicaEvent.LeaveAnswered answer) {
            damage.answered(answer.index(), state, appliedIndex, now, effects);
        } else if (event instanceof ReplicaEvent.LeaseRanOut) {
            if (leading != null) {
                leading.leaseRanOut(now, effects);
            }
        } else if (event instanceof ReplicaEvent.Removed) {
            removed(effects);
        } else {
            throw new Check.Violation("no rule for " + event);
        }
    }

    private void metadata(ReplicaEvent.MetadataChanged changed, long now, Effects effects) {
        PartitionState newer = changed.state();
        if (state != null && newer.partitionEpoch() < state.partitionEpoch()) {
            return;
        }
        PartitionState before = state;
        boolean newEpoch = beginsEpoch(newer);
        Check.that(
                state == null || newer.leaderEpoch() >= state.leaderEpoch(),
                "leader epochs do not decrease (I6): %s after %s",
                newer,
                state);
        state = newer;
        appliedIndex = Math.max(appliedIndex, changed.index());
        if (newEpoch) {
            startOfMembers = before != null && before.dependsOnReports() ? highestStartOfMembers(before) : 0;
            newLeaderEpoch(changed, now, effects);
            if (leading != null && before != null) {
                leading.succeeds(before.leader(), now);
            }
        } else if (leading != null) {
            leading.metadata(newer, changed.brokers(), changed.index(), now, effects);
        } else if (following != null) {
            following.metadata(newer);
        } else if (leadsAfterCut != null) {
            leadsAfterCut = changed;
        }
        if (leading != null && before != null) {
            tellIsrChange(before.isr(), newer.isr(), effects);
        }
    }

    private static long highestStartOfMembers(PartitionState leaderless) {
        return leaderless.unproven().stream()
                .filter(report -> !report.isOfOutsider())
                .mapToLong(SeatReport::logStart)
                .max()
                .orElse(0);
    }

    /**
     * R7.73: the winner of an unclean election starts its log no lower than the members of the last ISR and ELR. It may
     * have been away while they deleted records.
     */
    private void keepDeletions(Effects effects) {
        long start = Math.min(startOfMembers, log.end());
        if (start > log.highWatermark()) {
            // Only committed records are deleted.
            log.highWatermark(start);
            effects.add(new Effect.HighWatermarkMoved(start));
        }
        leading.deleteBelow(start, effects);
    }

    /** R9.10: counts every ISR change, whoever proposed it; the controllers themselves remove a broker that dies. */
    private static void tellIsrChange(List<Integer> before, List<Integer> after, Effects effects) {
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

    private void newLeaderEpoch(ReplicaEvent.MetadataChanged changed, long now, Effects effects) {
        log.bound(SettledBound.UNKNOWN);
        leadsAfterCut = null;
        Leading before = leading;
        if (leading != null) {
            leading.resign(effects);
            leading = null;
        }
        if (following != null) {
            following = null;
            effects.add(new Effect.StopFetching());
        }
        if (MirroredLog.is(state)) {
            MirroredLog.dropEmptyEpoch(log, effects);
        }
        if (state.leader() == settings.self()) {
            leadsAfterCut = changed;
            if (!MirroredLog.rewind(log, state, effects)) {
                leadIfReady(before, now, effects);
            }
        } else if (state.hasLeader()) {
            following = Following.start(settings, log, watchers, state, effects);
        } else {
            effects.say(
                    "has no leader, leader epoch %d, partition epoch %d, ISR %s, ELR %s",
                    state.leaderEpoch(), state.partitionEpoch(), state.isr(), state.elr());
        }
        watchers.allChanged(effects);
    }

    /** Begins to lead, unless the log must first be replaced because the cold tier has gone further (H8). */
    private void leadIfReady(Leading before, long now, Effects effects) {
        if (awaitsBase()) {
            effects.say(
                    "is elected, but lacks the last record of the cold tier, at offset %d; it leads once it has read the manifest",
                    pointer.remoteEnd() - 1);
        } else if (log.end() < pointer.remoteStart()) {
            effects.add(new Effect.TruncateFully(pointer.remoteStart(), "the cold tier has deleted all records below"));
        } else {
            TieredLog.commitRemote(log, pointer, effects);
            lead(leadsAfterCut, before, now, effects);
            leadsAfterCut = null;
            leading.deleteBelow(TieredLog.lowestStart(log, pointer, pointer), effects);
            keepDeletions(effects);
        }
    }

    private void pointerMoved(TierPointer newer, long now, Effects effects) {
        boolean waited = awaitsBase();
        TierPointer before = pointer;
        pointer = newer;
        if (leading != null) {
            leading.deleteBelow(TieredLog.lowestStart(log, before, newer), effects);
        } else if (waited) {
            leadIfReady(null, now, effects);
        }
    }

    private void baseOffered(ReplicaEvent.BaseOffered base, Effects effects) {
        if (state == null || base.leaderEpoch() != state.leaderEpoch()) {
            return;
        }
        if (following != null) {
            following.baseOffered(base, effects);
        } else if (awaitsBase() && base.offset() == pointer.remoteEnd()) {
            TieredLog.continueAt(base, pointer, new Divergence(settings.self(), log, state), effects);
        }
    }

    private void lead(ReplicaEvent.MetadataChanged changed, Leading before, long now, Effects effects) {
        long completeFrom = Math.max(log.completeFrom(), pointer.compactedTo());
        if (log.end() < completeFrom) {
            effects.sayAlways(
                    "leads with a compacted log that ends at offset %d: keys that were last written between there and offset %d have lost their earlier values, too",
                    log.end(), completeFrom);
        }
        if (log.incomplete()) {
            log.completeFrom(log.end());
            effects.add(new Effect.StoreCompleteFrom(log.end()));
        }
        leading = Leading.assume(
                settings, log, watchers, state, changed.brokers(), changed.index(), before, now, effects);
    }

    private void removed(Effects effects) {
        leadsAfterCut = null;
        if (leading != null) {
            leading.resign(effects);
            leading = null;
        }
        if (following != null) {
            following = null;
            effects.add(new Effect.StopFetching());
        }
        watchers.allChanged(effects);
    }

    private void written(long end, long now, Effects effects) {
        if (leading != null) {
            leading.written(end, now, effects);
        } else if (following != null) {
            following.written(end, effects);
        } else {
            log.written(end);
        }
    }

    /**
     * Retention has deleted segments: the log now starts with the first remaining one. No checkpoint is needed, because
     * that start becomes durable when their files are gone (R3.27).
     */
    private void logStartMoved(long start, Effects effects) {
        if (start <= log.logStart()) {
            return;
        }
        log.logStart(start);
        if (leading != null) {
            watchers.startMoved(effects);
        }
    }

    // ---- questions ----

    /** True if this metadata begins a leader epoch: all staged records must count before it is applied (B16). */
    public boolean beginsEpoch(PartitionState newer) {
        return state == null || newer.leaderEpoch() > state.leaderEpoch();
    }

    /**
     * Answers a fetch (R4.3). A follower's fetch also reports the follower's position. What follows from that, such as
     * a higher high watermark, is added to {@code effects}; the caller must carry these out before the read.
     */
    public ReadVerdict read(MonoTime time, Fetch fetch, Effects effects) {
        if (fetch instanceof Fetch.OfFollower follower) {
            if (leading != null) {
                return leading.followerFetch(follower, time.ms(), effects);
            }
        } else if (fetch instanceof Fetch.OfConsumer consumer) {
            if (leading != null) {
                return leading.consumerFetch(consumer, time.ms());
            } else if (following != null && consumer.anyReplica()) {
                return following.consumerFetch(consumer);
            }
        }
        return new ReadVerdict.Refused(notLeading(fetch.leaderEpoch()));
    }

    public OffsetQuery.Answer offset(MonoTime time, OffsetQuery query) {
        return leading == null
                ? OffsetQuery.Answer.refused(notLeading(query.leaderEpoch()))
                : leading.offset(query, time.ms());
    }

    public EpochQuery.Answer epochEnd(EpochQuery query) {
        return leading == null ? EpochQuery.Answer.refused(notLeading(query.leaderEpoch())) : leading.epochEnd(query);
    }

    /**
     * R4.2 before R4.3: a wrong leader epoch is reported first, so that the reader learns whether its own metadata or
     * this broker's is behind.
     */
    private ErrorCode notLeading(int askedEpoch) {
        ErrorCode error = state == null ? ErrorCode.NONE : ReadRules.epochError(askedEpoch, state.leaderEpoch());
        return error == ErrorCode.NONE ? ErrorCode.NOT_LEADER_OR_FOLLOWER : error;
    }

    /** When the next {@link ReplicaEvent.Tick} is due; {@link Long#MAX_VALUE} if nothing waits for time. */
    public long nextDeadlineMs(MonoTime now) {
        return Math.min(damage.nextDeadlineMs(), leading != null ? leading.nextDeadlineMs(now.ms()) : Long.MAX_VALUE);
    }

    /** The position of the next fetch from the leader; null if this replica does not follow, or must not fetch now. */
    public FetchPosition fetchPosition(MonoTime now) {
        return following == null || damage.leaving() ? null : following.position(now.ms());
    }

    /**
     * G2.10: returns the offset up to which the log must be synced before the next fetch; 0 unless that fetch could
     * complete a reassignment. The old replicas are deleted then, and with them the synced copies of these records.
     */
    public long syncedBeforeFetch() {
        return following == null ? 0 : following.syncedBeforeFetch();
    }

    /** True if this replica follows, and can fetch again as soon as the records of its last fetch count (B16). */
    public boolean fetchWaitsForSync() {
        return following != null && log.end() < log.stagedEnd();
    }

    /** R4.23: true if this replica follows outside the ISR, so that its fetches may be throttled. */
    public boolean fetchMayWait() {
        return following != null && !state.isr().contains(settings.self());
    }

    /**
     * R4.23: true if this replica is outside the ISR, and ends below the leader's high watermark. From
     * there on producers may wait for it, also before it is in the ISR.
     */
    public boolean fetchIsPaced() {
        return fetchMayWait() && !following.hasReachedLeader();
    }

    /** True while a reassignment adds this replica. */
    public boolean isBeingAdded() {
        return state != null && state.adding().contains(settings.self());
    }

    /** True while the balancer moves the partition to this replica, and that is outside the ISR. */
    public boolean isTargetOfMove() {
        return fetchMayWait() && state.isMovingTo(settings.self());
    }

    /** R4.23: like {@link #fetchIsPaced}, as the leader sees it. */
    public boolean paces(int follower, long offset, MonoTime now) {
        return leading != null
                && !state.isr().contains(follower)
                && offset < log.highWatermark()
                && !(state.isMovingTo(follower) && leading.keepsUp(follower, now.ms()));
    }

    /** When a delayed fetch becomes due, {@link Long#MAX_VALUE} if none is delayed. */
    public long fetchDeadlineMs(MonoTime now) {
        return following == null ? Long.MAX_VALUE : following.nextDeadlineMs(now.ms());
    }

    public PartitionId id() {
        return id;
    }

    /** Last metadata applied; null before the first. */
    public PartitionState state() {
        return state;
    }

    public boolean leads() {
        return leading != null;
    }

    /** True if this replica leads, and appends the batches of producers and markers: it is not being copied (M22). */
    public boolean takesWrites() {
        return leading != null && !state.copy().copied();
    }

    /** True if this replica leads, and copies the partition from another cluster. */
    public boolean leadsMirror() {
        return leading != null && MirroredLog.is(state);
    }

    public boolean isBeingRestored() {
        return state != null && MirroredLog.isRestore(state);
    }

    /** True during and after a restore, until the restored groups have had time to read the tombstones (M22). */
    public boolean keepsTombstones(long wallClockMs) {
        return !MirroredLog.is(state) && state.copy().retentionRests(wallClockMs);
    }

    /** Returns the offset at which a former copy's own epochs begin, or its log start offset if that is higher; else -1. */
    public long fork() {
        int epoch = state.copy().firstOwnEpoch();
        return epoch == 0 ? -1 : Math.max(log.logStart(), log.endBefore(epoch));
    }

    public boolean follows() {
        return following != null;
    }

    public long logStart() {
        return log.logStart();
    }

    public long logEnd() {
        return log.end();
    }

    /** Next offset to assign: the log end offset once everything staged is written. */
    public long stagedEnd() {
        return log.stagedEnd();
    }

    public long highWatermark() {
        return log.highWatermark();
    }

    /** The high watermark, or that of the last run if it was higher (B27). */
    public long knownCommitted() {
        return log.knownCommitted();
    }

    /** Like {@link #knownCommitted}, but a leader leaves out what it has committed in its own epoch (R7.74). */
    public long committedBeforeLeading() {
        return leading == null ? log.knownCommitted() : leading.state().committedAtStart();
    }

    /** Earlier leaders have none of this log's records from this offset on. */
    public long epochStart() {
        return leading == null ? log.end() : leading.state().epochStart();
    }

    /**
     * Returns a time before which this leader has appended no record from that offset on. It is {@link Long#MIN_VALUE}
     * for all but the newest records.
     */
    public long appendedMs(long offset) {
        return leading == null ? Long.MIN_VALUE : leading.appendedMs(offset);
    }

    /** Returns the rules for the records of this log, once the replica was removed from its broker (B27). */
    public DepartingLog departure() {
        return new DepartingLog(settings.self(), log, confirmedIn);
    }

    /** The last stable offset (T3.9). */
    public long stableOffset() {
        return log.stableOffset();
    }

    /** R3.17: retention may delete below this offset; 0 unless this replica leads, and during and after a copy (M22). */
    public long retentionLimit(long wallClockMs) {
        return leading == null || state.copy().retentionRests(wallClockMs) ? 0 : log.highWatermark();
    }

    /** True if this replica was elected, and serves nothing until it is offered the base of the pointer's manifest (H8). */
    public boolean awaitsBase() {
        return leadsAfterCut != null && TieredLog.lacksRemoteEnd(log, pointer);
    }

    /**
     * The segments below this offset may go, since the cold tier has their records; 0 while the log may diverge (H9).
     *
     * @param skipped as for {@link #awaitsBatches}. Its segment stays until the repair has ended
     */
    public long releasedTo(long skipped) {
        boolean agrees =
                leading != null ? !TieredLog.lacksRemoteEnd(log, pointer) : following != null && following.confirmed();
        long keptFrom = skipped < 0 || damage.lost(skipped) ? Long.MAX_VALUE : skipped;
        return agrees ? Math.min(keptFrom, TieredLog.releasedTo(log, pointer)) : 0;
    }

    /**
     * Returns the offset that a copy of the store's compacted records must reach to be complete (G1.37). After an unclean election the
     * log can end below the offset of the pointer, and a copy would wait for records that are lost (H22).
     */
    public long coldCompleteFrom(TierPointer store) {
        return leads() ? Math.min(store.compactedTo(), log.end()) : store.compactedTo();
    }

    /** G1.31: how far all replicas are settled, as the leader has last found or told. */
    public SettledBound settledBound() {
        return log.bound();
    }

    public EpochHistory epochs() {
        return log.epochs();
    }

    /** True if {@link #epochs} only guesses the leader epoch of this offset. */
    public boolean guessesEpochAt(long offset) {
        return log.guesses().at(offset).isPresent();
    }

    /** The leader's ISR state in words, for status and tests; "" if this replica does not lead. */
    public String isrState() {
        return leading == null ? "" : leading.isr().toString();
    }

    /** True if a request to the controllers is pending, so that {@link ReplicaEvent.FeedReached} matters. */
    public boolean changePending() {
        return damage.leaving() || (leading != null && leading.isr().proposal() != null);
    }

    /** R3.22: true if a client that looks up an offset at or above the high watermark must get OFFSET_NOT_AVAILABLE. */
    public boolean markBehindEpochStart() {
        return leading != null && leading.markBehindEpochStart();
    }

    /** B26: true if this replica leads, and commits nothing until a second one has joined or the lag limit has passed. */
    public boolean waitsForSecond() {
        return leading != null && leading.state().comparison().waitsForSecond();
    }

    /** B26: true if this replica leads after a loss of the whole ISR, and may still give way to a longer log. */
    public boolean mayGiveWay() {
        return leading != null && leading.state().comparison().undecided();
    }

    /** A follower that has kept the high watermark where it is for that time. */
    public record Holdup(int follower, long ms) {}

    /** Returns null unless this replica leads, and its high watermark has waited for a follower for 10 ms or more. */
    public Holdup holdup(MonoTime now) {
        return leading == null ? null : leading.holdup(now.ms());
    }

    /** True if a reassignment is adding this replica and is not complete. */
    public boolean isAdded() {
        return state != null && state.adding().contains(settings.self());
    }

    /**
     * R9.11: number of offsets by which a follower's log ends below the leader's high watermark, as of the last answer;
     * 0 if this replica does not follow.
     */
    public long followerLag() {
        return following == null ? 0 : following.lag();
    }

    /** The damaged records of this replica's log; null if none are known. */
    public Explanation.Damage damage() {
        return damage.explain();
    }

    /** The error for a reader of a damaged offset: a retriable one, until the repair has failed (G3.7, G3.9). */
    public ErrorCode errorAtDamage(long offset) {
        return damage.lost(offset) ? ErrorCode.CORRUPT_MESSAGE : ErrorCode.KAFKA_STORAGE_ERROR;
    }

    /**
     * R5.38: true if producers have to wait, because another member of the ISR may have batches that this leader's
     * producer states lack.
     *
     * @param skipped the first damaged offset that the states were derived without; -1 if there is none
     */
    public boolean awaitsBatches(long skipped) {
        return skipped >= 0 && !damage.lostInWholeIsr(skipped, state);
    }

    /**
     * G3.5: true if this log stays complete with batches of a log that was compacted up to this offset. A source outside
     * the ISR may have removed records for newer ones that an unclean election has lost, and this log may still have such records.
     */
    public boolean mayRepairWith(int source, long cleanedTo) {
        boolean sameAsLeader = state.isr().contains(settings.self()) || following != null && following.confirmed();
        return cleanedTo == 0
                || cleanedTo <= log.highWatermark()
                        && (source == settings.self() || state.isr().contains(source) && sameAsLeader);
    }

    /**
     * G3.15: true if the source is known to have this log's records below that offset, although no leader epoch proves
     * it.
     *
     * @param to 0 if the epochs of all its batches were checked
     */
    public boolean mayLearnEpochsFrom(int source, long to) {
        boolean confirmed = following != null && following.confirmed();
        return to == 0
                || source == settings.self()
                || (confirmed && source == state.leader())
                || ((confirmed || leading != null) && state.isr().contains(source) && to <= log.knownCommitted());
    }

    /** B11. Changes nothing. */
    public Explanation explain(MonoTime now) {
        return new Explanation(
                settings.self(),
                state,
                log.logStart(),
                log.end(),
                log.highWatermark(),
                leading == null ? null : leading.explain(now.ms()),
                following == null ? null : following.explain(now.ms()),
                damage.explain());
    }

    /** Null unless this replica leads. */
    Leading leading() {
        return leading;
    }

    /** The durable log start: after any crash the log starts there or above (R3.27). */
    public long storedLogStart() {
        return log.storedStart();
    }

    IsrState isr() {
        return leading == null ? null : leading.isr();
    }
}
