package io.tidemark.tool.cli.backup;

import io.tidemark.model.Quantities;
import io.tidemark.tool.backup.format.Backups;
import io.tidemark.tool.backup.format.Summary;
import io.tidemark.tool.backup.upkeep.BackupHost;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Table;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;

/** Runs {@code tidemark backup list}. It reads only the beginning of each catalog. */
@Command(name = "list", description = "Lists the backups, oldest first. Needs no cluster.")
final class BackupList extends StoreCommand {
    @Override
    protected void run(Backups backups, BackupHost host) throws IOException {
        List<String> damage = new ArrayList<>();
        List<Summary> all = backups.listUntruncated(problem -> {
            terminal.note("tidemark: " + problem);
            damage.add(problem);
        });
        Table table = new Table("id", "time", "topics", "partitions", "size", "new", "state");
        all.forEach(backup -> table.row(
                backup.id(),
                time(backup),
                backup.topics(),
                backup.partitions(),
                Quantities.bytes(backup.bytes()),
                Quantities.bytes(backup.newBytes()),
                state(backup)
                        + (backup.leavesOutTopics()
                                ? ", with " + Quantities.part(backup.topics(), backup.clusterTopics(), "topic")
                                : "")));
        print(all.stream().map(BackupList::asJson).toList(), table.lines());
        if (!damage.isEmpty()) {
            throw new Failure(Failure.SILENT);
        }
    }

    static Map<String, Object> asJson(Summary backup) {
        return Table.object(
                "id",
                backup.id(),
                "clusterId",
                backup.clusterId(),
                "time",
                time(backup),
                "timeMs",
                backup.timeMs(),
                "atomic",
                backup.atomic(),
                "complete",
                backup.complete(),
                "heldMs",
                backup.heldMs(),
                "topics",
                backup.topics(),
                "clusterTopics",
                backup.clusterTopics() < backup.topics() ? null : backup.clusterTopics(),
                "partitions",
                backup.partitions(),
                "bytes",
                backup.bytes(),
                "newBytes",
                backup.newBytes(),
                "problems",
                backup.problems());
    }

    /** Returns the local time, in a form that {@code --at} takes. */
    static String time(Summary backup) {
        return Instant.ofEpochMilli(backup.timeMs())
                .truncatedTo(ChronoUnit.SECONDS)
                .atZone(ZoneId.systemDefault())
                .format(DateTimeFormatter.ISO_OFFSET_DATE_TIME);
    }

    static String state(Summary backup) {
        if (!backup.complete()) {
            return "incomplete";
        }
        return backup.atomic() ? "complete" : "not atomic";
    }
}
