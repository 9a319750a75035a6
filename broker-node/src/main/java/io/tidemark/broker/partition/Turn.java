package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.Effect;
import io.tidemark.broker.core.replica.Replica;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.latency.Cause;
import io.tidemark.broker.partition.traffic.Counted;
import io.tidemark.broker.partition.work.WorkOrder;
import io.tidemark.broker.storage.compaction.BatchBuilder;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.directory.LogStartStore;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.LogBase;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.metadata.ErrorCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/**
 * Passes events to the replica of one partition and carries out the effects that it returns. {@link #take} is the loop
 * that does so: it takes one effect at a time, and if the effect leads to another event, the replica receives that
 * event at once.
 *
 * <p>The effects of the newest event come before those that are left of earlier events. For example, if a batch does
 * not fit into the active segment, the batches staged before it are written first. The replica receives
 * "written" and acknowledges them, and only then does the log roll and take the new batch.
 *
 * <p>An effect that may block pauses the partition. The remaining effects are carried out when it is done. Called on
 * the partition loop only.
 */
public final class Turn implements WorkOrder.Owner {
    private final OpenPartition partition;
    private final LoopServices loop;
    private final WorkOrder work;
    private final LogWriter writer;
    private final ClientWrites writes;
    private final CoordinatorAccess coordinator;
    private final FollowingPartition following;
    private final MirroredPartition mirror;
    private final DamageWatch damage;
    private final PartitionEnd end;
    private final TickTimer tick;

    Turn(
            OpenPartition partition,
            LogWriter writer,
            ClientWrites writes,
            CoordinatorAccess coordinator,
            FollowingPartition following,
            MirroredPartition mirror,
            DamageWatch damage,
            PartitionEnd end) {
        this.partition = partition;
        this.loop = partition.loop();
        this.work = partition.work();
        this.writer = writer;
        this.writes = writes;
        this.coordinator = coordinator;
        this.following = following;
        this.mirror = mirror;
        this.damage = damage;
        this.end = end;
        this.tick = new TickTimer(partition);
        work.owner(this);
    }

    // ---- called by the partition loop ----

    /**
     * Writes the batches that were staged in one turn of the loop. If the partition is paused, they are written later.
     */
    public void writeStaged() {
        if (!work.paused()) {
            work.add(LogWriter.WRITE);
        }
    }

    /**
     * Tells the replica that this broker has applied the metadata log up to {@code imageIndex}. Returns true if a
     * request to the controllers is still pending.
     */
    public boolean feedReached(long imageIndex) {
        work.tell(new ReplicaEvent.FeedReached(imageIndex));
        return !work.stopped()
                && partition.replica() != null
                && partition.replica().changePending();
    }

    // ---- events ----

    @Override
    public void take(ReplicaEvent first) {
        ReplicaEvent event = first;
        while (true) {
            if (event != null) {
                tell(event);
            }
            Effect effect = work.paused() ? null : partition.nextWanted();
            if (effect == null) {
                return;
            }
            event = carryOut(effect);
        }
    }

    private void tell(ReplicaEvent event) {
        if (event instanceof ReplicaEvent.Written || event instanceof ReplicaEvent.ProduceRequested) {
            partition.stamper.awaited(writer.synced() ? Cause.SYNC : Cause.BUSY, -1, 0);
        } else {
            partition.noteAwaited(-1);
        }
        partition.want(partition.replica().step(loop.now(), event));
        coordinator.retireMarkListeners();
        if (event instanceof ReplicaEvent.Written
                || event instanceof ReplicaEvent.LogTruncated
                || event instanceof ReplicaEvent.LogStartStored
                || event instanceof ReplicaEvent.SettlementDue) {
            following.moved();
        }
    }

    @Override
    public void write() {
        ReplicaEvent written = writer.write();
        if (written != null) {
            take(written);
            ended();
        }
        if (!work.stopped()) {
            writer.syncIfDue();
        }
    }

    @Override
    public void ended() {
        if (!work.paused() && !work.stopped() && partition.takeTold()) {
            closeDeletedTransactions();
            mirror.replicaChanged();
            tick.schedule();
        }
    }

    /** T3.18, M22. A leader that takes writes asks the coordinator about each open transaction instead. */
    private void closeDeletedTransactions() {
        Replica replica = partition.replica();
        if (!replica.takesWrites() && partition.log().closeForgottenTransactions(replica.storedLogStart())) {
            tellLater(new ReplicaEvent.TransactionsRebuilt());
        }
    }

    @Override
    public void failed(Throwable problem) {
        end.fail(problem);
    }

    @Override
    public void resumed() {
        if (writer.hasStaged()) {
            loop.stagedIn(this);
        }
        following.moved();
        writer.countSynced();
    }

    // ---- effects ----

