package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.Replica;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.core.sync.UnsyncedWrites;
import io.tidemark.broker.latency.Cause;
import io.tidemark.broker.partition.work.Work;
import io.tidemark.broker.partition.work.WorkOrder;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.journal.JournalWrite;
import io.tidemark.broker.storage.log.FlushTask;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.model.MonoTime;
import java.io.IOException;

/**
 * Syncs the log of one partition while further batches are appended, when its {@link UnsyncedWrites} say so. If the topic asks
 * for that, appends count only once they are durable (B16): in the journal, or else by a sync of their own segment. A log with
 * unsynced writes waits in the {@link BackgroundSyncs} of its disk, or in those of its journal. Called on the partition loop only.
 */
final class LogSyncs {
    private final OpenPartition partition;
    private final WorkOrder work;
    private final UnsyncedWrites writes = new UnsyncedWrites();
    private final JournalUse journal;

    /** Null if this log waits in no schedule. */
    private BackgroundSyncs scheduledIn;

    /** Runs when the next sync has ended; null for nothing. */
    private Runnable afterSync;

    LogSyncs(OpenPartition partition) {
        this.partition = partition;
        this.work = partition.work();
        this.journal = new JournalUse(partition, this);
    }

    /** Called after recovery: a process that was killed has left its last writes in the page cache. */
    void recovered() {
        if (hasUnsynced()) {
            writes.recovered(nowMs());
            schedule();
        }
    }

    /** Called before a write. Returns true if the journal is likely to take it. */
    boolean journals(int bytes, int batches) {
        return synced() && journal.suits(bytes, batches);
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

    /** Hands what was written to the journal, and starts a sync if one is due and none is in progress. */
    void syncIfDue() {
        if (!writes.undecided()) {
            return;
        }
        boolean awaited = awaitsOwnSync() && !journal.handOver();
        if (writes.decide(work.flushing(), awaited || partition.log().needsFlush() || journal.needsCheckpoint())) {
            sync(null);
        } else if (synced()) {
            schedule();
        }
    }

    /** True if appends count only once they are durable, and the journal has not taken all of them. */
    private boolean awaitsOwnSync() {
        SegmentLog log = partition.log();
        return synced() && Math.max(log.recoveryPoint(), log.journal().handedTo()) < log.logEndOffset();
    }

    /** @param asking is notified of the end; null if the sync has another cause */
    private void sync(BackgroundSyncs asking) {
        writes.demand(false);
        boolean awaited = awaitsOwnSync();
        if (awaited) {
            journal.passedOver();
        }
        FlushTask task = beginFlush();
        work.flush(
                awaited
                        ? partition.loop().syncs(partition.directory())
                        : partition.directory().workers().flushes(),
                awaited ? partition.timed(Cause.SYNC, task::run) : task::run,
                problem -> flushed(task, problem, asking));
    }

    /** Starts a flush of a paused log that may need the journal. Returns false if it needs none. */
    boolean flushIfJournaled() {
        boolean needed = (synced() || partition.log().journal().isUsed()) && hasUnsynced();
        if (needed) {
            sync(null);
        }
        return needed;
    }

    /** Receives the journal's answer to one write. */
    void journaled(JournalWrite.Outcome outcome, Throwable problem) {
        if (problem != null) {
            work.fail(problem);
        }
        journal.answered(outcome);
        countSynced();
    }

    /** Called when the log has arrived on another disk. */
    void moved() {
        journal.leave();
    }

    /** Called on the loop when the log keeps the journal from freeing a file. */
    void freeJournal() {
        SegmentLog log = partition.log();
        LogDirectory directory = partition.directory();
        work.run(this::syncSoon, () -> directory.beside(log::leaveJournal));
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

    /** Returns the age of the oldest write that a loss of power could take; 0 if there is none, or if the partition has stopped. */
    long unsyncedForMs() {
        long ageMs = writes.ageMs(nowMs());
        if (ageMs == 0
                || work.stopped()
                || partition.log().durableEnd() == partition.log().logEndOffset()) {
            return 0;
        }
        return Math.min(ageMs, journal.msSinceProgress(nowMs()));
    }

    /** Sets the timer for {@code flush.ms}, and enters the log in its schedule (G2.9, J9), as far as they are needed. */
    private void schedule() {
        if (writes.oldestMs() == UnsyncedWrites.NEVER) {
            return;
        }
        long timerMs = synced() ? UnsyncedWrites.NEVER : writes.takeTimer(nowMs(), limits().ms());
        if (timerMs != UnsyncedWrites.NEVER) {
            partition.loop().at(timerMs, this::timerFired);
        }
        BackgroundSyncs syncs = ownSchedule();
        if (syncs != null && scheduledIn != syncs && !work.flushing()) {
            scheduledIn = syncs;
            syncs.add(this, partition.id(), writes.oldestMs());
        }
    }

    /** Returns null if the age of the log's writes causes no sync. */
    private BackgroundSyncs ownSchedule() {
        return synced() ? journal.checkpoints() : partition.loop().backgroundSyncs(partition.directory());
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
        if (scheduledIn == asking) {
            scheduledIn = null;
        }
        if (work.stopped() || asking != ownSchedule()) {
            // A log that has moved to another disk, or whose topic has other settings, is in another schedule or in
            // none.
            return false;
        }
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
        long durableEnd = log.durableEnd();
        if (synced() && durableEnd > replica.logEnd()) {
            work.tell(new ReplicaEvent.Written(durableEnd));
        }
        if (!work.paused() && writes.reopen(awaitsOwnSync())) {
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
     * becomes durable first, and {@code again} runs once more.
     */
    boolean allCounts(Work again) {
        SegmentLog log = partition.log();
        // After a restart the end of the log counts, also if it is not synced and the topic now asks for that.
        boolean durable = !synced() || log.durableEnd() == log.logEndOffset();
        if (partition.replica().logEnd() == log.logEndOffset() && durable) {
            return true;
        }
        WorkOrder.Next then = () -> {
            work.add(again);
            return log.durableEnd() > partition.replica().logEnd() ? new ReplicaEvent.Written(log.durableEnd()) : null;
        };
        // A sync of each segment would slow down a large failover.
        if (awaitsOwnSync() || !journal.pauseUntilAnswered(then)) {
            syncAll(() -> {}, then);
        }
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
