package io.tidemark.tools.log;

import io.tidemark.broker.storage.log.PartitionFiles;
import io.tidemark.broker.storage.log.PartitionFiles.Damage;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Reads logs completely and reports all damage. */
@Command(
        name = "verify",
        mixinStandardHelpOptions = true,
        description = {
            "Reads every byte of the logs. Checks the checksum of each batch, that each batch begins where the one",
            "before it ends, and that its leader epoch is that of leader-epoch-checkpoint. Ends with status 1 if",
            "anything is damaged."
        },
        footer = {"", "Example:", "  log.sh verify"})
final class VerifyCommand implements Callable<Integer> {
    @Mixin
    private LogOptions options;

    @Override
    public Integer call() throws IOException {
        int damaged = 0;
        List<ReplicaFiles> replicas = options.selected();
        for (ReplicaFiles replica : replicas) {
            try (PartitionFiles files = replica.files()) {
                List<Damage> damage = files.damage();
                damage.forEach(found -> options.finding(replica, found));
                damaged += damage.isEmpty() ? 0 : 1;
            }
        }
        if (options.json()) {
            Map<String, Object> row = new LinkedHashMap<>();
            row.put("logs", replicas.size());
            row.put("damaged", damaged);
            options.row(row);
        } else {
            options.out()
                    .println(replicas.size() + (replicas.size() == 1 ? " log" : " logs") + " verified, "
                            + (damaged == 0 ? "no damage" : damaged + " damaged"));
        }
        return damaged == 0 ? 0 : 1;
    }
}