    /** Returns the event that the effect leads to, or null. */
    private ReplicaEvent carryOut(Effect effect) {
        if (stages(effect) && partition.log().hasUnstoredEpoch()) {
            partition.wantAgain(effect);
            storeEpochs(partition.log().epochs());
        } else if (effect instanceof Effect.Stage stage) {
            return stage(stage);
        } else if (effect instanceof Effect.StageFetched range) {
            return stage(range);
        } else if (effect instanceof Effect.ProduceAnswered answer) {
            if (answer.error() == ErrorCode.REQUEST_TIMED_OUT) {
                loop.tally().add(Counted.PRODUCES_EXPIRED, 1);
            }
            writes.answer(answer);
        } else if (effect instanceof Effect.HighWatermarkMoved moved) {
            partition.highWatermark(moved.highWatermark());
            partition.stamper.highWatermarkMoved(partition.name(), loop.stalls(), System::nanoTime);
            coordinator.markMoved(moved.highWatermark());
        } else if (effect instanceof Effect.Notify notify) {
            loop.notifyWatchers(notify.watchers(), partition.id(), notify.data());
        } else if (effect instanceof Effect.StageCopied run) {
            return stageCopied(run, writes.waitingCopy(run.token()).bytes(run.run()), run.epoch());
        } else if (effect instanceof Effect.StageMirrored run) {
            return stageCopied(run, mirror.bytes(run.run()), run.epoch());
        } else if (effect instanceof Effect.StageFillers gap) {
            return stage(gap);
        } else if (effect.waits()) {
            return block(effect);
        } else {
            carryOutRare(effect);
        }
        return null;
    }

    private void carryOutRare(Effect effect) {
        if (effect instanceof Effect.SendAlter alter) {
            loop.awaitsFeed(this);
            loop.ports().alter().send(this::tellLater, alter.proposal(), alter.request());
        } else if (effect instanceof Effect.StageRest rest) {
            stage(rest);
        } else if (effect instanceof Effect.StartFetching start) {
            following.start(start.leader(), start.leaderEpoch());
        } else if (effect instanceof Effect.StopFetching) {
            loop.fetchers().stop(following);
        } else if (effect instanceof Effect.AskLeaderOffsets ask) {
            loop.fetchers().askLeaderOffsets(following, ask.leaderEpoch());
        } else if (effect instanceof Effect.RecordsDeleted deleted) {
            writes.answer(deleted);
        } else if (effect instanceof Effect.RaiseLogStart raise) {
            partition.log().raiseLogStart(raise.logStart());
            // The new log start may be above damaged records, which then no longer matter.
            loop.post(() -> work.run(damage::tell));
        } else if (effect instanceof Effect.StoreLogStart store) {
            storeLogStart(store.logStart());
        } else if (effect instanceof Effect.Happened happened) {
            loop.tally().add(Counted.valueOf(happened.what()), 1);
        } else if (effect instanceof Effect.RepairFrom repair) {
            new LogRepair(partition, damage, repair.replica(), null).start();
        } else if (effect instanceof Effect.SkipDamage skip) {
            new LogRepair(partition, damage, partition.replicaSettings().self(), skip.range()).start();
        } else if (effect instanceof Effect.ReadElsewhereToo read) {
            LogRepair.readElsewhere(
                    partition,
                    read.replica(),
                    read.range().from(),
                    read.range().to(),
                    outcome -> following.heard(new ReplicaEvent.RangeRead(read.replica(), read.range(), outcome)));
        } else if (effect instanceof Effect.AskToBeginAnew ask) {
            loop.awaitsFeed(this);
            loop.ports()
                    .failures()
                    .letGo(
                            partition.id(),
                            ask.whole(),
                            ask.reason(),
                            index -> loop.post(() -> following.heard(new ReplicaEvent.LeaveAnswered(index))));
        } else if (effect instanceof Effect.BeginAnew) {
            loop.beginAnew(this);
        } else if (effect instanceof Effect.Say say) {
            say(say);
        } else {
            throw new IllegalStateException("nothing carries out " + effect);
        }
    }

    /** May be called on any thread. */
    private void tellLater(ReplicaEvent event) {
        loop.post(() -> work.tell(event));
    }

    private void say(Effect.Say say) {
        if (say.always()) {
            OpenPartition.LOG.info("[{}] {}", partition.name(), say.text());
        } else {
            loop.log(partition.name(), say::text);
        }
    }

    // ---- the log ----

    private static boolean stages(Effect effect) {
        return effect instanceof Effect.Stage
                || effect instanceof Effect.StageFetched
                || effect instanceof Effect.StageRest
                || effect instanceof Effect.StageCopied
                || effect instanceof Effect.StageMirrored
                || effect instanceof Effect.StageFillers;
    }

    private void storeEpochs(EpochHistory epochs) {
        SegmentLog log = partition.log();
        work.pauseBesideFlush(() -> log.persistEpochs(epochs), () -> null);
    }

    private ReplicaEvent stage(Effect.Stage stage) {
        Append append = writes.waiting(stage.token());
        ByteBuffer bytes = append.bytes();
        int size = bytes.remaining();
        if (partition.log().needsRoll(size, BatchHeader.maxTimestamp(bytes, bytes.position()))) {
            return block(stage);
        }
        partition.count(Counted.MESSAGES_IN, append.records());
        partition.count(Counted.BYTES_IN, size);
        partition.log().stage(bytes, stage.epoch());
        writer.releaseOnceWritten(append.staged());
        loop.stagedIn(this);
        return null;
    }

