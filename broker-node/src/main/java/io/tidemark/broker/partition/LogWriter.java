package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.Replica;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.latency.Cause;
import io.tidemark.broker.partition.traffic.Counted;
import io.tidemark.broker.partition.traffic.WriteSpeed;
import io.tidemark.broker.partition.work.Work;
import io.tidemark.broker.partition.work.WorkOrder;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.directory.LogStore;
import io.tidemark.broker.storage.log.FlushTask;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.MonoTime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes the staged batches of one partition to its log and syncs them while further batches are appended. Returns how far
 * appends count: up to the last written batch, or up to the last synced one if the topic asks for that (B16). The log
 * of any other topic waits in the {@link BackgroundSyncs} of its disk while it has unsynced writes. Called on the
 * partition loop only.
 */
final class LogWriter {
    /** Writes the staged batches and does nothing else. */
    static final Work WRITE = new Work() {
        @Override
        public boolean afterWrite() {
            return true;
        }

        @Override
        public ReplicaEvent run() {
            return null;
        }
    };

    private static final long LONGEST_TIMER_MS = 60_000;
    private static final long USUAL_WRITE_MS = 20;
    private static final long NONE = Long.MAX_VALUE;

    private final OpenPartition partition;
    private final WorkOrder work;
    /** Bytes handed to the log that must stay valid until it has written them. */
    private final List<Runnable> releaseAfterWrite = new ArrayList<>();
    /** True if something was written since the last check whether to sync. */
    private boolean written;
    /** True if a write has waited for a sync as long as the topic allows. */
    private boolean overdue;
    /** Time of the oldest write that a timer watches for {@link #overdue}; -1 if there is no timer. */
    private long unsyncedSinceMs = -1;

    /** Time of the oldest write that no sync covers yet; {@link #NONE} if there is none. */
    private long oldestWriteMs = NONE;
    /** Time of the oldest write that the sync in progress covers; {@link #NONE} if there is none. */
    private long oldestSyncingMs = NONE;
    /** The directory in whose {@link BackgroundSyncs} this log waits; null if it waits in none. */
    private LogDirectory scheduledIn;
    /** Runs when the next sync has ended; null for nothing. */
    private Runnable afterSync;

    LogWriter(OpenPartition partition) {
        this.partition = partition;
        this.work = partition.work();
    }

    /** Called after recovery: a process that was killed has left its last writes in the page cache. */
    void recovered() {
        if (hasUnsynced()) {
            wrote(partition.loop().now());
        }
    }

    /** {@code release} is called once what is staged now is written, or never will be. */
    void releaseOnceWritten(Runnable release) {
        releaseAfterWrite.add(release);
    }

    /** Like {@link #releaseOnceWritten}, for bytes that may not have been staged at all. */
    void releaseOnceUnused(Runnable release) {
        if (!work.stopped() && hasStaged()) {
            releaseOnceWritten(release);
        } else {
            release.run();
        }
    }

    void releaseWritten() {
        releaseAfterWrite.forEach(Runnable::run);
        releaseAfterWrite.clear();
    }

    boolean hasStaged() {
        SegmentLog log = partition.log();
        return log != null && log.stagedEndOffset() > log.logEndOffset();
    }

    /** One gathering write of all that is staged; returns the event for the replica, or null if nothing was written. */
    ReplicaEvent write() {
        if (!hasStaged()) {
            return null;
        }
        SegmentLog log = partition.log();
        long bytes = log.stagedBytes();
        MonoTime begun = partition.loop().refreshTime();
        try {
            log.write(partition.loop().recentWrites());
        } catch (IOException e) {
            work.fail(e);
            return null;
        }
        long tookMs = partition.loop().refreshTime().since(begun);
        tellIfSlow(tookMs);
        partition.loop().tally().add(Counted.WRITES, 1);
        partition.loop().tally().add(Counted.SLOW_WRITES, WriteSpeed.isSlow(bytes, tookMs) ? 1 : 0);
        partition.loop().stalls().wrote(partition.directory().path(), tookMs * 1_000_000);
        partition.stamper.wrote(System::nanoTime);
        releaseWritten();
        written = true;
        wrote(begun);
        return synced() ? new ReplicaEvent.Unsynced(log.logEndOffset()) : new ReplicaEvent.Written(log.logEndOffset());
    }

    /** B25: the loop stands still during a write. Timers show only the part of that time after their deadline. */
    private void tellIfSlow(long tookMs) {
        if (tookMs > USUAL_WRITE_MS) {
            partition.loop().wroteSlowly(tookMs);
        }
    }

    /** True if appends count only once they are synced. */
    boolean synced() {
        return partition.settings().log().disk().synced();
    }

    /**
     * Starts to sync what was written, while further batches are appended, if a sync is due and none is in progress.
     */
    void syncIfDue() {
        if (written) {
            if (!work.flushing() && (synced() || overdue || partition.log().needsFlush())) {
                sync(null);
            } else if (!synced()) {
                syncLater();
            }
        }
        written = false;
    }

