package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.core.replica.SettledBound;
import io.tidemark.broker.partition.work.Work;
import io.tidemark.broker.partition.work.WorkOrder;
import io.tidemark.broker.storage.compaction.Cleanable;
import io.tidemark.broker.storage.compaction.Cleaner;
import io.tidemark.broker.storage.compaction.ColdLog;
import io.tidemark.broker.storage.compaction.CompactionStatus;
import io.tidemark.broker.storage.log.CleanedLog;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.NewSegment;
import io.tidemark.broker.storage.log.RoundResult;
import io.tidemark.broker.storage.log.SealedLog;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.model.TrustedTime;
import java.util.function.Consumer;

/** Connects the log of one partition with the broker's cleaner, whose calls it moves to the partition loop. */
public final class LogCompaction implements Cleanable {
    /** Lets the leader of a tiered log compact its objects, on the thread of the cleaner. */
    public record Cold(Cleanable partition, Cleaner.Host cleaner, ColdLog.Terms terms) {}

    private final OpenPartition partition;
    private final WorkOrder work;
    private final LogWriter writer;
    private final CoordinatorAccess coordinator;
    private final DamageWatch damage;
    private final MirroredPartition mirror;
    private volatile CompactionStatus status = CompactionStatus.UNKNOWN;

    /** The cleaner that has last asked for this log while it was tiered; null if none has. */
    private Cleaner.Host coldCleaner;

    LogCompaction(
            OpenPartition partition,
            LogWriter writer,
            CoordinatorAccess coordinator,
            DamageWatch damage,
            MirroredPartition mirror) {
        this.partition = partition;
        this.work = partition.work();
        this.writer = writer;
        this.coordinator = coordinator;
        this.damage = damage;
        this.mirror = mirror;
    }

    /**
     * True if this replica compacts. Before the first metadata a partition has the broker's default policy, which may not
     * be that of its topic. A log that is being restored waits (M22), and so does a copy that may have missed a
     * tombstone (M20). Only the leader compacts a tiered log (H20). Called on the partition loop only.
     */
    public boolean wanted() {
        return partition.replica() != null
                && partition.replica().state() != null
                && !partition.replica().isBeingRestored()
                && !mirror.isDoubted()
                && partition.settings().compacted()
                && (!tiered() || partition.replica().leads());
    }

    private boolean tiered() {
        return partition.settings().tier().enabled();
    }

    /** Returns null unless the leader is to compact the objects. Called on the partition loop only. */
    Cold cold(long wallClockMs) {
        if (coldCleaner == null
                || !wanted()
                || !tiered()
                || partition.settings().tier().copyDisabled()) {
            return null;
        }
        ColdLog.Terms terms = new ColdLog.Terms(
                partition.settings().log(),
                partition.pointer().localStart(),
                partition.log().logEndOffset(),
                tombstonesKeptFrom(wallClockMs));
        return new Cold(this, coldCleaner, terms);
    }

    /** Restored tombstones may have expired already, but the restored groups must still read them (M22). */
    private long tombstonesKeptFrom(long wallClockMs) {
        return partition.replica().keepsTombstones(wallClockMs) ? 0 : partition.hold.tombstonesFrom();
    }

    /** Returns the offset below which tombstones may go. No replica holds back those in the store (H21). */
    public SettledBound bound() {
        return tiered()
                ? new SettledBound(partition.pointer().settlement().settledTo(), -1)
                : partition.replica().settledBound();
    }

    /**
     * Offers a compacted log to the cleaner. Called on the partition loop only.
     */
    public void offerTo(Cleaner cleaner, TrustedTime time) {
        long wallClockMs = time.nowMs();
        coldCleaner = tiered() ? cleaner.host() : null;
        if (!wanted() || tiered() || partition.moving) {
            return;
        }
        TransactionRebuild.ifIndexLacksAny(partition, damage);
        work.add(new Work() {
            @Override
            public boolean afterWrite() {
                return true;
            }

            @Override
            public ReplicaEvent run() {
                if (partition.log().needsRollAt(wallClockMs)) {
                    work.pauseAtOnce(partition.log()::roll, () -> null);
                }
                return null;
            }
        });
        boolean settles = wallClockMs != SegmentLog.NO_CLOCK;
        if (settles) {
            work.tell(new ReplicaEvent.SettlementDue());
        }
        work.run(() -> {
            SealedLog log = partition.log().sealed(partition.highWatermark());
            LogSettings.Compaction wanted = partition.settings().log().compaction();
            if (settles) {
                long bound = coordinator.loading()
                        ? 0
                        : Math.min(partition.replica().settledBound().offset(), tombstonesKeptFrom(time.judging(0)));
                partition
                        .log()
                        .cleaned()
                        .allowSettling(log, bound, wallClockMs, time.uncountedMs(wanted.deleteRetentionMs()));
            }
            cleaner.offer(this, log, time.judging(wanted.minLagMs()));
            if (log.limit() == SealedLog.Limit.NOT_SYNCED
                    || partition.log().cleaned().copyAwaitsSync()) {
                writer.syncs.syncSoon();
            }
        });
    }

    /** Like {@link #offerTo}, but only if the log has more bytes than a segment. */
    public void offerIfLong(Cleaner cleaner, TrustedTime time) {
        if (wanted()
                && partition.log().sizeInBytes()
                        > partition.settings().log().segments().bytes()) {
            offerTo(cleaner, time);
        }
    }

    @Override
    public LogName name() {
        return partition.name();
    }

    @Override
    public CompactionStatus status() {
        return status;
    }

    @Override
    public void status(CompactionStatus newer) {
        status = newer;
    }

    @Override
    public void swap(NewSegment segment, long cleanedTo, Consumer<Boolean> then) {
        Runnable refuse = () -> then.accept(false);
        onLoop(
                () -> {
                    if (wanted() && !tiered() && !partition.moving) {
                        partition.swap(segment, cleanedTo, then);
                    } else {
                        refuse.run();
                    }
                },
                refuse);
    }

    @Override
    public void roundEnded(SealedLog began, RoundResult result, Runnable then) {
        onLoop(
                () -> {
                    if (!tiered() && partition.log().cleaned().roundEnded(began, result)) {
                        settle(result, then);
                    } else {
                        then.run();
                    }
                },
                then);
    }

    private void settle(RoundResult result, Runnable then) {
        CleanedLog cleaned = partition.log().cleaned();
        work.swap(() -> cleaned.settle(result), problem -> {
            try {
                if (problem == null) {
                    work.tell(new ReplicaEvent.SettlementDue());
                } else {
                    work.fail(problem);
                }
            } finally {
                then.run();
            }
        });
    }

    @Override
    public void damagedAt(long offset) {
        partition.loop().post(() -> damage.met(offset));
    }

    private void onLoop(Runnable task, Runnable ifStopped) {
        partition.loop().post(() -> work.betweenSwaps(task, ifStopped));
    }
}
