package io.tidemark.tool.log;

import io.tidemark.broker.storage.directory.StoredDirectory;
import io.tidemark.model.OffsetRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** Reports how the journals of data directories bear on the logs that a command has read, and counts the damaged ones. */
final class JournalReport {
    private final LogOptions options;
    private final Set<Path> reported = new HashSet<>();
    private int damaged;

    JournalReport(LogOptions options) {
        this.options = options;
    }

    int damaged() {
        return damaged;
    }

    /** Names the offsets of an open log that are only in the journal. The first log of a directory reports the journal itself. */
    void add(ReplicaFiles replica) throws IOException {
        StoredDirectory directory = replica.dataDirectory();
        if (reported.add(directory.root())) {
            directory.journalDamage().ifPresent(what -> damage(replica.broker(), directory.root(), what));
            if (directory.journalInUse()) {
                options.note("note: the broker of " + directory.root() + " is running, so its journal is not read;"
                        + " the segments can lack the records of the last 200 ms, or more while it starts");
            }
        }
        replica.files().onlyInJournal().ifPresent(offsets -> onlyInJournal(replica, offsets));
    }

    private void damage(String broker, Path root, String what) {
        damaged++;
        if (!options.json()) {
            options.out()
                    .println("damage: the journal of " + root + ": " + what
                            + "; any log of this directory may lack records");
            return;
        }
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("damagedJournal", root.toString());
        row.put("broker", broker);
        row.put("problem", what);
        options.row(row);
    }

    private void onlyInJournal(ReplicaFiles replica, OffsetRange offsets) {
        if (!options.json()) {
            options.out()
                    .println("journal: " + replica + ": only the journal has " + offsets
                            + ", which the broker's next start appends to the segments");
            return;
        }
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("onlyInJournal", replica.partition());
        row.put("broker", replica.broker());
        row.put("fromOffset", offsets.from());
        row.put("toOffset", offsets.to());
        options.row(row);
    }
}
