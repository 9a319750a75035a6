package io.tidemark.broker.core.replica;

import io.tidemark.broker.core.replica.ReplicaEvent.FetchedBatch.Shape;
import io.tidemark.model.Check;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.MonoTime;
import io.tidemark.model.Settlement;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TierPointer;
import java.util.List;
import java.util.Map;

/**
 * Follows the leader for one leader epoch: decides where to fetch from, what to append and when to truncate.
 *
 * <pre>
 *   (start)     --compacted log is incomplete--------&gt; Truncating (G1.37)
 *   (start)     --a mirror copies the partition------&gt; Fetching beyond the end, until the logs agree (M10)
 *   Fetching    --answer with records----------------&gt; Fetching at the new end (R6.11, R6.15)
 *   Fetching    --records while others are unsynced--&gt; Fetching; they are dropped unless they only append (B50)
 *   Fetching    --the leader has purged too far------&gt; Truncating fully (G1.33)
 *   Fetching    --answer diverges--------------------&gt; Truncating (R6.30, B27)
 *   Fetching    --the same, this log should lead-----&gt; Fetching with a claim, once (B26)
 *   Fetching    --OFFSET_OUT_OF_RANGE----------------&gt; Asking (R6.35)
 *   Fetching    --the leader sends its base----------&gt; Truncating fully, to that base (H10)
 *   Fetching    --any other error--------------------&gt; Delayed for a pause (R6.12)
 *   Truncating  --truncated and synced---------------&gt; Fetching at the new end, next round (R6.32)
 *   Asking      --leader's log ends below our end----&gt; Truncating to it
 *   Asking      --leader's log starts above our end--&gt; Truncating fully, to that start
 *   Asking      --neither----------------------------&gt; Fetching
 *   Delayed     --time-------------------------------&gt; Fetching
 * </pre>
 *
 * The epoch history always explains the log (B10), so every fetch carries the last epoch, and there is no separate
 * truncation phase at the start (R6.2), except in a mirrored partition.
 */
final class Following extends Role {
    private enum Phase {
        FETCHING,
        TRUNCATING,
        ASKING
    }

    /** No log reaches this offset, so a leader answers a fetch above it with the end of the fetch's epoch. */
    private static final long BEYOND = 1L << 62;

    private final ReplicaSettings settings;
    private final FetchAhead ahead;
    private PartitionState state;
    private Phase phase = Phase.FETCHING;

    private boolean confirmed;

    /** No fetch before this moment; monotonic milliseconds. */
    private long delayedUntilMs = FollowerProgress.NEVER;
    /** Error of the last answer, so that a lasting failure is logged once. */
    private ErrorCode lastError = ErrorCode.NONE;
    /** The leader's high watermark in its last answer, -1 before the first, and the time of that answer. */
    private long toldMark = -1;

    private long toldMs = FollowerProgress.NEVER;
    /**
     * High watermark and log start of the last answer, adopted as far as the records count (R3.20, R3.25). Both are -1
     * once all records count.
     */
    private long leaderMark = -1;

    private long leaderStart = -1;
    /**
     * Fetch offset to use instead of the log end offset, -1 if none. Set after the log was restarted at the base of a
     * batch that begins below the leader's log start: the leader answers only from its log start on, and nothing lies
     * between the two offsets (S29).
     */
    private long askFrom = -1;

    /** True once this replica has claimed to lead; it does so once in a leader epoch. */
    private boolean claimed;
    /** The claim that fetches make instead of naming the log end offset, with the leader's last epoch; null if none. */
    private Claim claim;

    private int claimEpoch;
    /**
     * True while a mirrored log may have records that its leader lacks. Fetches do not name the log end offset then: after a
     * truncation, a delayed one would count as soon as the leader had copied the same records (M10).
     */
    private boolean comparing;

    /** The log end offset at which a replica that is being added first reached the high watermark; 0 before that. */
    private long copiedTo;

