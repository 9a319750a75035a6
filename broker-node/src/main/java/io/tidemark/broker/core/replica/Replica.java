package io.tidemark.broker.core.replica;

import io.tidemark.model.Check;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TierPointer;

/**
 * Decides what one replica of a partition does: a state machine from (state, event, now) to (state, effects).
 * Questions, such as a fetch, are answered with a value. It does no I/O and has no thread or clock.
 *
 * <p>A replica has one {@link Role} at a time, and only this class changes it:
 *
 * <pre>
 *   any        --newer leader epoch, this one leads--&gt; Preparing, and at once Leading if the log is fit (R2.41)
 *   any        --newer leader epoch, another leads---&gt; Following (R2.43)
 *   any        --newer leader epoch, no leader-------&gt; Idle
 *   any        --the replica is removed--------------&gt; Idle
 *   any        --partition epoch lower than known----&gt; unchanged (R2.40)
 *   Preparing  --a mirror was rewound----------------&gt; Preparing, until the log is truncated (M18)
 *   Preparing  --the cold tier has gone further------&gt; Preparing, until the log has started over (H8)
 *   Preparing  --log truncated, or cold tier changed-&gt; Leading, if the log is fit
 * </pre>
 *
 * A leadership ends with its epoch, also if this replica is elected again: waiting producers get NOT_LEADER_OR_FOLLOWER
 * (O15). {@link ReplicaEvent} says which part of a replica handles which event.
 */
public final class Replica {
    private final PartitionId id;
    private final ReplicaSettings settings;
    private final LogView log;
    private final Watchers watchers = new Watchers();
    private final DamagedRecords damage;
    private Role role;

    /** Last metadata applied, null before the first. */
    private PartitionState state;

    /** The index in the metadata log up to which this broker has applied it. */
    private long appliedIndex = -1;

    /** Says which of the partition's records are in the cold tier. */
    private TierPointer pointer = TierPointer.NONE;

    /** The last leader epoch in which a fetch of this run has found that the logs do not diverge; -1 if none has. */
    private int confirmedIn = -1;

    /** Creates a replica of a log as recovery left it. {@code highWatermark} is the checkpointed one (R3.16). */
    public Replica(
            PartitionId id,
            ReplicaSettings settings,
            long logStart,
            long logEnd,
            long highWatermark,
            EpochHistory epochs,
            LogFacts facts) {
        this.id = id;
        this.settings = settings;
        this.damage = new DamagedRecords(settings.self(), settings.lagTimeMaxMs());
        this.log = new LogView(logStart, logEnd, highWatermark, epochs, facts);
        this.role = new Idle(log, watchers);
    }

    // ---- events, and their way to their owners ----

    public Effects step(MonoTime time, ReplicaEvent event) {
        Effects effects = new Effects();
        event.deliver(this, time.ms(), effects);
        return effects;
    }

    void toLeader(ReplicaEvent.ForLeader event, long now, Effects effects) {
        if (role instanceof Leading leading && event.isTakenBy(this)) {
            event.applyTo(leading, now, effects);
        } else {
            event.refuse(effects);
        }
    }

    void toFollower(ReplicaEvent.ForFollower event, long now, Effects effects) {
        if (role instanceof Following following) {
            event.applyTo(following, now, effects);
            if (following.confirmed()) {
                confirmedIn = state.leaderEpoch();
            }
        }
    }

    void toDamage(ReplicaEvent.ForDamage event, long now, Effects effects) {
        event.applyTo(damage, state, appliedIndex, now, effects);
    }

    Watchers watchers() {
        return watchers;
    }

    // ---- events for the replica as a whole ----

    void metadataChanged(ReplicaEvent.MetadataChanged changed, long now, Effects effects) {
        if (state == null || changed.state().partitionEpoch() >= state.partitionEpoch()) {
            apply(changed, now, effects);
        }
        damage.advance(state, appliedIndex, now, effects);
    }

