package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.Replica;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.core.sync.UnsyncedWrites;
import io.tidemark.broker.latency.Cause;
import io.tidemark.broker.partition.work.Work;
import io.tidemark.broker.partition.work.WorkOrder;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.log.FlushTask;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.model.MonoTime;
import java.io.IOException;

/**
 * Syncs the log of one partition while further batches are appended, when its {@link UnsyncedWrites} say so. If the topic asks
 * for that, appends count only once they are synced (B16). The log of any other topic waits in the {@link BackgroundSyncs} of its
 * disk while it has unsynced writes. Called on the partition loop only.
 */
final class LogSyncs {
    private final OpenPartition partition;
    private final WorkOrder work;
    private final UnsyncedWrites writes = new UnsyncedWrites();

    /** The directory in whose {@link BackgroundSyncs} this log waits; null if it waits in none. */
    private LogDirectory scheduledIn;

    /** Runs when the next sync has ended; null for nothing. */
    private Runnable afterSync;

    LogSyncs(OpenPartition partition) {
        this.partition = partition;
        this.work = partition.work();
    }

    /** Called after recovery: a process that was killed has left its last writes in the page cache. */
    void recovered() {
        if (hasUnsynced()) {
            writes.recovered(nowMs());
            schedule();
        }
    }

    void wrote(MonoTime time) {
        writes.wrote(time.ms());
        schedule();
    }

    private long nowMs() {
        return partition.loop().now().ms();
    }

    private LogSettings.Flush limits() {
        return partition.settings().log().disk().flush();
    }

    /** True if appends count only once they are synced. */
    boolean synced() {
        return partition.settings().log().disk().synced();
    }

    /** Starts to sync what was written, while further batches are appended, if a sync is due and none is in progress. */
    void syncIfDue() {
        if (writes.undecided()
                && writes.decide(work.flushing(), synced() || partition.log().needsFlush())) {
            sync(null);
        }
    }

    /** @param asking is notified of the end; null if the sync has another cause */
    private void sync(BackgroundSyncs asking) {
        writes.demand(false);
        FlushTask task = beginFlush();
        work.flush(
                synced()
                        ? partition.loop().syncs(partition.directory())
                        : partition.directory().workers().flushes(),
                synced() ? partition.timed(Cause.SYNC, task::run) : task::run,
                problem -> flushed(task, problem, asking));
    }

    private FlushTask beginFlush() {
        writes.syncBegins();
        return partition.log().flushTask();
    }

    private void endFlush(FlushTask task) throws IOException {
        // No further write need follow the records that came during this sync.
        writes.syncEnded(!synced() && partition.log().logEndOffset() - task.end() >= limits().records());
        partition.log().completed(task);
    }

    private boolean hasUnsynced() {
        return partition.log().recoveryPoint() < partition.log().logEndOffset();
    }

    /** Returns the age of the oldest write that is not synced; 0 if there is none, or if the partition has stopped. */
    long unsyncedForMs() {
        long ageMs = writes.ageMs(nowMs());
        return ageMs == 0 || work.stopped() || !hasUnsynced() ? 0 : ageMs;
    }

    /** Sets the timer for {@code flush.ms}, and enters the log in the schedule of its disk (G2.9), as far as they are needed. */
    private void schedule() {
        if (synced() || writes.oldestMs() == UnsyncedWrites.NEVER) {
            return;
        }
        long timerMs = writes.takeTimer(nowMs(), limits().ms());
        if (timerMs != UnsyncedWrites.NEVER) {
            partition.loop().at(timerMs, this::timerFired);
        }
        LogDirectory directory = partition.directory();
        if (scheduledIn != directory && !work.flushing()) {
            scheduledIn = directory;
            BackgroundSyncs syncs = partition.loop().backgroundSyncs(directory);
            if (syncs != null) {
                syncs.add(this, partition.id(), writes.oldestMs());
            }
        }
    }