    private ReplicaEvent stage(Effect.StageFetched range) {
        int size = range.to() - range.from();
        ByteBuffer slice = following.records().duplicate();
        if (partition.log().needsRoll(size, BatchHeader.maxTimestamp(slice, range.from()))) {
            return block(range);
        }
        slice.limit(range.to()).position(range.from());
        partition.log().stage(slice, range.epoch());
        loop.tally().add(Counted.REPLICATION_BYTES_IN, size);
        if (partition.replica().isAdded()) {
            loop.tally().add(Counted.REASSIGNMENT_BYTES_IN, size);
        }
        loop.stagedIn(this);
        return null;
    }

    private void stage(Effect.StageRest rest) {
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
        loop.stagedIn(this);
    }

    private ReplicaEvent stage(Effect.StageFillers gap) {
        try {
            return stageCopied(gap, BatchBuilder.fillers(gap.from(), gap.to(), gap.epoch()), gap.epoch());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private ReplicaEvent stageCopied(Effect effect, ByteBuffer batches, int epoch) {
        if (partition.log().needsRoll(batches.remaining(), BatchHeader.maxTimestamp(batches, batches.position()))) {
            return block(effect);
        }
        partition.count(Counted.BYTES_IN, batches.remaining());
        partition.log().stage(batches, epoch);
        loop.stagedIn(this);
        return null;
    }

    private void storeLogStart(long logStart) {
        LogDirectory directory = partition.directory();
        LogStartStore starts = directory.logs().starts();
        boolean first = starts.ask(problem -> loop.post(() -> {
            // A move has stored the offset in its target.
            if (problem == null || directory != partition.directory()) {
                work.tell(new ReplicaEvent.LogStartStored(logStart));
            } else {
                work.fail(problem);
            }
        }));
        if (first) {
            loop.at(
                    loop.now().ms() + LogStartStore.GATHER_MS,
                    () -> directory.workers().blocking().execute(starts::write));
        }
    }

    /**
     * Carries out an effect that may block. If batches are staged, they are written first, and the effect comes again.
     */
    private ReplicaEvent block(Effect effect) {
        if (writer.hasStaged()) {
            partition.wantAgain(effect);
            return writer.write();
        }
        writer.syncIfDue();
        SegmentLog log = partition.log();
        if (effect instanceof Effect.PersistEpochs persist) {
            // A leader that stored its epoch would lose the proof that its log was never written (R5.24).
            if (!log.unwritten() && loop.storesEpochAtOnce()) {
                storeEpochs(persist.epochs());
            } else {
                log.announceEpochs(persist.epochs());
            }
        } else if (effect instanceof Effect.DropDeleted) {
            if (log.needsRetention(SegmentLog.NO_CLOCK, 0)) {
                work.pause(() -> log.dropDeleted(partition.directory().workers().blocking()), () -> null);
            }
        } else if (effect instanceof Effect.StoreCompleteFrom complete) {
            work.pause(() -> log.cleaned().completeFrom(log.logEndOffset(), complete.offset()), () -> null);
        } else if (effect instanceof Effect.StoreSettlement store) {
            work.pause(() -> log.cleaned().copies(store.settlement()), () -> null);
        } else if (effect instanceof Effect.SetAside aside) {
            work.pause(
                    () -> partition.directory().logs().setAside(partition.claim(), log, aside.offset(), aside.reason()),
                    () -> null);
        } else if (effect instanceof Effect.Truncate cut) {
            truncate(log.endAfterCut(log.cleaned().completeEnd(cut.offset())), () -> log.truncateTo(cut.offset()));
        } else if (effect instanceof Effect.TruncateFully cut) {
            truncate(cut.offset(), () -> log.truncateFullyAndStartAt(cut.offset()));
        } else if (effect instanceof Effect.StartOver over) {
            truncate(
                    log.logStartOffset(),
                    () -> log.startOver(LogBase.fromBytes(over.base()).orElseThrow(), over.logStart()));
        } else if (stages(effect)) {
            // The active segment is full.
            partition.wantAgain(effect);
            work.pauseAtOnce(partition.timed(Cause.ROLL, log::roll), () -> null);
        } else {
            throw new IllegalStateException("nothing carries out " + effect);
        }
        return null;
    }

    /**
     * Lowers the high watermark before the log is cut: a checkpoint written during the cut must not store an offset
     * above the new end of the log.
     */
    private void truncate(long offset, WorkOrder.Blocking cut) {
        damage.forget();
        partition.highWatermark(Math.min(partition.highWatermark(), offset));
        SegmentLog log = partition.log();
        work.pause(cut, () -> {
            damage.tell();
            return new ReplicaEvent.LogTruncated(
                    log.logStartOffset(), log.localStartOffset(), log.logEndOffset(), log.epochs());
        });
    }
}
