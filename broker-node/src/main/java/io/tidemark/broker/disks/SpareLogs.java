package io.tidemark.broker.disks;

import io.tidemark.broker.core.replica.DepartingLog;
import io.tidemark.broker.partition.LeavingLog;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.broker.storage.directory.SpareFolder;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerDisks;
import io.tidemark.model.metadata.ClusterImage;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Clears a data directory of the logs that the metadata does not place there, and of the {@link SpareFolder}s that are
 * not needed any more (D2). {@link DiskKeeper} calls it after each round that had nothing to report.
 */
final class SpareLogs {
    private static final Logger LOG = LoggerFactory.getLogger(SpareLogs.class);

    private final int brokerId;
    private final Partitions partitions;
    /** The folders that are being compared with a leader's log, or stay because that lacks their records. */
    private final Set<SpareFolder> compared = ConcurrentHashMap.newKeySet();

    SpareLogs(int brokerId, Partitions partitions) {
        this.brokerId = brokerId;
        this.partitions = partitions;
    }

    /**
     * @param image contains the broker's report of the directory, and all loops have applied it
     * @param unassigned how to remove a log that was taken from this broker
     */
    void sweep(
            LogDirectory directory,
            ClusterImage image,
            BrokerDisks disks,
            Map<PartitionId, ReplicaOnDisk> seen,
            Removal unassigned) {
        Set<PartitionId> assigned = image.partitionsOf(disks.brokerId());
        for (LogDirectory.Recovered log : directory.waiting()) {
            PartitionId id = log.found().id();
            if (!assigned.contains(id) || !disks.site(id).names(directory.id())) {
                Removal removal = assigned.contains(id)
                        ? Removal.OLD_COPY
                        : log.own() || log.opened().log().sizeInBytes() == 0 ? unassigned : Removal.SET_ASIDE;
                LOG.warn("[{}] is not assigned to {}: {}", log.found().name(), directory.path(), removal.inWords());
                if (removal == Removal.DELETE) {
                    PartitionLoop loop = partitions.loopOf(id);
                    loop.post(() -> LeavingLog.deleteRecovered(loop.fetchers(), brokerId, directory, id));
                } else {
                    directory.remove(id, removal);
                }
            }
        }
        for (SpareFolder folder : directory.spare()) {
            boolean moved = !assigned.contains(folder.id()) && image.partition(folder.id()) != null;
            if (moved && folder.kind() != SpareFolder.Kind.FUTURE) {
                deleteIfLeaderHasIt(directory, folder);
            } else if (assigned.contains(folder.id())
                    ? isReplaced(folder, seen.get(folder.id()))
                    : moved || unassigned == Removal.DELETE) {
                directory.delete(folder);
            }
        }
    }

    /** An old copy can be the last one of committed records, also after a move of its partition (B27). */
    private void deleteIfLeaderHasIt(LogDirectory directory, SpareFolder folder) {
        if (!compared.add(folder)) {
            return;
        }
        // The name of the folder describes only its last committed record, which stands for all before it (I9).
        SpareFolder.Committed committed = folder.committed();
        long last = Math.max(committed.logStart(), committed.end() - 1);
        EpochHistory epochs = EpochHistory.of(Math.max(0, committed.epoch()), last);
        DepartingLog departure = new DepartingLog(brokerId, last, committed.end(), committed.end(), epochs);
        PartitionLoop loop = partitions.loopOf(folder.id());
        loop.post(() -> loop.fetchers().compare(folder.id(), departure, keep -> {
            if (keep == null) {
                compared.remove(folder);
                directory.delete(folder);
            }
        }));
    }

    private static boolean isReplaced(SpareFolder folder, ReplicaOnDisk replica) {
        return replica != null
                && (folder.kind() == SpareFolder.Kind.FUTURE
                        || replica.inSync() != null && folder.committed().areIn(replica.inSync()));
    }
}
