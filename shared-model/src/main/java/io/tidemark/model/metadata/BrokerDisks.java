package io.tidemark.model.metadata;

import io.tidemark.model.PartitionId;
import java.util.List;
import org.organicdesign.fp.collections.ImMap;
import org.organicdesign.fp.collections.PersistentHashMap;

/**
 * The data directories of one broker in the metadata, and the {@link Site} of each of its replicas: the directory that
 * has its log. Immutable.
 *
 * @param revision of the last {@link QuorumCommand.ReportDisks} of the registered incarnation; 0 before the first
 * @param first the directory of the replicas that have no site, because the broker got them while it had no other
 */
public record BrokerDisks(
        int brokerId, long revision, String first, List<DiskState> disks, ImMap<PartitionId, Site> sites) {
    /** Describes a broker that has never reported more than the id of one directory. */
    public static BrokerDisks only(int brokerId, String id, String evidence) {
        return new BrokerDisks(
                brokerId,
                0,
                id,
                List.of(new DiskState(id, "", DiskState.Status.ONLINE, false, 0, 0, evidence)),
                PersistentHashMap.empty());
    }

    public Site site(PartitionId replica) {
        Site site = sites.get(replica);
        return site == null ? Site.in(first) : site;
    }

    /** Null if the broker has no such directory. */
    public DiskState disk(String id) {
        for (DiskState disk : disks) {
            if (disk.id().equals(id)) {
                return disk;
            }
        }
        return null;
    }

    public boolean isOnline(String id) {
        return disk(id) != null && disk(id).online();
    }

    /** Returns an offline directory in which the log may be; null if there is none. */
    public DiskState offlineDisk(PartitionId replica) {
        for (DiskState disk : disks) {
            if (!disk.online() && site(replica).names(disk.id())) {
                return disk;
            }
        }
        return null;
    }

    public boolean isOffline(PartitionId replica) {
        return offlineDisk(replica) != null;
    }

    public MetadataRecord.DisksChanged asRecord() {
        return new MetadataRecord.DisksChanged(brokerId, revision, first, disks);
    }

    public BrokerDisks with(long newer, List<DiskState> others) {
        return new BrokerDisks(brokerId, newer, first, List.copyOf(others), sites);
    }

    BrokerDisks with(ImMap<PartitionId, Site> others) {
        return new BrokerDisks(brokerId, revision, first, disks, others);
    }
}
