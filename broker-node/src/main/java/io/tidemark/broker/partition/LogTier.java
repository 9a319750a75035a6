package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.core.tier.LeaderView;
import io.tidemark.broker.core.tier.RetentionLimit;
import io.tidemark.broker.core.tier.RetentionUnit;
import io.tidemark.broker.core.tier.TierStatus;
import io.tidemark.broker.partition.work.Work;
import io.tidemark.broker.storage.log.Gap;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.SealedLog;
import io.tidemark.broker.storage.log.SealedSegment;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.broker.storage.log.TierSettings;
import io.tidemark.model.TrustedTime;
import io.tidemark.model.metadata.TierPointer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/**
 * Connects a leader's log with the broker's cold tier, and runs the tier's calls on the partition loop. A partition
 * gets one when it first leads with the tier turned on. Any thread may call it, except for {@link #look}.
 */
public final class LogTier {

    /**
     * The leader's log at one moment. {@code segments} has the segments of the view.
     *
     * @param compaction null unless the objects are compacted
     */
    public record Look(LogTier log, LeaderView view, SealedLog segments, LogCompaction.Cold compaction) {}

    private final OpenPartition partition;
    private final LogWriter writer;
    private final LogUpkeep upkeep;
    private final DamageWatch damage;
    private final LogCompaction compaction;
    private volatile TierStatus status;

    LogTier(OpenPartition partition, LogWriter writer, LogUpkeep upkeep, DamageWatch damage, LogCompaction compaction) {
        this.partition = partition;
        this.writer = writer;
        this.upkeep = upkeep;
        this.damage = damage;
        this.compaction = compaction;
    }

    /**
     * Completes {@code result}, with null unless the replica leads in that epoch. Called on the partition loop only.
     */
    public void look(int leaderEpoch, TrustedTime time, CompletableFuture<Look> result) {
        Runnable refuse = () -> result.complete(null);
        partition
                .work()
                .run(
                        () -> {
                            if (leadsIn(leaderEpoch)) {
                                describe(time, result);
                            } else {
                                refuse.run();
                            }
                        },
                        refuse);
    }

    private boolean leadsIn(int leaderEpoch) {
        return partition.replica().leads() && partition.replica().state().leaderEpoch() == leaderEpoch;
    }

    private void describe(TrustedTime time, CompletableFuture<Look> result) {
        SealedLog sealed = partition.log().sealedForRepair(partition.highWatermark());
        TierPointer pointer = partition.pointer();
        LeaderView.Policy policy = policy(time);
        LeaderView.Offsets offsets = offsets(sealed, time);
        if (policy.uploads() && sealed.limit() == SealedLog.Limit.NOT_SYNCED) {
            writer.syncs.syncSoon();
        }
        TransactionRebuild.ifIndexLacksAny(partition, damage);
        LogCompaction.Cold cold = compaction.cold(time.judging(0));
        read(result, () -> {
            List<RetentionUnit> segments = new ArrayList<>();
            for (SealedSegment one : sealed.segments()) {
                segments.add(new RetentionUnit(one.base(), one.end(), one.size(), one.agesFromMs()));
            }
            return new Look(
                    this,
                    new LeaderView(pointer, policy, offsets, segments, sealed.logBytes(), time.nowMs()),
                    sealed,
                    cold);
        });
    }

    private LeaderView.Policy policy(TrustedTime time) {
        TierSettings tier = partition.settings().tier();
        LogSettings.Retention retention = partition.settings().log().retention();
        // Replicas that were compacted apart differ. They keep their segments until the store has a complete log (H22).
        long completeFrom = Math.max(
                partition.log().cleaned().completeFrom(), partition.pointer().compactedTo());
        boolean byArrival = partition.settings().unset().retention();
        boolean keepsAll = partition.pointer().remoteEnd() < completeFrom;
        return new LeaderView.Policy(
                tier.enabled() && !tier.copyDisabled(),
                new RetentionLimit(tier.copyLagMs(), tier.copyLagBytes()),
                keepsAll
                        ? new RetentionLimit(-1, -1)
                        : new RetentionLimit(tier.localRetentionMs(), tier.localRetentionBytes()),
                new RetentionLimit(
                        time.lengthened(retention.ms()
                                + (byArrival && retention.ms() >= 0 ? RetentionUnit.UNNOTED_DELAY_MS : 0)),
                        retention.bytes(),
                        byArrival,
                        partition.hold.objectsFrom()));
    }

    private LeaderView.Offsets offsets(SealedLog sealed, TrustedTime time) {
        SegmentLog log = partition.log();
        long undamaged = Long.MAX_VALUE;
        long lostTo = 0;
        for (SealedSegment segment : sealed.segments()) {
            for (Gap gap : segment.gaps()) {
                if (gap.offsets().to()
                        > Math.max(log.logStartOffset(), partition.pointer().remoteEnd())) {
                    undamaged = Math.min(undamaged, gap.offsets().from());
                } else if (partition.replica().repairHasFailed(gap.offsets().to() - 1)) {
                    lostTo = segment.end();
                }
            }
        }
        return new LeaderView.Offsets(
                log.logStartOffset(),
                log.localStartOffset(),
                log.undecided(partition.highWatermark()),
                undamaged,
                lostTo,
                upkeep.limit(time),
                sealed.completeFrom());
    }

    /** Completes {@code result} on a thread of the log's disk. */
    public <T> void read(CompletableFuture<T> result, Callable<T> task) {
        partition.directory().workers().readers().execute(() -> {
            try {
                result.complete(task.call());
            } catch (Throwable e) {
                result.completeExceptionally(e);
            }
        });
    }

    /** Raises the log start offset for retention, if the replica still leads in that epoch. */
    public void expire(int leaderEpoch, long offset) {
        partition
                .loop()
                .post(() -> partition.work().add(new Work() {
                    @Override
                    public ReplicaEvent run() {
                        if (!leadsIn(leaderEpoch)) {
                            return null;
                        }
                        partition
                                .loop()
                                .log(
                                        partition.name(),
                                        () -> "retention deletes the uploaded records below offset " + offset);
                        return new ReplicaEvent.RecordsExpired(offset);
                    }
                }));
    }

    /** Has the batch at this offset checked, because a read of it has failed. */
    public void damagedAt(long offset) {
        partition.loop().post(() -> damage.met(offset));
    }

    public LogName name() {
        return partition.name();
    }

    TierStatus status() {
        return status;
    }

    public void status(TierStatus newer) {
        status = newer;
    }
}
