package io.tidemark.broker.partition;

import io.tidemark.broker.core.sync.SyncSchedule;
import io.tidemark.model.PartitionId;

/**
 * Syncs the logs that one loop has on one disk when their {@link SyncSchedule} says so (G2.9). Only logs with unsynced
 * writes are in the schedule, so idle partitions cost nothing. Called on the partition loop only.
 */
public final class BackgroundSyncs {
    /** The parameters of {@link SyncSchedule#SyncSchedule}. */
    public record Settings(long boundMs, int loops, int disks) {}

    private final SyncSchedule<LogSyncs> schedule;

    public BackgroundSyncs(Settings settings) {
        this.schedule = new SyncSchedule<>(settings.boundMs(), settings.loops(), settings.disks());
    }

    /** @param writtenMs the time of the log's oldest unsynced write */
    void add(LogSyncs log, PartitionId id, long writtenMs) {
        schedule.add(log, id.hashCode(), writtenMs);
    }

    /** Called once in each turn, when all staged batches are written. */
    public void beginDue(long nowMs) {
        for (LogSyncs log = schedule.take(nowMs); log != null; log = schedule.take(nowMs)) {
            if (log.syncFor(this)) {
                schedule.began(nowMs);
            }
        }
    }

    /** Called when a sync that {@link #beginDue} has begun is over. */
    void ended() {
        schedule.ended();
    }

    /** Returns when {@link #beginDue} has work; {@link Long#MAX_VALUE} if time alone brings none. */
    public long nextDeadlineMs() {
        return schedule.nextDeadlineMs();
    }
}
