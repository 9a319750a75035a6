package io.tidemark.tool.cli.tier;

import io.tidemark.common.client.Meter;
import io.tidemark.common.store.Store;
import io.tidemark.model.metadata.QuorumCommand.Adoption;
import io.tidemark.model.metadata.TierPointer;
import io.tidemark.model.metadata.TierView;
import io.tidemark.node.MonoClock;
import io.tidemark.tool.backup.tier.LostRecords;
import io.tidemark.tool.backup.tier.StoredPartition;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Table;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The base class of the commands that write a new manifest for one partition, and commit it. */
abstract class PartitionRepair extends TierCommand {
    private static final int ATTEMPTS = 5;

    @Option(names = "--partition", paramLabel = "N", required = true, description = "the partition of the topic")
    private int partition;

    @Mixin
    private StoreAccess access;

    /** Writes the files of the commit that follows a pointer, and returns the next one. */
    interface Files {
        TierPointer write(TierPointer current) throws IOException;
    }

    /** A partition and its store, which is known to be the cluster's. */
    record Target(Cluster cluster, Store store, String clusterId, String storeId, TierView.Partition row) {
        /** If the leader commits first, the files are written again with the next number. */
        void commit(Files files) throws IOException {
            for (int attempt = 1; ; attempt++) {
                TierPointer current = pointer(cluster, row).orElse(TierPointer.NONE);
                try {
                    AdoptTier.order(
                            cluster, storeId, List.of(new Adoption(row.id(), current.number(), files.write(current))));
                    return;
                } catch (IOException | KafkaException e) {
                    if (attempt == ATTEMPTS
                            || pointer(cluster, row).orElse(current).equals(current)) {
                        throw e;
                    }
                }
            }
        }
    }

    abstract void repair(Target target) throws IOException;

    @Override
    protected final void run(Cluster cluster) throws IOException {
        if (topic == null) {
            throw Failure.ofUsage("name the topic");
        }
        TierView view = view(cluster, false);
        TierView.Partition row = view.partitions().stream()
                .filter(one -> !one.hidden() && one.id().partition() == partition)
                .findFirst()
                .orElseThrow(() -> new Failure("the topic " + topic + " has no partition " + partition));
        try (Store store = access.open(view)) {
            String storeId = StoredPartition.storeId(store, view.clusterId(), view.storeId());
            repair(new Target(cluster, store, view.clusterId(), storeId, row));
        } catch (IOException e) {
            throw new Failure(row.name() + ": " + e.getMessage());
        }
    }

    /** Returns a meter for the reading of all the partition's records. */
    static Meter reading(TierView.Partition row) {
        Meter meter = new Meter(() -> MonoClock.SYSTEM.now().ms());
        meter.begin("reading", row.pointer().sizeBytes());
        return meter;
    }

    static List<String> lines(String beginning, TierView.Partition row, List<LostRecords.Offsets> offsets) {
        return first(offsets.stream()
                .map(some -> beginning + " the offsets " + some.first() + " to " + some.last() + " of " + row.name())
                .toList());
    }

    static Table table(List<LostRecords.Offsets> offsets) {
        Table table = new Table("first", "last");
        offsets.forEach(some -> table.row(some.first(), some.last()));
        return table;
    }
}