    Following(ReplicaSettings settings, LogView log, Watchers watchers, PartitionState state) {
        super(log, watchers);
        this.settings = settings;
        this.ahead = new FetchAhead(log);
        this.state = state;
        this.comparing = MirroredLog.is(state) && log.end() > 0;
    }

    static Following start(
            ReplicaSettings settings, LogView log, Watchers watchers, PartitionState state, Effects effects) {
        effects.say(
                "follows broker %d with leader epoch %d from offset %d, partition epoch %d, high watermark %d",
                state.leader(), state.leaderEpoch(), log.end(), state.partitionEpoch(), log.highWatermark());
        effects.add(new Effect.StartFetching(state.leader(), state.leaderEpoch()));
        Following following = new Following(settings, log, watchers, state);
        if (log.incomplete()) {
            // G1.37: this leader may not have the records for which the last one removed others. The truncation comes
            // before the first fetch, which could bring this replica into the ISR.
            String reason = "the copy of compacted records was interrupted before offset " + log.completeFrom();
            following.phase = Phase.TRUNCATING;
            effects.sayAlways("fetching again from the last offset at which the log was complete: %s", reason);
            effects.add(new Effect.Truncate(log.end(), reason));
        }
        return following;
    }

    /** Newer metadata of the same leader epoch: fetching continues unchanged (R2.43). */
    @Override
    void metadata(PartitionState newer, Map<Integer, BrokerView> views, long index, long nowMs, Effects effects) {
        state = newer;
    }

    @Override
    void resign(Effects effects) {
        effects.add(new Effect.StopFetching());
    }

    @Override
    boolean confirmed() {
        return confirmed;
    }

    /** Position of the next fetch; null while none may be sent. */
    FetchPosition position(long nowMs, boolean mayFetchAhead) {
        if (phase != Phase.FETCHING || nowMs < delayedUntilMs) {
            return null;
        }
        long writtenEnd =
                mayFetchAhead && !fetchMayWait() && askedOffset() == log.end() ? ahead.writtenEnd() : FetchAhead.OFF;
        if (writtenEnd == FetchAhead.OFF && !log.allCounts()) {
            return null;
        }
        int epoch = claim == null ? log.epochs().latestEpoch() : claimEpoch;
        return new FetchPosition(
                state.leader(),
                state.leaderEpoch(),
                askedOffset(),
                comparing && epoch < 0 ? state.leaderEpoch() : epoch,
                log.storedStart(),
                log.settlement().settledTo(),
                writtenEnd);
    }

    @Override
    public long leaderRoundTripMs() {
        return state.racks().applies() ? settings.distances().roundTripMs(state.racks(), state.leader()) : 0;
    }

    @Override
    public boolean fetchWaitsForSync() {
        return log.end() < log.stagedEnd();
    }

    @Override
    public boolean fetchMayWait() {
        return !state.isr().contains(settings.self());
    }

    @Override
    public boolean fetchIsPaced() {
        return fetchMayWait() && !hasReachedLeader();
    }

    @Override
    public boolean isTargetOfMove() {
        return fetchMayWait() && state.isPacedTo(settings.self());
    }

    @Override
    public long syncedBeforeFetch() {
        if (!isAdded() || state.isr().contains(settings.self())) {
            return 0;
        }
        // Until the leader has told its high watermark, any fetch may reach it.
        return toldMark < 0 ? log.end() : Math.min(copiedTo, log.end());
    }

    private boolean isAdded() {
        return !state.adding().isEmpty() && state.adding().contains(settings.self());
    }

    private long askedOffset() {
        if (comparing) {
            return BEYOND + log.end();
        }
        return claim == null ? Math.max(log.end(), askFrom) : claim.offset;
    }

    @Override
    public long fetchDeadlineMs(MonoTime now) {
        return phase == Phase.FETCHING && delayedUntilMs > now.ms() ? delayedUntilMs : Long.MAX_VALUE;
    }

