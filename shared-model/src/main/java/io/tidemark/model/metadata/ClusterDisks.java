package io.tidemark.model.metadata;

import io.tidemark.model.Check;
import io.tidemark.model.PartitionId;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.organicdesign.fp.collections.ImMap;
import org.organicdesign.fp.collections.PersistentHashMap;

/**
 * The part of the cluster image with the data directories of all brokers that have had several, or a cordoned one. Any
 * other broker has one plain directory, and no entry here. Immutable.
 */
public final class ClusterDisks {
    static final ClusterDisks EMPTY = new ClusterDisks(PersistentHashMap.empty(), 0);

    private final ImMap<Integer, BrokerDisks> brokers;
    /** The sum of the {@link StateDigest}s of all entries. */
    private final long digest;

    private ClusterDisks(ImMap<Integer, BrokerDisks> brokers, long digest) {
        this.brokers = brokers;
        this.digest = digest;
    }

    public boolean isEmpty() {
        return brokers.isEmpty();
    }

    /** Null for a broker with one plain directory. */
    public BrokerDisks of(int broker) {
        return brokers.get(broker);
    }

    /** Also describes a broker with one plain directory. */
    public BrokerDisks of(BrokerState broker) {
        BrokerDisks known = of(broker.id());
        return known != null
                ? known
                : BrokerDisks.only(broker.id(), broker.directoryIds().get(0), broker.bootEvidence());
    }

    /** In the order of the brokers' ids. */
    public Collection<BrokerDisks> all() {
        return new TreeMap<>(brokers).values();
    }

    /** True if that replica is fenced because of a directory (D5). */
    public boolean isOffline(int broker, PartitionId replica) {
        BrokerDisks known = isEmpty() ? null : of(broker);
        return known != null && known.isOffline(replica);
    }

    /** True if no directory of that broker takes new replicas (D10). */
    public boolean isCordoned(int broker) {
        BrokerDisks known = of(broker);
        return known != null && known.disks().stream().noneMatch(DiskState::takesReplicas);
    }

    /** Passes the records that lead to this state. */
    public void asRecords(Consumer<MetadataRecord.OfDisks> each) {
        for (BrokerDisks broker : all()) {
            each.accept(broker.asRecord());
            MetadataRecord.ReplicasPlaced.of(broker.brokerId(), broker.sites(), false)
                    .forEach(each);
        }
    }

    long digest() {
        return digest;
    }

    ClusterDisks with(MetadataRecord.OfDisks record) {
        BrokerDisks old = of(record.brokerId());
        if (record instanceof MetadataRecord.DisksChanged changed) {
            BrokerDisks now = new BrokerDisks(
                    changed.brokerId(),
                    changed.revision(),
                    changed.first(),
                    changed.disks(),
                    old == null ? PersistentHashMap.empty() : old.sites());
            return new ClusterDisks(
                    brokers.assoc(now.brokerId(), now),
                    digest + StateDigest.of(now) - (old == null ? 0 : StateDigest.of(old)));
        }
        MetadataRecord.ReplicasPlaced placed = (MetadataRecord.ReplicasPlaced) record;
        Check.that(
                old != null && old.disk(placed.site().directory()) != null,
                "a replica is placed in a known directory: %s",
                placed.site());
        ClusterDisks after = this;
        for (PartitionId id : placed.partitions()) {
            after = after.with(placed.brokerId(), id, placed.site());
        }
        return after;
    }

    /** @param site null if the replica leaves the broker */
    ClusterDisks with(int broker, PartitionId id, Site site) {
        BrokerDisks old = of(broker);
        if (old == null) {
            return this;
        }
        return new ClusterDisks(
                brokers.assoc(
                        broker,
                        old.with(
                                site == null
                                        ? old.sites().without(id)
                                        : old.sites().assoc(id, site))),
                digest
                        + StateDigest.of(broker, id, site)
                        - StateDigest.of(broker, id, old.sites().get(id)));
    }

    ClusterDisks without(int broker) {
        BrokerDisks old = of(broker);
        if (old == null) {
            return this;
        }
        long left = digest - StateDigest.of(old);
        for (Map.Entry<PartitionId, Site> site : old.sites()) {
            left -= StateDigest.of(broker, site.getKey(), site.getValue());
        }
        return new ClusterDisks(brokers.without(broker), left);
    }
}
