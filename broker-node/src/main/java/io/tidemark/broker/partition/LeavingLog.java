package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.DepartingLog;
import io.tidemark.broker.core.replica.Effect;
import io.tidemark.broker.partition.work.WorkOrder;
import io.tidemark.broker.storage.directory.Claim;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.broker.storage.log.SetAsideRecords;
import io.tidemark.model.PartitionId;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Deletes a log that the metadata has taken from this broker. If it may have the last copy of committed records, these
 * are set aside first (B27). Called on the partition loop only.
 */
public final class LeavingLog {
    private final LogDirectory directory;
    private final LogName name;
    private final Claim claim;
    private final SegmentLog log;
    private final Executor threads;
    private final Consumer<Throwable> done;

    /** @param done receives what the removal has thrown, or null; called on any thread */
    LeavingLog(
            LogDirectory directory,
            LogName name,
            Claim claim,
            SegmentLog log,
            Executor threads,
            Consumer<Throwable> done) {
        this.directory = directory;
        this.name = name;
        this.claim = claim;
        this.log = log;
        this.threads = threads;
        this.done = done;
    }

    /** Deletes a log that the recovery of its directory has found, unless a partition has taken it. */
    public static void deleteRecovered(Fetchers fetchers, int brokerId, LogDirectory directory, PartitionId id) {
        LogDirectory.Recovered taken = directory.take(id);
        if (taken == null) {
            return;
        }
        SegmentLog log = taken.opened().log();
        long committed = Math.max(
                taken.opened().highWatermark(),
                directory.logs().recentHighWatermark(id).offset());
        LogName name = taken.found().name();
        Claim claim = directory.logs().found(name, id);
        directory.logs().leaves(claim);
        new LeavingLog(directory, name, claim, log, directory.workers().blocking(), directory::failIfAny)
                .delete(
                        fetchers,
                        new DepartingLog(
                                brokerId, log.localStartOffset(), log.logEndOffset(), committed, log.epochs()));
    }

    void delete(Fetchers fetchers, DepartingLog departure) {
        fetchers.compare(log.id(), departure, keep -> {
            if (directory.failed()) {
                done.accept(directory.failure());
            } else if (keep == null) {
                remove(Removal.DELETE);
            } else {
                threads.execute(() -> setAside(keep));
            }
        });
    }

    /** Blocking. A move is the remedy for a full disk, so it must not depend on room for a copy. */
    private void setAside(Effect.SetAside keep) {
        if (SetAsideRecords.mostCopiedBytes(log, keep.offset())
                > directory.room().spareBytes()) {
            OpenPartition.LOG.error(
                    "[{}] the leader lacks the records from offset {} on, which may have been acknowledged: {}. The"
                            + " disk has no room for a copy, so the whole folder is kept; see"
                            + " docs/operating/backup.md",
                    name,
                    keep.offset(),
                    keep.reason());
            remove(Removal.SET_ASIDE);
            return;
        }
        Throwable problem =
                WorkOrder.problemOf(() -> directory.logs().setAside(claim, log, keep.offset(), keep.reason()));
        if (problem == null) {
            remove(Removal.DELETE);
        } else {
            done.accept(problem);
        }
    }

    private void remove(Removal removal) {
        directory.logs().remove(claim, log, removal, threads, done);
    }
}
