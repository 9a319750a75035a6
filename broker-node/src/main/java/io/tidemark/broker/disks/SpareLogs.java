package io.tidemark.broker.disks;

import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.broker.storage.directory.SpareFolder;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerDisks;
import io.tidemark.model.metadata.ClusterImage;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Clears a data directory of the logs that the metadata does not place there, and of the {@link SpareFolder}s that are
 * not needed any more (D2). {@link DiskKeeper} calls it after each round that had nothing to report.
 */
final class SpareLogs {
    private static final Logger LOG = LoggerFactory.getLogger(SpareLogs.class);

    private SpareLogs() {}

    /**
     * @param image contains the broker's report of the directory, and all loops have applied it
     * @param unassigned how to remove a log that was taken from this broker
     */
    static void sweep(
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
                directory.remove(id, removal);
            }
        }
        for (SpareFolder folder : directory.spare()) {
            if (assigned.contains(folder.id())
                    ? isReplaced(folder, seen.get(folder.id()))
                    : unassigned == Removal.DELETE || image.partition(folder.id()) != null) {
                directory.delete(folder);
            }
        }
    }

    private static boolean isReplaced(SpareFolder folder, ReplicaOnDisk replica) {
        return replica != null
                && (folder.kind() == SpareFolder.Kind.FUTURE
                        || replica.inSync() != null && folder.committed().areIn(replica.inSync()));
    }
}