    void fetchAnswered(ReplicaEvent.FetchAnswered answer, long nowMs, Effects effects) {
        if (answer.leaderEpoch() != state.leaderEpoch()) {
            return;
        }
        // R6.10: accept only the answer to the current fetch, and only once.
        if (phase == Phase.FETCHING && (log.allCounts() ? answer.offset() == askedOffset() : onlyAppends(answer))) {
            take(answer, nowMs, effects);
            ahead.dropped(hasUnstaged(answer));
        } else if (!isRead(answer) || hasUnstaged(answer)) {
            ahead.dropped(true);
        }
    }

    /**
     * B50: true if the answer may be taken while earlier records wait for their sync. Any other answer could truncate the
     * log, or change its completeness or settlement.
     */
    private boolean onlyAppends(ReplicaEvent.FetchAnswered answer) {
        List<ReplicaEvent.FetchedBatch> batches = answer.batches();
        return isRead(answer)
                && answer.offset() == log.stagedEnd()
                && (batches.isEmpty()
                        || batches.getFirst().baseOffset() >= log.stagedEnd()
                                && batches.getFirst().epoch() >= log.epochs().latestEpoch()
                                && completeFrom(answer) <= log.end());
    }

    private static boolean isRead(ReplicaEvent.FetchAnswered answer) {
        return answer.error() == ErrorCode.NONE && answer.diverging().isUndefined();
    }

    private boolean hasUnstaged(ReplicaEvent.FetchAnswered answer) {
        return !answer.batches().isEmpty() && answer.batches().getLast().lastOffset() >= log.stagedEnd();
    }

    private void take(ReplicaEvent.FetchAnswered answer, long nowMs, Effects effects) {
        switch (answer.error()) {
            case NONE -> {
                toldMark = answer.highWatermark();
                toldMs = nowMs;
                if (answer.diverging().isUndefined()) {
                    confirmed = true;
                    if (answer.compacted().bound() != log.bound().offset()) {
                        log.bound(new SettledBound(answer.compacted().bound(), -1));
                    }
                    append(answer, nowMs, effects);
                } else {
                    diverged(answer.diverging(), answer.logStart(), effects);
                }
            }
            case OFFSET_OUT_OF_RANGE -> {
                phase = Phase.ASKING;
                askFrom = -1;
                claim = null;
                effects.add(new Effect.AskLeaderOffsets(state.leaderEpoch()));
            }
            case UNKNOWN_LEADER_EPOCH, NOT_LEADER_OR_FOLLOWER, UNKNOWN_TOPIC_ID, UNKNOWN_TOPIC_OR_PARTITION ->
                // The leader's metadata does not have this epoch or topic yet; it will within moments (O6).
                delayedUntilMs = nowMs + settings.fetchRetryMs();
            case OFFSET_MOVED_TO_TIERED_STORAGE ->
                // The leader's base follows, unless the response had no room for it.
                delayedUntilMs = nowMs + settings.fetchRetryMs();
            case FENCED_LEADER_EPOCH ->
                // Newer metadata is about to arrive and will replace this state (R6.12).
                delayedUntilMs = nowMs + settings.fetchBackoffMs();
            default -> {
                delayedUntilMs = nowMs + settings.fetchBackoffMs();
                if (answer.error() != lastError) {
                    effects.say(
                            "fetch from broker %d failed with %s, retrying every %d ms",
                            state.leader(), answer.error(), settings.fetchBackoffMs());
                }
            }
        }
        lastError = answer.error();
    }

