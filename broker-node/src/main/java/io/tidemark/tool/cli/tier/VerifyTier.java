package io.tidemark.tool.cli.tier;

import com.google.common.collect.Streams;
import io.tidemark.common.client.Meter;
import io.tidemark.common.store.Store;
import io.tidemark.model.Quantities;
import io.tidemark.model.codec.Json;
import io.tidemark.model.metadata.TierView;
import io.tidemark.node.MonoClock;
import io.tidemark.tool.backup.tier.PartitionCheck;
import io.tidemark.tool.backup.tier.PartitionCheck.Verdict;
import io.tidemark.tool.backup.tier.StoredPartition;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Progress;
import io.tidemark.tool.cli.common.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs {@code tidemark tier verify}, which exits with 1 if a file is missing or damaged. It only reads. */
@Command(name = "verify", description = "Reads the cluster's files in the store, and checks their checksums.")
final class VerifyTier extends TierCommand {
    @Mixin
    private StoreAccess access;

    @Option(names = "--quick", description = "reads no records: checks only that each file exists with its size")
    private boolean quick;

    private record Verified(int partitions, long objects, long bytes, long deadFiles, List<String> problems)
            implements Json.Output {}

    @Override
    protected void run(Cluster cluster) throws IOException {
        TierView view = view(cluster, false);
        Meter meter = new Meter(() -> MonoClock.SYSTEM.now().ms());
        meter.begin(
                "verifying",
                quick
                        ? 0
                        : view.partitions().stream()
                                .mapToLong(row -> row.pointer().sizeBytes())
                                .sum());
        List<Verdict> verdicts;
        try (Store store = access.open(view);
                Progress progress = cluster.progress(meter::text)) {
            if (!view.storeId().isEmpty()) {
                StoredPartition.storeId(store, view.clusterId(), view.storeId());
            }
            store.versioning().warning(store).ifPresent(line -> progress.note("warning: " + line));
            verdicts = StoreAccess.each(
                    view,
                    row -> new PartitionCheck(store, view.clusterId(), row.id(), !quick, meter::add)
                            .run(row.pointer(), () -> pointer(cluster, row)));
        } catch (IOException e) {
            throw new Failure(e.getMessage());
        }
        List<String> problems = new ArrayList<>();
        Streams.forEachPair(
                view.partitions().stream(),
                verdicts.stream(),
                (row, verdict) -> verdict.problems().forEach(line -> problems.add(row.name() + ": " + line)));
        long objects = verdicts.stream().mapToLong(Verdict::objects).sum();
        long bytes = verdicts.stream().mapToLong(Verdict::bytes).sum();
        long dead = verdicts.stream().mapToLong(Verdict::deadFiles).sum();
        List<String> lines = first(problems);
        lines.add((quick ? "looked for " : "verified ") + Text.count(objects, "object") + " with "
                + Quantities.bytes(bytes) + " in " + Text.count(verdicts.size(), "partition") + ": "
                + (problems.isEmpty() ? "no problem" : Text.count(problems.size(), "problem"))
                + (dead == 0 ? "" : "; the brokers will delete " + Text.count(dead, "unused file")));
        print(new Verified(verdicts.size(), objects, bytes, dead, problems), lines);
        if (!problems.isEmpty()) {
            throw new Failure(
                    "run 'tidemark tier rebuild' at once for a missing file, before local retention deletes its records; or put"
                            + " the file back from a copy of the store, or give its records up with 'tidemark tier skip';"
                            + " see docs/operating/tier-repair.md");
        }
    }
}
