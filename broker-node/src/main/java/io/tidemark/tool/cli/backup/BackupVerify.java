package io.tidemark.tool.cli.backup;

import io.tidemark.common.client.Meter;
import io.tidemark.common.store.StoreException;
import io.tidemark.tool.backup.format.Backups;
import io.tidemark.tool.backup.format.Summary;
import io.tidemark.tool.backup.upkeep.BackupHost;
import io.tidemark.tool.backup.upkeep.Verifier;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Progress;
import io.tidemark.tool.cli.common.Table;
import io.tidemark.tool.cli.common.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs {@code tidemark backup verify}, which exits with 1 if a backup is damaged. */
@Command(name = "verify", description = "Reads the backups completely, and checks their checksums. Needs no cluster.")
final class BackupVerify extends StoreCommand {
    @Option(names = "--id", paramLabel = "ID", description = "only this backup; the number before the hyphen suffices")
    private String id;

    @Override
    protected void run(Backups backups, BackupHost host) throws IOException {
        List<Summary> all = backups.list(terminal::note);
        Meter meter = new Meter(host::nowMs);
        Verifier verifier = new Verifier(backups, host, meter);
        List<Verifier.Verdict> verdicts;
        try (Progress progress = Progress.ofLongWork(terminal, meter::text)) {
            verdicts = id == null ? verifier.verifyAll() : List.of(verifier.verify(Backups.find(all, id)));
        }
        List<String> damaged = verdicts.stream()
                .filter(verdict -> !verdict.damage().isEmpty())
                .map(Verifier.Verdict::id)
                .toList();
        List<String> lines = new ArrayList<>(verdicts.stream()
                .flatMap(verdict -> verdict.damage().stream())
                .distinct()
                .toList());
        damaged.forEach(backup -> lines.add("backup " + backup + " is damaged"));
        lines.add("verified " + Text.count(verdicts.size(), "backup") + ": "
                + (damaged.isEmpty() ? "no damage" : damaged.size() + " damaged"));
        print(
                verdicts.stream()
                        .map(verdict -> Table.object(
                                "id", verdict.id(), "whole", verdict.damage().isEmpty(), "damage", verdict.damage()))
                        .toList(),
                lines);
        if (!damaged.isEmpty()) {
            try {
                verifier.markDamage();
            } catch (StoreException e) {
                throw new Failure("the damage cannot be marked, so new backups will build on it: " + e.getMessage()
                        + " Repeat this command with the right to write there, or move the damaged packs away");
            }
            throw new Failure(
                    "put the damaged files back from a copy, or run 'tidemark backup create', which copies their records anew if the cluster still has them");
        }
    }
}
