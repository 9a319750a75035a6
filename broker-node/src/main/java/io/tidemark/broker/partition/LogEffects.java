package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.Effect;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.latency.Cause;
import io.tidemark.broker.partition.traffic.Counted;
import io.tidemark.broker.partition.work.WorkOrder;
import io.tidemark.broker.storage.compaction.BatchBuilder;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.LogBase;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.model.EpochHistory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/**
 * Carries out the effects that stage batches in the log of one partition, or change its files durably. Work that may
 * block runs on another thread, and pauses the partition. Called on the partition loop only.
 */
final class LogEffects implements Effect.Staging.Cases, Effect.Durable.Cases {
    /** Stands for the partition in the lists of its loop. */
    private final Turn turn;

    private final OpenPartition partition;
    private final LoopServices loop;
    private final WorkOrder work;
    private final LogWriter writer;
    private final ClientWrites writes;
    private final FollowingPartition following;
    private final MirroredPartition mirror;
    private final DamageWatch damage;

    LogEffects(
            Turn turn,
            OpenPartition partition,
            LogWriter writer,
            ClientWrites writes,
            FollowingPartition following,
            MirroredPartition mirror,
            DamageWatch damage) {
        this.turn = turn;
        this.partition = partition;
        this.loop = partition.loop();
        this.work = partition.work();
        this.writer = writer;
        this.writes = writes;
        this.following = following;
        this.mirror = mirror;
        this.damage = damage;
    }

    // ---- staging ----

    /** Stages the batches once their leader epoch is stored (R5.24). Returns the event that follows, or null. */
    ReplicaEvent stage(Effect.Staging effect) {
        if (partition.log().hasUnstoredEpoch()) {
            partition.wantAgain(effect);
            storeEpochs(partition.log().epochs());
            return null;
        }
        return effect.match(this);
    }

    @Override
    public ReplicaEvent on(Effect.Stage stage) {
        Append append = writes.waiting(stage.token());
        ByteBuffer bytes = append.bytes();
        int size = bytes.remaining();
        if (partition.log().needsRoll(size, BatchHeader.maxTimestamp(bytes, bytes.position()))) {
            return roll(stage);
        }
        partition.count(Counted.MESSAGES_IN, append.records());
        partition.count(Counted.BYTES_IN, size);
        partition.log().stage(bytes, stage.epoch());
        writer.releaseOnceWritten(append.staged());
        loop.stagedIn(turn);
        return null;
    }

    @Override
    public ReplicaEvent on(Effect.StageFetched range) {
        int size = range.to() - range.from();
        ByteBuffer slice = following.records().duplicate();
        if (partition.log().needsRoll(size, BatchHeader.maxTimestamp(slice, range.from()))) {
            return roll(range);
        }
        slice.limit(range.to()).position(range.from());
        partition.log().stage(slice, range.epoch());
        loop.tally().add(Counted.REPLICATION_BYTES_IN, size);
        if (partition.replica().isBeingAdded()) {
            loop.tally().add(Counted.REASSIGNMENT_BYTES_IN, size);
        }
        loop.stagedIn(turn);
        return null;
    }