    /** @param asking is notified of the end; null if the sync has another cause */
    private void sync(BackgroundSyncs asking) {
        overdue = false;
        FlushTask task = beginFlush();
        work.flush(
                synced()
                        ? partition.loop().syncs(partition.directory())
                        : partition.directory().workers().flushes(),
                synced() ? partition.timed(Cause.SYNC, task::run) : task::run,
                problem -> flushed(task, problem, asking));
    }

    private FlushTask beginFlush() {
        oldestSyncingMs = oldestWriteMs;
        oldestWriteMs = NONE;
        return partition.log().flushTask();
    }

    private void endFlush(FlushTask task) throws IOException {
        oldestSyncingMs = NONE;
        partition.log().completed(task);
    }

    private boolean hasUnsynced() {
        return partition.log().recoveryPoint() < partition.log().logEndOffset();
    }

    /** Returns the age of the oldest write that is not synced; 0 if there is none, or if the partition has stopped. */
    long unsyncedForMs() {
        long oldestMs = Math.min(oldestWriteMs, oldestSyncingMs);
        return oldestMs == NONE || work.stopped() || !hasUnsynced()
                ? 0
                : partition.loop().now().ms() - oldestMs;
    }

    private void wrote(MonoTime time) {
        oldestWriteMs = Math.min(oldestWriteMs, time.ms());
        schedule();
    }

    /** G2.9: enters the log in the schedule of its disk, unless it is there already or needs no background sync. */
    private void schedule() {
        LogDirectory directory = partition.directory();
        if (scheduledIn != directory && oldestWriteMs != NONE && !work.flushing() && !synced()) {
            scheduledIn = directory;
            BackgroundSyncs syncs = partition.loop().backgroundSyncs(directory);
            if (syncs != null) {
                syncs.add(this, partition.id(), oldestWriteMs);
            }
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
        if (oldestWriteMs == NONE || work.paused() || work.flushing()) {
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

    /** For topics that limit how long a write may wait for a sync. */
    private void syncLater() {
        if (partition.settings().log().disk().flush().ms() != Long.MAX_VALUE && unsyncedSinceMs < 0) {
            unsyncedSinceMs = partition.loop().now().ms();
            checkLater();
        }
    }

    private void checkLater() {
        long nowMs = partition.loop().now().ms();
        long limitMs = partition.settings().log().disk().flush().ms();
        // Not longer, because a timer keeps a removed partition in memory.
        long leftMs = Math.min(Math.max(0, unsyncedSinceMs - nowMs + limitMs), LONGEST_TIMER_MS);
        partition.loop().at(nowMs + leftMs, this::check);
    }

    private void check() {
        long limitMs = partition.settings().log().disk().flush().ms();
        if (work.stopped() || limitMs == Long.MAX_VALUE) {
            unsyncedSinceMs = -1;
            return;
        }
        if (partition.loop().now().ms() - unsyncedSinceMs < limitMs) {
            checkLater();
            return;
        }
        unsyncedSinceMs = -1;
        syncSoon();
    }

    /** Starts to sync all that is written, or does so after the sync in progress. */
    void syncSoon() {
        overdue = hasUnsynced();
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
        // The records that came during this sync may have reached flush.messages, and no further write need follow.
        long waiting = partition.log().logEndOffset() - task.end();
        overdue |= !synced()
                && waiting >= partition.settings().log().disk().flush().records();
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
        if (overdue || synced() && replica.logEnd() < log.logEndOffset()) {
            written = true;
            work.add(WRITE);
        }
        schedule();
    }

    /**
     * Applies the configuration of the topic. If other records count than before, the data directory records that first:
     * after a loss of power it must not vouch for records that were acknowledged unsynced (B16).
     */
    void settings(TopicSettings newer) {
        boolean synced = newer.log().disk().synced();
        LogStore logs = partition.directory().logs();
        if (logs.synced(partition.claim()) == synced) {
            apply(newer);
        } else if (synced) {
            syncAll(() -> logs.synced(partition.claim(), true), () -> {
                apply(newer);
                return null;
            });
        } else {
            // Does not touch the log, so a sync in progress may go on.
            work.hold();
            work.elsewhere(() -> logs.synced(partition.claim(), false), () -> {
                        apply(newer);
                        return null;
                    })
                    .run();
        }
    }

    /** Ends the wait of appends for a sync if the topic no longer asks for one. */
    private void apply(TopicSettings newer) {
        if (newer.compacted()
                && !partition.settings().compacted()
                && partition.replica().state() != null) {
            partition
                    .loop()
                    .log(
                            partition.name(),
                            () -> "is compacted from now on, which also removes all records without a key");
        }
        partition.settings(newer);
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
    private void syncAll(WorkOrder.Blocking after, WorkOrder.Next then) {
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
