package io.tidemark.tool.log;

import io.tidemark.broker.storage.log.PartitionFiles.Damage;
import io.tidemark.node.ProgressLine;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Reads logs completely and reports all damage. */
@Command(
        name = "verify",
        header = "reads everything, and checks checksums, offsets and leader epochs",
        mixinStandardHelpOptions = true,
        description = {
            "Reads every byte of the logs. Checks the checksum of each batch, that each batch begins where the one",
            "before it ends, and that its leader epoch is that of leader-epoch-checkpoint. Ends with status 1 if",
            "anything is damaged, or a directory or a log was not read. After a crash it reads the journal too."
        },
        footer = {"", "Example:", "  tidemark log verify"})
final class VerifyCommand implements Callable<Integer> {
    @Mixin
    private LogOptions options;

    @Override
    public Integer call() throws IOException {
        int damaged = 0;
        AtomicInteger read = new AtomicInteger();
        List<ReplicaFiles> replicas = options.selected();
        try (ProgressLine progress = options.progress(() -> read + " of " + replicas.size() + " logs verified")) {
            for (ReplicaFiles replica : replicas) {
                Optional<List<Damage>> damage =
                        options.read(List.of(replica), 1, one -> replica.files().damage());
                replica.close();
                if (damage.isPresent()) {
                    damage.get().forEach(found -> options.finding(replica, found));
                    damaged += damage.get().isEmpty() ? 0 : 1;
                    read.incrementAndGet();
                }
            }
        }
        int verified = read.get();
        int journals = options.damagedJournals();
        if (options.json()) {
            Map<String, Object> row = new LinkedHashMap<>();
            row.put("logs", verified);
            row.put("damaged", damaged);
            row.put("damagedJournals", journals);
            row.put("complete", !options.incomplete());
            options.row(row);
        } else {
            options.out()
                    .println(verified + (verified == 1 ? " log" : " logs") + " verified, "
                            + (damaged + journals == 0 ? "no damage" : damaged + " damaged")
                            + (journals == 0
                                    ? ""
                                    : "; " + journals + (journals == 1 ? " journal is" : " journals are") + " damaged")
                            + (options.incomplete() ? "; not everything was read" : ""));
        }
        return damaged + journals == 0 && !options.incomplete() ? 0 : 1;
    }
}