    /** R6.15: appends the batches in order, up to the first one of a leader epoch above this replica's. */
    private void append(ReplicaEvent.FetchAnswered answer, long nowMs, Effects effects) {
        List<ReplicaEvent.FetchedBatch> batches = answer.batches();
        if (!batches.isEmpty() && batches.get(0).lastOffset() < log.stagedEnd()) {
            // The first batch lies wholly below the log end offset, so this is not an answer to the current fetch.
            // Fetch again.
            delayedUntilMs = nowMs + settings.fetchRetryMs();
            return;
        }
        int i = 0;
        while (i < batches.size() && batches.get(i).epoch() <= state.leaderEpoch()) {
            ReplicaEvent.FetchedBatch first = batches.get(i);
            if (log.stagedEnd() == log.logStart()
                    && first.baseOffset() != log.stagedEnd()
                    && first.baseOffset() <= askedOffset()
                    && first.lastOffset() >= log.stagedEnd()) {
                // The log starts inside the leader's batch (S29): restart it at the base of that batch. The log start
                // of the answer is adopted afterwards.
                phase = Phase.TRUNCATING;
                askFrom = askedOffset();
                effects.add(new Effect.TruncateFully(
                        first.baseOffset(), "the leader's first batch starts at " + first.baseOffset()));
                return;
            }
            boolean inside = first.baseOffset() < log.stagedEnd();
            Check.that(!inside || i == 0, "fetched batches do not overlap", first.baseOffset(), log.stagedEnd());
            if (inside && first.shape() == Shape.ORIGINAL) {
                // The log ends inside a batch of the leader (S36): truncate to its base, and fetch the batch whole.
                truncate(first.baseOffset(), "our end lies inside the leader's batch", effects);
                return;
            }
            if (i == 0 && !admitted(answer, effects)) {
                return;
            }
            int epoch = first.epoch();
            if (i == 0
                    && epoch < log.epochs().latestEpoch()
                    && (state.copy().copied() || epoch < state.copy().firstOwnEpoch())) {
                // A leader whose log began inside a gap did not know the epoch before that gap (M12).
                truncate(
                        log.endBefore(epoch + 1), "the leader has filled a gap in the earlier epoch " + epoch, effects);
                return;
            }
            Check.that(
                    epoch >= log.epochs().latestEpoch(),
                    "epochs of a log do not decrease (B22)",
                    epoch,
                    log.epochs().latestEpoch());
            if (epoch > log.epochs().latestEpoch()) {
                MirroredLog.beforeEpoch(log, state, effects);
                log.epochs(log.epochs().assign(epoch, Math.max(first.baseOffset(), log.stagedEnd())));
                effects.add(new Effect.PersistEpochs(log.epochs()));
            }
            int to = first.to();
            long last = first.lastOffset();
            i++;
            while (!inside && i < batches.size() && batches.get(i).epoch() == epoch) {
                ReplicaEvent.FetchedBatch next = batches.get(i++);
                Check.that(next.baseOffset() > last, "offsets of fetched batches increase", next.baseOffset(), last);
                last = next.lastOffset();
                to = next.to();
            }
            effects.add(
                    inside
                            ? new Effect.StageRest(first.from(), to, epoch, log.stagedEnd())
                            : new Effect.StageFetched(first.from(), to, epoch));
            log.stage(last + 1);
            ahead.staged(to - first.from());
            askFrom = -1;
        }
        leaderMark = answer.highWatermark();
        leaderStart = answer.logStart();
        if (batches.isEmpty() || log.allCounts()) {
            adoptLeaderMark(effects);
        }
    }

    /** G1.33: prepares the log for compacted batches. Returns false if it has to start over instead. */
    private boolean admitted(ReplicaEvent.FetchAnswered answer, Effects effects) {
        long completeFrom = completeFrom(answer);
        if (completeFrom <= log.end()) {
            return true;
        }
        Settlement leader = answer.compacted().settlement();
        // A swap may change it at any time, and must not be undone.
        Settlement own = log.settlement();
        Settlement settlement = own.copying(leader, log.localStart(), log.end());
        if (settlement == null) {
            String reason = String.format(
                    "broker %d has removed tombstones or markers up to offset %d, and this log ends at %d",
                    state.leader(), leader.purgedTo(), log.end());
            phase = Phase.TRUNCATING;
            effects.sayAlways("copying the whole log again, so that no deleted record returns: %s", reason);
            effects.add(new Effect.TruncateFully(Math.max(answer.logStart(), log.logStart()), reason));
            return false;
        }
        if (completeFrom > log.completeFrom()) {
            log.completeFrom(completeFrom);
            effects.add(new Effect.StoreCompleteFrom(completeFrom));
        }
        if (!settlement.equals(own)) {
            effects.add(new Effect.StoreSettlement(settlement));
        }
        return true;
    }