    private void timerFired() {
        if (work.stopped()) {
            return;
        }
        if (writes.timerFired(nowMs(), limits().ms())) {
            writes.demand(true);
            countSynced();
        } else {
            schedule();
        }
    }

    /**
     * Begins the sync that is due in this schedule, and returns true if it has begun. A log that is paused or being
     * synced enters the schedule again afterwards, with the same time, so it holds up no other log meanwhile.
     */
    boolean syncFor(BackgroundSyncs asking) {
        if (work.stopped() || asking != partition.loop().backgroundSyncs(partition.directory())) {
            // A log that has moved to another disk is in the schedule of that one, or in none if it is synced.
            if (scheduledIn != partition.directory()) {
                scheduledIn = null;
            }
            return false;
        }
        scheduledIn = null;
        if (writes.oldestMs() == UnsyncedWrites.NEVER || work.paused() || work.flushing()) {
            return false;
        }
        try {
            sync(asking);
            return true;
        } catch (RuntimeException e) {
            work.fail(e);
            return false;
        }
    }

    /** Starts to sync all that is written, or does so after the sync in progress. */
    void syncSoon() {
        writes.demand(hasUnsynced());
        countSynced();
    }

    /**
     * Like {@link #syncSoon()}. {@code then} runs at once if all is synced, and else after the next sync, which may be
     * an earlier one that is in progress. One call at a time.
     */
    void syncSoon(Runnable then) {
        if (hasUnsynced()) {
            afterSync = then;
            syncSoon();
        } else {
            then.run();
        }
    }

    private void flushed(FlushTask task, Throwable problem, BackgroundSyncs asking) {
        if (asking != null) {
            asking.ended();
        }
        try {
            endFlush(task);
        } catch (IOException e) {
            work.fail(e);
        }
        if (problem != null) {
            work.fail(problem);
        }
        countSynced();
        if (afterSync != null) {
            Runnable then = afterSync;
            afterSync = null;
            then.run();
        }
    }

    /** B16: tells the replica how far appends count after a sync, and syncs the rest if a sync is due. */
    void countSynced() {
        if (partition.log() == null || work.paused() || work.stopped()) {
            return;
        }
        SegmentLog log = partition.log();
        Replica replica = partition.replica();
        if (synced() && log.recoveryPoint() > replica.logEnd()) {
            work.tell(new ReplicaEvent.Written(log.recoveryPoint()));
        }
        if (writes.reopen(synced() && replica.logEnd() < log.logEndOffset())) {
            work.add(LogWriter.WRITE);
        }
        schedule();
    }

    /** Ends the wait of appends for a sync if the topic no longer asks for one. */
    void settingsChanged() {
        long end = partition.log().logEndOffset();
        if (!synced() && end > partition.replica().logEnd()) {
            work.tell(new ReplicaEvent.Written(end));
        }
        schedule();
    }

    /**
     * Appends of one leader epoch count before the next one starts. Returns whether all that is written counts; if not, it
     * is synced first, and {@code again} runs once more.
     */
    boolean allCounts(Work again) {
        SegmentLog log = partition.log();
        // After a restart the end of the log counts, also if it is not synced and the topic now asks for that.
        boolean synced = !synced() || log.recoveryPoint() == log.logEndOffset();
        if (partition.replica().logEnd() == log.logEndOffset() && synced) {
            return true;
        }
        syncAll(() -> {}, () -> {
            work.add(again);
            return new ReplicaEvent.Written(log.recoveryPoint());
        });
        return false;
    }

    /** Pauses the partition until all that is written is synced and {@code after} has run; then runs {@code then}. */
    void syncAll(WorkOrder.Blocking after, WorkOrder.Next then) {
        SegmentLog log = partition.log();
        work.hold();
        work.onceFlushed(() -> {
            FlushTask task = beginFlush();
            work.elsewhere(
                            () -> {
                                task.run();
                                after.run();
                            },
                            () -> {
                                endFlush(task);
                                return then.run();
                            })
                    .run();
        });
    }
}
