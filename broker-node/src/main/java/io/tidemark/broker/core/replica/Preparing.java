package io.tidemark.broker.core.replica;

import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.ReplicaReport;
import io.tidemark.model.metadata.TierPointer;
import java.util.Map;

/**
 * The role of a replica that was elected, and serves nothing until its log is fit to lead. Most logs are fit at once.
 * These are not:
 *
 * <pre>
 *   a mirror was rewound below the log end offset    the log is truncated (M18)
 *   the log lacks the cold tier's last record        it starts over behind that record, with the manifest's state (H8)
 *   the log ends below the cold tier's first record  it starts over at that record (H8)
 * </pre>
 */
final class Preparing extends Role {
    private final ReplicaSettings settings;
    /** The lowest log start offset with which this replica may lead in this epoch (R7.73). */
    private final long startOfMembers;

    // The newest metadata, with which the replica will lead.
    private PartitionState state;
    private Map<Integer, BrokerView> brokers;
    private long index;

    /** @param before the state of the partition before the election; null if this replica knows none */
    Preparing(
            ReplicaSettings settings,
            LogView log,
            Watchers watchers,
            ReplicaEvent.MetadataChanged election,
            PartitionState before) {
        super(log, watchers);
        this.settings = settings;
        this.startOfMembers = before != null && before.dependsOnReports() ? highestStartOfMembers(before) : 0;
        this.state = election.state();
        this.brokers = election.brokers();
        this.index = election.index();
    }

    private static long highestStartOfMembers(PartitionState leaderless) {
        return leaderless.unproven().stream()
                .filter(report -> !report.isOfOutsider())
                .mapToLong(ReplicaReport::logStart)
                .max()
                .orElse(0);
    }

    /** Like {@link #leadIfReady}, but first orders the truncation of a rewind if one is due. */
    Role begin(TierPointer pointer, Leading before, long nowMs, Effects effects) {
        return MirroredLog.rewind(log, state, effects) ? this : leadIfReady(pointer, before, nowMs, effects);
    }

    /**
     * Returns the role of the leader, or this role if the log must first be replaced because the cold tier has gone
     * further (H8).
     *
     * @param before this replica's leadership that has ended with the same event; else null
     */
    Role leadIfReady(TierPointer pointer, Leading before, long nowMs, Effects effects) {
        if (awaitsBase(pointer)) {
            effects.say(
                    "is elected, but lacks the last record of the cold tier, at offset %d; it leads once it has read the manifest",
                    pointer.remoteEnd() - 1);
            return this;
        }
        if (log.end() < pointer.remoteStart()) {
            effects.add(new Effect.TruncateFully(pointer.remoteStart(), "the cold tier has deleted all records below"));
            return this;
        }
        TieredLog.commitRemote(log, pointer, effects);
        acceptIncompleteLog(pointer, effects);
        Leading leading = Leading.assume(settings, log, watchers, state, brokers, index, before, nowMs, effects);
        leading.deleteBelow(TieredLog.lowestStart(log, pointer, pointer), effects);
        keepDeletions(leading, effects);
        return leading;
    }

    /** A compacted log that lacks records counts as complete once it leads, since nobody can send them (G1.37). */
    private void acceptIncompleteLog(TierPointer pointer, Effects effects) {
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
    }

    /**
     * The winner of an unclean election starts its log no lower than the members of the last ISR and ELR. It may have
     * been away while they deleted records (R7.73).
     */
    private void keepDeletions(Leading leading, Effects effects) {
        long start = Math.min(startOfMembers, log.end());
        if (start > log.highWatermark()) {
            // Only committed records are deleted.
            log.highWatermark(start);
            effects.add(new Effect.HighWatermarkMoved(start));
        }
        leading.deleteBelow(start, effects);
    }

    /** See {@link Replica#awaitsBase}. */
    boolean awaitsBase(TierPointer pointer) {
        return TieredLog.lacksRemoteEnd(log, pointer);
    }

    @Override
    void baseOffered(ReplicaEvent.BaseOffered base, TierPointer pointer, Effects effects) {
        if (awaitsBase(pointer) && base.offset() == pointer.remoteEnd()) {
            TieredLog.continueAt(base, pointer, new Divergence(settings.self(), log, state), effects);
        }
    }

    @Override
    void metadata(PartitionState newer, Map<Integer, BrokerView> views, long asOf, long nowMs, Effects effects) {
        state = newer;
        eligibility(views, asOf, nowMs, effects);
    }

    @Override
    void eligibility(Map<Integer, BrokerView> views, long asOf, long nowMs, Effects effects) {
        brokers = views;
        index = asOf;
    }
}
