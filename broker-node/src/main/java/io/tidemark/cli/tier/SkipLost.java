package io.tidemark.cli.tier;

import io.tidemark.backup.tier.LostRecords;
import io.tidemark.backup.tier.StoredPartition;
import io.tidemark.cli.common.Cluster;
import io.tidemark.cli.common.Confirmation;
import io.tidemark.cli.common.Failure;
import io.tidemark.cli.common.Progress;
import io.tidemark.cli.common.Table;
import io.tidemark.client.Meter;
import io.tidemark.model.metadata.QuorumCommand.Adoption;
import io.tidemark.model.metadata.TierPointer;
import io.tidemark.model.metadata.TierView;
import io.tidemark.node.MonoClock;
import io.tidemark.store.Store;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs {@code tidemark tier skip}, which lets consumers and compaction get past damaged or missing objects (H18). */
@Command(
        name = "skip",
        description = "Gives up the records of one partition that are damaged or missing in the store, for good.",
        footer = "%nExample:%n  tidemark tier skip orders --partition 3 --dry-run")
final class SkipLost extends TierCommand {
    private static final int ATTEMPTS = 5;

    @Option(names = "--partition", paramLabel = "N", required = true, description = "the partition of the topic")
    private int partition;

    @Mixin
    private StoreAccess access;

    @Option(names = "--dry-run", description = "only shows the offsets that it would give up")
    private boolean dryRun;

    @Option(names = "--local", description = "also gives up such records that the brokers' disks still have")
    private boolean local;

    @Mixin
    private Confirmation confirmation;

    @Override
    protected void run(Cluster cluster) throws IOException {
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
            Meter meter = new Meter(() -> MonoClock.SYSTEM.now().ms());
            meter.begin("reading", row.pointer().sizeBytes());
            long to = local ? row.pointer().remoteEnd() : row.pointer().localStart();
            LostRecords lost;
            try (Progress progress = cluster.progress(meter::text)) {
                lost = LostRecords.find(store, view.clusterId(), row.id(), row.pointer(), to, meter::add);
            }
            if (!dryRun && !lost.offsets().isEmpty()) {
                List<String> loss = lines("this gives up", row, lost);
                loss.add(
                        "transactions keep their other records, and keys of a compacted topic can keep older values, also deleted ones");
                confirmation.require(terminal, loss);
                commit(cluster, storeId, row, lost);
            }
            Table table = new Table("first", "last");
            lost.offsets().forEach(some -> table.row(some.first(), some.last()));
            print(
                    Table.object("dryRun", dryRun, "offsets", table.rows()),
                    lost.offsets().isEmpty()
                            ? List.of(
                                    "nothing to skip: all objects of " + row.name()
                                            + (local
                                                    ? " are sound"
                                                    : " that have left the brokers' disks are sound; --local reads the others too"))
                            : lines(dryRun ? "would skip" : "skipped", row, lost));
        } catch (IOException e) {
            throw new Failure(row.name() + ": " + e.getMessage());
        }
    }

    private static List<String> lines(String verb, TierView.Partition row, LostRecords lost) {
        return first(lost.offsets().stream()
                .map(some -> verb + " the offsets " + some.first() + " to " + some.last() + " of " + row.name())
                .toList());
    }

    /** If the leader commits first, the files are written again with the next number. */
    private static void commit(Cluster cluster, String storeId, TierView.Partition row, LostRecords lost)
            throws IOException {
        for (int attempt = 1; ; attempt++) {
            TierPointer current = pointer(cluster, row).orElse(TierPointer.NONE);
            try {
                TierPointer next = lost.replace(current, new SecureRandom()::nextLong, System.currentTimeMillis());
                AdoptTier.order(cluster, storeId, List.of(new Adoption(row.id(), current.number(), next)));
                return;
            } catch (IOException | KafkaException e) {
                if (attempt == ATTEMPTS || pointer(cluster, row).orElse(current).equals(current)) {
                    throw e;
                }
            }
        }
    }
}
