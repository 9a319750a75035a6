package io.tidemark.broker.core.replica;

import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TierPointer;
import java.util.Map;

/**
 * The role of a replica in one leader epoch. A role holds only the state that it needs, and that state ends with it.
 * The table at {@link Replica} shows how the role changes.
 *
 * <p>This class has the behaviour of a replica that neither leads nor follows, and the roles override what differs. Its
 * public methods are the questions that concern only a leader or only a follower. Ask {@link Replica#role} each time,
 * because an event may replace the object.
 */
public abstract sealed class Role permits Idle, Preparing, Leading, Following {
    final LogView log;
    final Watchers watchers;

    Role(LogView log, Watchers watchers) {
        this.log = log;
        this.watchers = watchers;
    }

    // ---- metadata ----

    /** Applies newer metadata of the same leader epoch, as of {@code index} in the metadata log. */
    void metadata(PartitionState newer, Map<Integer, BrokerView> views, long index, long nowMs, Effects effects) {}

    /** See {@link ReplicaEvent.EligibilityChanged}. */
    void eligibility(Map<Integer, BrokerView> views, long index, long nowMs, Effects effects) {}

    /** See {@link ReplicaEvent.BaseOffered}. The offer is for the leader epoch of this role. */
    void baseOffered(ReplicaEvent.BaseOffered base, TierPointer pointer, Effects effects) {}

    /** Ends this role, because a leader epoch begins or the replica is removed. */
    void resign(Effects effects) {}

    // ---- the log ----

    /** See {@link ReplicaEvent.Written}. */
    void written(long end, long nowMs, Effects effects) {
        log.written(end);
    }

    void truncated(ReplicaEvent.LogTruncated truncated, Effects effects) {
        log.truncated(truncated.logStart(), truncated.end(), truncated.epochs());
        log.localStart(truncated.localStart());
        effects.add(new Effect.HighWatermarkMoved(log.highWatermark()));
        if (log.storedStart() < log.logStart()) {
            effects.add(new Effect.StoreLogStart(log.logStart()));
        }
    }

    /**
     * Retention has deleted segments, so the log starts with the first remaining one. No checkpoint is needed, because
     * that log start offset becomes durable when their files are gone (R3.27).
     */
    final void segmentsDeleted(long logStart, long localStart, Effects effects) {
        if (logStart > log.logStart()) {
            log.logStart(logStart);
            logStartRaised(effects);
        }
        log.localStart(localStart);
    }

    /** Called after retention has raised the log start offset. */
    void logStartRaised(Effects effects) {}

    /** See {@link ReplicaEvent.LogStartStored}. */
    void logStartStored(long logStart, Effects effects) {
        log.startStored(logStart);
    }

    /** The last stable offset may have moved, and it is passed on together with the high watermark. */
    final void transactionsRebuilt(Effects effects) {
        effects.add(new Effect.HighWatermarkMoved(log.highWatermark()));
        watchers.markMoved(effects);
    }

    // ---- reads ----

    /** Answers a fetch; returns null if this role does not serve that kind of fetch. */
    ReadVerdict read(Fetch fetch, long nowMs, Effects effects) {
        return null;
    }

    // ---- questions about a leader ----

    /** Like {@link Replica#knownCommitted}, but a leader leaves out what it has committed in its own epoch (R7.74). */
    public long committedBeforeLeading() {
        return log.knownCommitted();
    }

    /** Earlier leaders have none of this log's records from this offset on. */
    public long epochStart() {
        return log.end();
    }

    /**
     * Returns a time before which this leader has appended no record from that offset on. It is {@link Long#MIN_VALUE}
     * for all but the newest records.
     */
    public long appendedMs(long offset) {
        return Long.MIN_VALUE;
    }

    /** True if a client that looks up an offset at or above the high watermark gets OFFSET_NOT_AVAILABLE (R3.22). */
    public boolean markBehindEpochStart() {
        return false;
    }

    /** True if this leader commits nothing until a second replica is in the ISR or the lag limit has passed (B26). */
    public boolean waitsForSecond() {
        return false;
    }

    /** True if this replica leads after a loss of the whole ISR, and may still give way to a longer log (B26). */
    public boolean mayGiveWay() {
        return false;
    }

    /** A follower that has kept the high watermark where it is for that time. */
    public record Holdup(int follower, long ms) {}

    /** Returns null unless this replica leads, and its high watermark has waited for a follower for 10 ms or more. */
    public Holdup holdup(MonoTime now) {
        return null;
    }

    // ---- questions about a follower ----

    /** True once the leader has answered a fetch of this follower without finding that the logs diverge. */
    boolean confirmed() {
        return false;
    }

    /**
     * Returns the offset up to which the log must be synced before the next fetch; 0 unless that fetch could complete a
     * reassignment. The old replicas are deleted then, and with them the synced copies of these records (G2.10).
     */
    public long syncedBeforeFetch() {
        return 0;
    }

    /** Returns the round trip to the leader if this replica follows and its partition wants several racks, else 0. */
    public long leaderRoundTripMs() {
        return 0;
    }

    /** True if this replica follows, and has fetched records that are not written and synced yet (B16). */
    public boolean fetchWaitsForSync() {
        return false;
    }

    /** True if this replica follows outside the ISR, so that its fetches may be throttled (R4.23). */
    public boolean fetchMayWait() {
        return false;
    }

    /**
     * True if this replica follows outside the ISR, and its log ends below the leader's high watermark (R4.23). From
     * there on producers may wait for it, also before it is in the ISR.
     */
    public boolean fetchIsPaced() {
        return false;
    }

    /** True while the quota of moves limits the copy to this follower, and the follower is outside the ISR. */
    public boolean isTargetOfMove() {
        return false;
    }

    /** When a delayed fetch becomes due; {@link Long#MAX_VALUE} if none is delayed. */
    public long fetchDeadlineMs(MonoTime now) {
        return Long.MAX_VALUE;
    }

    /**
     * Returns the number of offsets by which a follower's log ends below the leader's high watermark, as of the last
     * answer (R9.11); 0 if this replica does not follow.
     */
    public long followerLag() {
        return 0;
    }
}
