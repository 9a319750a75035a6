package io.tidemark.tool.cli.tier;

import io.tidemark.common.client.Meter;
import io.tidemark.model.metadata.TierView;
import io.tidemark.tool.backup.tier.LostRecords;
import io.tidemark.tool.cli.common.Confirmation;
import io.tidemark.tool.cli.common.Progress;
import io.tidemark.tool.cli.common.Table;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs {@code tidemark tier skip}, which lets consumers and compaction get past damaged or missing objects (H18). */
@Command(
        name = "skip",
        customSynopsis = "tidemark tier skip TOPIC --partition=N [OPTIONS]",
        description = "Gives up the records of one partition that are damaged or missing in the store, for good.",
        footer = "%nExample:%n  tidemark tier skip orders --partition 3 --dry-run")
final class SkipLost extends PartitionRepair {

    @Option(names = "--dry-run", description = "only shows the offsets that it would give up")
    private boolean dryRun;

    @Option(names = "--local", description = "also gives up such records that the brokers' disks still have")
    private boolean local;

    @Mixin
    private Confirmation confirmation;

    @Override
    void repair(Target target) throws IOException {
        TierView.Partition row = target.row();
        Meter meter = reading(row);
        long to = local ? row.pointer().remoteEnd() : row.pointer().localStart();
        LostRecords lost;
        try (Progress progress = target.cluster().progress(meter::text)) {
            lost = LostRecords.find(target.store(), target.clusterId(), row.id(), row.pointer(), to, meter::add);
        }
        if (!dryRun && !lost.offsets().isEmpty()) {
            List<String> loss = lines("this gives up", row, lost.offsets());
            loss.add(
                    "transactions keep their other records, and keys of a compacted topic can keep older values, also deleted ones");
            confirmation.require(terminal, loss);
            target.commit(current -> lost.replace(current, new SecureRandom()::nextLong, System.currentTimeMillis()));
        }
        print(
                Table.object("dryRun", dryRun, "offsets", table(lost.offsets()).rows()),
                lost.offsets().isEmpty()
                        ? List.of("nothing to skip: all objects of " + row.name()
                                + (local
                                        ? " are sound"
                                        : " that have left the brokers' disks are sound; --local reads the others too"))
                        : lines(dryRun ? "would skip" : "skipped", row, lost.offsets()));
    }
}