    private void apply(ReplicaEvent.MetadataChanged changed, long now, Effects effects) {
        PartitionState newer = changed.state();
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
            newLeaderEpoch(changed, before, now, effects);
        } else {
            role.metadata(newer, changed.brokers(), changed.index(), now, effects);
        }
        if (role instanceof Leading leading && before != null) {
            if (newEpoch) {
                leading.succeeds(before.leader(), now);
            }
            Leading.countIsrChange(before.isr(), newer.isr(), effects);
        }
    }

    private void newLeaderEpoch(
            ReplicaEvent.MetadataChanged changed, PartitionState before, long now, Effects effects) {
        log.bound(SettledBound.UNKNOWN);
        Leading led = leading();
        resign(effects);
        if (MirroredLog.is(state)) {
            MirroredLog.dropEmptyEpoch(log, effects);
        }
        if (state.leader() == settings.self()) {
            role = new Preparing(settings, log, watchers, changed, before).begin(pointer, led, now, effects);
        } else if (state.hasLeader()) {
            role = Following.start(settings, log, watchers, state, effects);
        } else {
            effects.say(
                    "has no leader, leader epoch %d, partition epoch %d, ISR %s, ELR %s",
                    state.leaderEpoch(), state.partitionEpoch(), state.isr(), state.elr());
        }
        watchers.allChanged(effects);
    }

    private void resign(Effects effects) {
        role.resign(effects);
        role = new Idle(log, watchers);
    }

    void removed(Effects effects) {
        resign(effects);
        watchers.allChanged(effects);
    }

    void eligibilityChanged(ReplicaEvent.EligibilityChanged changed, long now, Effects effects) {
        appliedIndex = Math.max(appliedIndex, changed.index());
        role.eligibility(changed.brokers(), changed.index(), now, effects);
    }

    void feedReached(long index, long now, Effects effects) {
        appliedIndex = Math.max(appliedIndex, index);
        if (role instanceof Leading leading) {
            leading.feedReached(index, now, effects);
        }
        damage.advance(state, appliedIndex, now, effects);
    }

    void tick(long lateMs, long now, Effects effects) {
        if (role instanceof Leading leading) {
            leading.tick(lateMs, now, effects);
        }
        damage.advance(state, appliedIndex, now, effects);
    }

    void truncated(ReplicaEvent.LogTruncated truncated, long now, Effects effects) {
        role.truncated(truncated, effects);
        if (role instanceof Preparing preparing) {
            role = preparing.leadIfReady(pointer, null, now, effects);
        }
    }

    void pointerMoved(TierPointer newer, long now, Effects effects) {
        TierPointer before = pointer;
        pointer = newer;
        if (role instanceof Leading leading) {
            leading.deleteBelow(TieredLog.lowestStart(log, before, newer), effects);
        } else if (role instanceof Preparing preparing && preparing.awaitsBase(before)) {
            role = preparing.leadIfReady(newer, null, now, effects);
        }
    }

    void baseOffered(ReplicaEvent.BaseOffered base, Effects effects) {
        if (state != null && base.leaderEpoch() == state.leaderEpoch()) {
            role.baseOffered(base, pointer, effects);
        }
    }

    // ---- questions ----

    /** True if this metadata begins a leader epoch: all staged records must be reported as written first (B16). */
    public boolean beginsEpoch(PartitionState newer) {
        return state == null || newer.leaderEpoch() > state.leaderEpoch();
    }

    /**
     * Answers a fetch (R4.3). A follower's fetch also reports the follower's position. What follows from that, such as
     * a higher high watermark, is added to {@code effects}; the caller must carry these out before the read.
     */
    public ReadVerdict read(MonoTime time, Fetch fetch, Effects effects) {
        ReadVerdict verdict = role.read(fetch, time.ms(), effects);
        return verdict != null ? verdict : new ReadVerdict.Refused(notLeading(fetch.leaderEpoch()));
    }

    public OffsetQuery.Answer offset(MonoTime time, OffsetQuery query) {
        return role instanceof Leading leading
                ? leading.offset(query, time.ms())
                : OffsetQuery.Answer.refused(notLeading(query.leaderEpoch()));
    }

    public EpochQuery.Answer epochEnd(EpochQuery query) {
        return role instanceof Leading leading
                ? leading.epochEnd(query)
                : EpochQuery.Answer.refused(notLeading(query.leaderEpoch()));
    }

    /**
     * Reports a wrong leader epoch first, so that the reader learns whether its own metadata or this broker's is behind
     * (R4.2, R4.3).
     */
    private ErrorCode notLeading(int askedEpoch) {
        ErrorCode error = state == null ? ErrorCode.NONE : ReadRules.epochError(askedEpoch, state.leaderEpoch());
        return error == ErrorCode.NONE ? ErrorCode.NOT_LEADER_OR_FOLLOWER : error;
    }

    /** When the next {@link ReplicaEvent.Tick} is due; {@link Long#MAX_VALUE} if nothing waits for time. */
    public long nextDeadlineMs(MonoTime now) {
        long ofLeader = role instanceof Leading leading ? leading.nextDeadlineMs(now.ms()) : Long.MAX_VALUE;
        return Math.min(damage.nextDeadlineMs(), ofLeader);
    }

    /** The position of the next fetch from the leader; null if this replica does not follow, or must not fetch now. */
    public FetchPosition fetchPosition(MonoTime now) {
        return fetchPosition(now, false);
    }

    /** @param mayFetchAhead true if fetching ahead {@link FetchAhead#pays}, and the leader can serve it (B50) */
    public FetchPosition fetchPosition(MonoTime now, boolean mayFetchAhead) {
        return role instanceof Following following && !damage.leaving()
                ? following.position(now.ms(), mayFetchAhead)
                : null;
    }

    /** True while a reassignment adds this replica. */
    public boolean isBeingAdded() {
        return state != null && state.adding().contains(settings.self());
    }

    /** Like {@link Role#fetchIsPaced}, as the leader sees it (R4.23). */
    public boolean paces(int follower, long offset, MonoTime now) {
        return role instanceof Leading leading
                && !state.isr().contains(follower)
                && offset < log.highWatermark()
                && !(state.isPacedTo(follower) && leading.keepsUp(follower, now.ms()));
    }

    public PartitionId id() {
        return id;
    }

    /** Last metadata applied; null before the first. */
    public PartitionState state() {
        return state;
    }

    /** The present role, which answers the questions that concern only a leader or only a follower. */
    public Role role() {
        return role;
    }

    public boolean leads() {
        return role instanceof Leading;
    }

    /** True if this replica leads, and appends the batches of producers and markers: it is not being copied (M22). */
    public boolean takesWrites() {
        return leads() && !state.copy().copied();
    }

    /** True if this replica leads, and copies the partition from another cluster. */
    public boolean leadsMirror() {
        return leads() && MirroredLog.is(state);
    }

    public boolean isBeingRestored() {
        return state != null && MirroredLog.isRestore(state);
    }

    /** True during and after a restore, until the restored groups have had time to read the tombstones (M22). */
    public boolean keepsTombstones(long wallClockMs) {
        return !MirroredLog.is(state) && state.copy().retentionRests(wallClockMs);
    }

    /**
     * Returns the offset at which this partition became writable after a mirror or a restore, or the log start offset
     * if that is higher; -1 if it was never copied or still is.
     */
    public long fork() {
        int epoch = state.copy().firstOwnEpoch();
        return epoch == 0 ? -1 : Math.max(log.logStart(), log.endBefore(epoch));
    }

    public boolean follows() {
        return role instanceof Following;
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

    /** Returns the rules for the records of this log, once the replica was removed from its broker (B27). */
    public DepartingLog departure() {
        return new DepartingLog(settings.self(), log, confirmedIn);
    }

    /** The last stable offset (T3.9). */
    public long stableOffset() {
        return log.stableOffset();
    }

    /**
     * Retention may delete below this offset (R3.17). It is 0 unless this replica leads, and also during a mirror or a
     * restore and for a while afterwards (M22).
     */
    public long retentionLimit(long wallClockMs) {
        return !leads() || state.copy().retentionRests(wallClockMs) ? 0 : log.highWatermark();
    }

    /**
     * True if this replica was elected, but lacks the last record of the cold tier. It serves nothing until a {@link
     * ReplicaEvent.BaseOffered} brings the producers and epochs behind that record (H8).
     */
    public boolean awaitsBase() {
        return role instanceof Preparing preparing && preparing.awaitsBase(pointer);
    }

    /**
     * The segments below this offset may be deleted, since the cold tier has their records; 0 while the log may diverge
     * (H9).
     *
     * @param skipped as for {@link #awaitsBatches}. Its segment stays until the repair has ended
     */
    public long releasedTo(long skipped) {
        boolean agrees = leads() ? !TieredLog.lacksRemoteEnd(log, pointer) : role.confirmed();
        long keptFrom = skipped < 0 || damage.lost(skipped) ? Long.MAX_VALUE : skipped;
        return agrees ? Math.min(keptFrom, TieredLog.releasedTo(log, pointer)) : 0;
    }

    /**
     * Returns the offset that a copy of the cold tier's compacted records must reach to be complete (G1.37). After an
     * unclean election the log can end below the offset up to which the tier is compacted, and a copy would wait for
     * records that are lost (H22).
     */
    public long coldCompleteFrom(TierPointer store) {
        return leads() ? Math.min(store.compactedTo(), log.end()) : store.compactedTo();
    }

    /** The offset below which no replica needs tombstones, as the leader has last found or told (G1.31). */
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
        return leads() ? isr().toString() : "";
    }

    /** True if a request to the controllers is pending, so that {@link ReplicaEvent.FeedReached} matters. */
    public boolean changePending() {
        return damage.leaving() || (leads() && isr().proposal() != null);
    }

    /** The damaged records of this replica's log; null if none are known. */
    public Explanation.Damage damage() {
        return damage.explain();
    }

    /** True if the repair of this damaged offset has failed (G3.9). */
    public boolean repairHasFailed(long offset) {
        return damage.lost(offset);
    }

    /** The error for a reader of a damaged offset: a retriable one, while a repair or the tier may help (G3.7, G3.9). */
    public ErrorCode errorAtDamage(long offset) {
        return damage.lostDespiteTier(offset, pointer.remoteEnd())
                ? ErrorCode.CORRUPT_MESSAGE
                : ErrorCode.KAFKA_STORAGE_ERROR;
    }

    /**
     * True if producers have to wait, because another member of the ISR may have batches that this leader's producer
     * states lack (R5.38).
     *
     * @param skipped the first damaged offset that the states were derived without; -1 if there is none
     */
    public boolean awaitsBatches(long skipped) {
        return skipped >= 0 && !damage.lostInWholeIsr(skipped, state);
    }

    public RepairSources repairSources() {
        return new RepairSources(settings.self(), state, role);
    }

    /** Describes the replica for an operator, and changes nothing (B11). */
    public Explanation explain(MonoTime now) {
        return new Explanation(
                settings.self(),
                state,
                log.logStart(),
                log.end(),
                log.highWatermark(),
                role instanceof Leading leading ? leading.explain(now.ms()) : null,
                role instanceof Following following ? following.explain(now.ms()) : null,
                damage.explain());
    }

    /** Null unless this replica leads. */
    Leading leading() {
        return role instanceof Leading leading ? leading : null;
    }

    /** The durable log start offset: after any crash the log starts there or above (R3.27). */
    public long storedLogStart() {
        return log.storedStart();
    }

    IsrState isr() {
        return role instanceof Leading leading ? leading.isr() : null;
    }
}