    @Override
    public ReplicaEvent on(Effect.StageRest rest) {
        try {
            partition
                    .log()
                    .stage(
                            BatchBuilder.rest(
                                    following.records().slice(rest.from(), rest.to() - rest.from()), rest.offset()),
                            rest.epoch());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        loop.stagedIn(turn);
        return null;
    }

    @Override
    public ReplicaEvent on(Effect.StageFillers gap) {
        try {
            return stageCopied(gap, BatchBuilder.fillers(gap.from(), gap.to(), gap.epoch()), gap.epoch());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public ReplicaEvent on(Effect.StageCopied run) {
        return stageCopied(run, writes.waitingCopy(run.token()).bytes(run.run()), run.epoch());
    }

    @Override
    public ReplicaEvent on(Effect.StageMirrored run) {
        return stageCopied(run, mirror.bytes(run.run()), run.epoch());
    }

    private ReplicaEvent stageCopied(Effect.Staging effect, ByteBuffer batches, int epoch) {
        if (partition.log().needsRoll(batches.remaining(), BatchHeader.maxTimestamp(batches, batches.position()))) {
            return roll(effect);
        }
        partition.count(Counted.BYTES_IN, batches.remaining());
        partition.log().stage(batches, epoch);
        loop.stagedIn(turn);
        return null;
    }

    /** Begins a new segment, because the active one is full. The effect comes again afterwards. */
    private ReplicaEvent roll(Effect.Staging effect) {
        if (writer.hasStaged()) {
            return writeBefore(effect);
        }
        writer.syncs.syncIfDue();
        partition.wantAgain(effect);
        work.pauseAtOnce(partition.timed(Cause.ROLL, partition.log()::roll), () -> null);
        return null;
    }

    /** Writes the staged batches, which must precede all work that may block. The effect comes again afterwards. */
    private ReplicaEvent writeBefore(Effect effect) {
        partition.wantAgain(effect);
        return writer.write();
    }

    // ---- durable changes ----

    /** Begins the change once all staged batches are written. Returns the event that follows at once, or null. */
    ReplicaEvent store(Effect.Durable effect) {
        if (writer.hasStaged()) {
            return writeBefore(effect);
        }
        writer.syncs.syncIfDue();
        effect.match(this);
        return null;
    }

    @Override
    public void on(Effect.PersistEpochs persist) {
        // A leader that stored its epoch would lose the proof that its log was never written (R5.24).
        if (!partition.log().unwritten() && !partition.log().defersEpochs() && loop.storesEpochAtOnce()) {
            storeEpochs(persist.epochs());
        } else {
            partition.log().announceEpochs(persist.epochs());
        }
    }

    private void storeEpochs(EpochHistory epochs) {
        SegmentLog log = partition.log();
        work.pauseBesideFlush(() -> log.persistEpochs(epochs), () -> null);
    }

    @Override
    public void on(Effect.DropDeleted drop) {
        SegmentLog log = partition.log();
        if (log.retention().due(SegmentLog.NO_CLOCK, 0)) {
            work.pause(
                    () -> log.retention()
                            .dropDeleted(partition.directory().workers().blocking()),
                    () -> null);
        }
    }

    @Override
    public void on(Effect.StoreCompleteFrom complete) {
        SegmentLog log = partition.log();
        work.pause(() -> log.cleaned().completeFrom(log.logEndOffset(), complete.offset()), () -> null);
    }

    @Override
    public void on(Effect.StoreSettlement store) {
        SegmentLog log = partition.log();
        work.pause(() -> log.cleaned().copies(store.settlement()), () -> null);
    }

    @Override
    public void on(Effect.SetAside aside) {
        SegmentLog log = partition.log();
        work.pause(
                () -> partition.directory().logs().setAside(partition.claim(), log, aside.offset(), aside.reason()),
                () -> null);
    }

    @Override
    public void on(Effect.Truncate order) {
        SegmentLog log = partition.log();
        long target = order.offset();
        truncate(
                log.truncation().endAfter(log.cleaned().completeEnd(target)),
                () -> log.truncation().to(target));
    }

    @Override
    public void on(Effect.TruncateFully order) {
        SegmentLog log = partition.log();
        truncate(order.offset(), () -> log.truncation().fullyAndStartAt(order.offset()));
    }

    @Override
    public void on(Effect.StartOver over) {
        SegmentLog log = partition.log();
        truncate(
                log.logStartOffset(),
                () -> log.truncation().startOver(LogBase.fromBytes(over.base()).orElseThrow(), over.logStart()));
    }

    /**
     * Lowers the high watermark before the log is truncated: a checkpoint written during the truncation must not store
     * an offset above the new log end offset.
     */
    private void truncate(long offset, WorkOrder.Blocking truncation) {
        damage.forget();
        partition.highWatermark(Math.min(partition.highWatermark(), offset));
        SegmentLog log = partition.log();
        work.pause(truncation, () -> {
            damage.tell();
            return new ReplicaEvent.LogTruncated(
                    log.logStartOffset(), log.localStartOffset(), log.logEndOffset(), log.epochs());
        });
    }
}
