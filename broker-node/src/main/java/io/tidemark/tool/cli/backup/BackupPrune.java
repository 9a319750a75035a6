package io.tidemark.tool.cli.backup;

import io.tidemark.common.store.Store;
import io.tidemark.model.Quantities;
import io.tidemark.model.codec.Json;
import io.tidemark.tool.backup.format.Backups;
import io.tidemark.tool.backup.upkeep.BackupHost;
import io.tidemark.tool.backup.upkeep.Pruner;
import io.tidemark.tool.cli.common.Progress;
import io.tidemark.tool.cli.common.Text;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs {@code tidemark backup prune}. */
@Command(
        name = "prune",
        description = "Deletes old backups, and the files that no other backup needs. Needs no cluster.")
final class BackupPrune extends StoreCommand {
    static final String KEEP =
            "deletes the backups that are older, such as 14d, except for the newest complete one of them";

    @Option(names = "--keep", required = true, paramLabel = "TIME", converter = Length.class, description = KEEP)
    private Duration keep;

    @Option(names = "--dry-run", description = "only names the backups that would be deleted")
    private boolean dryRun;

    private record Pruned(List<String> deleted, int kept, long freedBytes, boolean keptAsVersions, boolean dryRun)
            implements Json.Output {}

    @Override
    protected void run(Backups backups, BackupHost host) throws IOException {
        Pruner pruner = new Pruner(backups, host, terminal::note);
        Pruner.Result result;
        try (Progress progress = Progress.ofLongWork(terminal, () -> "pruning")) {
            long fromMs = pruner.limitMs(System.currentTimeMillis(), keep.toMillis());
            result = dryRun ? pruner.preview(fromMs) : pruner.prune(fromMs);
        }
        Store.Versioning versioning = backups.store().versioning();
        versioning.warning(backups.store()).ifPresent(line -> terminal.note("warning: " + line));
        print(
                new Pruned(
                        result.deleted(),
                        result.kept(),
                        result.freedBytes(),
                        versioning != Store.Versioning.NONE,
                        dryRun),
                dryRun
                        ? Stream.concat(
                                        result.deleted().stream().map(id -> "would delete " + id),
                                        Stream.of("would keep " + Text.count(result.kept(), "backup")))
                                .toList()
                        : List.of(describe(result, versioning)));
    }

    static String describe(Pruner.Result result, Store.Versioning versioning) {
        String bytes = Quantities.bytes(result.freedBytes());
        return "deleted " + Text.count(result.deleted().size(), "backup")
                + (versioning == Store.Versioning.NONE
                        ? ", freed " + bytes + ", kept " + result.kept()
                        : ", kept " + result.kept() + "; the bucket holds " + bytes
                                + " as versions until its rules delete them");
    }
}