    /** G1.37: a leader that does not tell has removed records only for later ones below its high watermark. */
    private long completeFrom(ReplicaEvent.FetchAnswered answer) {
        long told = answer.compacted().completeFrom();
        if (state.copy().copied()) {
            // Every leader of a copy gets the records for which its source has removed others (M12).
            return told;
        }
        for (int i = 0; told == 0 && i < answer.batches().size(); i++) {
            if (answer.batches().get(i).shape() == Shape.THINNED) {
                return answer.highWatermark();
            }
        }
        return told;
    }

    @Override
    void written(long end, long nowMs, Effects effects) {
        log.written(end);
        ahead.synced();
        // A follower that fetches ahead under steady load always has unsynced records, so this cannot wait for all.
        adoptLeaderMark(effects);
    }

    private void adoptLeaderMark(Effects effects) {
        if (leaderMark >= 0) {
            long mark = log.clamp(leaderMark);
            if (mark != log.highWatermark()) {
                log.highWatermark(mark);
                effects.add(new Effect.HighWatermarkMoved(mark));
                watchers.markMoved(effects);
            }
        }
        raiseLogStart(leaderStart, effects);
        if (log.allCounts()) {
            if (copiedTo == 0 && isAdded() && hasReachedLeader()) {
                copiedTo = log.end();
            }
            leaderMark = -1;
            leaderStart = -1;
        }
    }

    private void raiseLogStart(long start, Effects effects) {
        if (start > log.logStart() && start <= log.end()) {
            long before = log.highWatermark();
            log.logStart(start);
            effects.add(new Effect.RaiseLogStart(start));
            effects.add(new Effect.StoreLogStart(start));
            if (log.highWatermark() != before) {
                effects.add(new Effect.HighWatermarkMoved(log.highWatermark()));
            }
            watchers.startMoved(effects);
        }
    }

    /** R4.41: consumers read from this log up to its own high watermark, which is never above the leader's. */
    @Override
    ReadVerdict read(Fetch any, long nowMs, Effects effects) {
        if (!(any instanceof Fetch.OfConsumer fetch) || !fetch.anyReplica()) {
            return null;
        }
        ErrorCode error = ReadRules.epochError(fetch.leaderEpoch(), state.leaderEpoch());
        ReadVerdict refusal = ReadRules.ofConsumer(error, fetch, log, state);
        return refusal != null ? refusal : ReadRules.allowed(fetch, log);
    }

    /** R6.30: truncates to the last offset that both logs can share, unless this replica first claims to lead (B26). */
    private void diverged(EpochAndOffset leader, long leaderLogStart, Effects effects) {
        Divergence divergence = new Divergence(settings.self(), log, state);
        long common = divergence.commonEnd(leader);
        if (comparing) {
            // A leader without records has no epochs to compare.
            common = leader.offset() == leaderLogStart ? leaderLogStart : common;
            if (common >= log.end()) {
                comparing = false;
                return;
            }
        } else if (!claimed) {
            claim = divergence.claim(leader);
            if (claim != null) {
                claimed = true;
                claimEpoch = leader.epoch();
                effects.say(
                        "has records that broker %d lacks after the loss of the whole ISR: its log ends epoch %d at offset %d, this log at %d",
                        state.leader(), leader.epoch(), leader.offset(), log.end());
                // R3.26: this replica must not lead with records that the leader has deleted.
                raiseLogStart(Math.min(leaderLogStart, divergence.commonEnd(leader)), effects);
                return;
            }
        }
        claim = null;
        discard(
                common,
                String.format(
                        "the log of broker %d ends epoch %d at offset %d; this log has the epochs %s and ends at"
                                + " offset %d",
                        state.leader(), leader.epoch(), leader.offset(), log.epochs(), log.end()),
                effects);
    }

