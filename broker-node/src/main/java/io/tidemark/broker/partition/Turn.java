package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.Effect;
import io.tidemark.broker.core.replica.Replica;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.latency.Cause;
import io.tidemark.broker.partition.work.WorkOrder;

/**
 * Passes events to the replica of one partition, and the effects that it returns to the {@link EffectRunner}. {@link
 * #take} is the loop that does so: it takes one effect at a time, and if the effect leads to another event, the replica
 * receives that event at once.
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
    private final EffectRunner effects;
    private final CoordinatorAccess coordinator;
    private final FollowingPartition following;
    private final MirroredPartition mirror;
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
        LogEffects log = new LogEffects(this, partition, writer, writes, following, mirror, damage);
        this.effects = new EffectRunner(this, partition, log, writes, coordinator, following, damage);
        this.coordinator = coordinator;
        this.following = following;
        this.mirror = mirror;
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
            event = effect.passTo(effects);
        }
    }

    private void tell(ReplicaEvent event) {
        if (event instanceof ReplicaEvent.Written || event instanceof ReplicaEvent.ProduceRequested) {
            partition.stamper.awaited(writer.syncs.synced() ? partition.syncCause : Cause.BUSY, -1, 0);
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
            writer.syncs.syncIfDue();
        }
    }

    @Override
    public void ended() {
        if (!work.paused() && !work.stopped() && partition.takeTold()) {
            closeDeletedTransactions();
            partition.countProducers();
            mirror.replicaChanged();
            tick.schedule();
        }
    }

    /**
     * Closes the open transactions whose records are deleted (T3.18, M22). A leader that takes writes asks the
     * coordinator about each open transaction instead.
     */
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
        writer.syncs.countSynced();
    }

    /** May be called on any thread. */
    void tellLater(ReplicaEvent event) {
        loop.post(() -> work.tell(event));
    }
}
