package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.Effect;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.partition.traffic.Counted;
import io.tidemark.broker.partition.work.WorkOrder;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.directory.LogStartStore;
import io.tidemark.model.metadata.ErrorCode;

/**
 * Carries out the effects of one partition's replica: answers clients, notifies readers, and starts requests to other
 * nodes. {@link LogEffects} takes those that may pause the partition. Called on the partition loop only.
 */
final class EffectRunner implements Effect.Handler {
    /** Stands for the partition in the lists of its loop. */
    private final Turn turn;

    private final OpenPartition partition;
    private final LoopServices loop;
    private final WorkOrder work;
    private final LogEffects log;
    private final ClientWrites writes;
    private final CoordinatorAccess coordinator;
    private final FollowingPartition following;
    private final DamageWatch damage;

    EffectRunner(
            Turn turn,
            OpenPartition partition,
            LogEffects log,
            ClientWrites writes,
            CoordinatorAccess coordinator,
            FollowingPartition following,
            DamageWatch damage) {
        this.turn = turn;
        this.partition = partition;
        this.loop = partition.loop();
        this.work = partition.work();
        this.log = log;
        this.writes = writes;
        this.coordinator = coordinator;
        this.following = following;
        this.damage = damage;
    }

    // ---- the log ----

    @Override
    public ReplicaEvent stage(Effect.Staging effect) {
        return log.stage(effect);
    }

    @Override
    public ReplicaEvent store(Effect.Durable effect) {
        return log.store(effect);
    }

    @Override
    public void on(Effect.RaiseLogStart raise) {
        partition.log().raiseLogStart(raise.logStart());
        // The new log start offset may be above damaged records, which then no longer matter.
        loop.post(() -> work.run(damage::tell));
    }

    @Override
    public void on(Effect.StoreLogStart store) {
        long logStart = store.logStart();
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

    // ---- clients and readers ----

    @Override
    public void on(Effect.ProduceAnswered answer) {
        if (answer.error() == ErrorCode.REQUEST_TIMED_OUT) {
            loop.tally().add(Counted.PRODUCES_EXPIRED, 1);
        }
        writes.answer(answer);
    }

    @Override
    public void on(Effect.RecordsDeleted deleted) {
        writes.answer(deleted);
    }

    @Override
    public void on(Effect.HighWatermarkMoved moved) {
        partition.highWatermark(moved.highWatermark());
        partition.stamper.highWatermarkMoved(partition.name(), loop.stalls(), System::nanoTime);
        coordinator.markMoved(moved.highWatermark());
    }

    @Override
    public void on(Effect.Notify notify) {
        loop.notifyWatchers(notify.watchers(), partition.id(), notify.data());
    }

    // ---- controllers and leaders ----

    @Override
    public void on(Effect.SendAlter alter) {
        loop.awaitsFeed(turn);
        loop.ports().alter().send(turn::tellLater, alter.proposal(), alter.request());
    }

    @Override
    public void on(Effect.StartFetching start) {
        following.start(start.leader(), start.leaderEpoch());
    }

    @Override
    public void on(Effect.StopFetching stop) {
        loop.fetchers().stop(following);
    }

    @Override
    public void on(Effect.AskLeaderOffsets ask) {
        loop.fetchers().askLeaderOffsets(following, ask.leaderEpoch());
    }

    // ---- repairs ----

    @Override
    public void on(Effect.RepairFrom repair) {
        new LogRepair(partition, damage, repair.replica(), null).start();
    }

    @Override
    public void on(Effect.SkipDamage skip) {
        new LogRepair(partition, damage, partition.replicaSettings().self(), skip.range()).start();
    }

    @Override
    public void on(Effect.ReadElsewhereToo read) {
        LogRepair.readElsewhere(
                partition,
                read.replica(),
                read.range().from(),
                read.range().to(),
                outcome -> following.heard(new ReplicaEvent.RangeRead(read.replica(), read.range(), outcome)));
    }

    @Override
    public void on(Effect.AskToBeginAnew ask) {
        loop.awaitsFeed(turn);
        loop.ports()
                .failures()
                .letGo(
                        partition.id(),
                        ask.whole(),
                        ask.reason(),
                        index -> loop.post(() -> following.heard(new ReplicaEvent.LeaveAnswered(index))));
    }

    @Override
    public void on(Effect.BeginAnew begin) {
        loop.beginAnew(turn);
    }

    // ---- metrics and log lines ----

    @Override
    public void on(Effect.Happened happened) {
        loop.tally().add(Counted.valueOf(happened.what()), 1);
    }

    @Override
    public void on(Effect.Say say) {
        if (say.always()) {
            OpenPartition.LOG.info("[{}] {}", partition.name(), say.text());
        } else {
            loop.log(partition.name(), say::text);
        }
    }
}