    void leaderOffsets(ReplicaEvent.LeaderOffsets offsets, Effects effects) {
        if (phase != Phase.ASKING || offsets.leaderEpoch() != state.leaderEpoch()) {
            return;
        }
        phase = Phase.FETCHING;
        if (offsets.latest() < log.end()) {
            discard(
                    offsets.latest(),
                    String.format(
                            "the log of broker %d ends at offset %d, this log at %d",
                            state.leader(), offsets.latest(), log.end()),
                    effects);
        } else if (offsets.earliest() > log.end()) {
            phase = Phase.TRUNCATING;
            effects.add(new Effect.TruncateFully(
                    offsets.earliest(),
                    String.format(
                            "the log of broker %d starts at offset %d, this log ends at %d",
                            state.leader(), offsets.earliest(), log.end())));
        }
    }

    /** Starts over at the leader's first segment, because the records before it are only in the cold tier (H10). */
    @Override
    void baseOffered(ReplicaEvent.BaseOffered base, TierPointer pointer, Effects effects) {
        if (phase == Phase.FETCHING && log.allCounts() && log.end() < base.offset()) {
            phase = Phase.TRUNCATING;
            askFrom = -1;
            effects.say(
                    "starts over at offset %d, where the segments of broker %d begin; this log ends at offset %d",
                    base.offset(), state.leader(), log.end());
            effects.add(new Effect.StartOver(base.stored(), Math.max(base.logStart(), log.logStart())));
        }
    }

    /** B27: truncates records that the leader does not have, and keeps them first if they may be committed. */
    private void discard(long target, String reason, Effects effects) {
        String keep = new Divergence(settings.self(), log, state).reasonToKeep(target);
        if (keep != null) {
            effects.add(new Effect.SetAside(target, keep));
        }
        truncate(target, reason, effects);
    }

    private void truncate(long target, String reason, Effects effects) {
        phase = Phase.TRUNCATING;
        effects.sayAlways(
                "truncating from %d to %d%s: %s",
                log.end(),
                target,
                target < log.highWatermark() ? " (below the high watermark " + log.highWatermark() + ")" : "",
                reason);
        effects.add(new Effect.Truncate(target, reason));
    }

    @Override
    public long followerLag() {
        return Math.max(0, toldMark - log.end());
    }

    /** Describes this follower for an operator (B11). */
    Explanation.Followership explain(long nowMs) {
        boolean delayed = phase == Phase.FETCHING && delayedUntilMs > nowMs;
        return new Explanation.Followership(
                state.leader(),
                delayed ? Explanation.Activity.DELAYED : Explanation.Activity.valueOf(phase.name()),
                Math.max(log.end(), askFrom),
                delayed ? delayedUntilMs - nowMs : 0,
                lastError,
                toldMark,
                toldMs == FollowerProgress.NEVER ? Explanation.NEVER_MS : nowMs - toldMs);
    }

    @Override
    void truncated(ReplicaEvent.LogTruncated truncated, Effects effects) {
        super.truncated(truncated, effects);
        phase = Phase.FETCHING;
    }

    void fetchFailed(int leaderEpoch, long nowMs) {
        if (leaderEpoch == state.leaderEpoch()) {
            if (phase == Phase.ASKING) {
                phase = Phase.FETCHING;
            }
            delayedUntilMs = nowMs + settings.fetchRetryMs();
        }
    }

    /** True if the log ends at the last high watermark that the leader has told, or above it. */
    private boolean hasReachedLeader() {
        return toldMark >= 0 && log.end() >= toldMark;
    }
}
