package io.tidemark.broker.storage.directory;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Joiner;
import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.log.LogName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The file {@value #FILE}: the old and new names of the logs that {@link DataDirectory} is renaming. The checkpoints
 * hold both meanwhile, so without it a start after a crash would take the name that has no folder for a lost log. All
 * methods may block.
 */
record RenameNote(Disk disk, Path root) {
    static final String FILE = "renaming.logs";

    void write(Map<LogName, LogName> renames) throws IOException {
        disk.replace(
                root.resolve(FILE),
                Joiner.on('\n').withKeyValueSeparator(' ').join(renames).getBytes(UTF_8));
    }

    /** Returns the other names of the logs that were found. A damaged line only makes a log doubtful. */
    Set<LogName> secondNames(Set<LogName> found) throws IOException {
        Set<LogName> second = new HashSet<>();
        if (disk.exists(root.resolve(FILE))) {
            // The start relies on the names that it has found.
            disk.syncDirectory(root);
            new String(disk.read(root.resolve(FILE)), UTF_8)
                    .lines()
                    .map(line -> Stream.of(line.split(" "))
                            .flatMap(name -> LogName.parse(name).stream())
                            .toList())
                    .filter(pair -> pair.stream().anyMatch(found::contains))
                    .forEach(second::addAll);
        }
        return second;
    }

    /** Deletes the note durably. Call this before a new log takes one of the names: the note would hide its loss. */
    void delete() throws IOException {
        if (disk.exists(root.resolve(FILE))) {
            disk.delete(root.resolve(FILE));
            disk.syncDirectory(root);
        }
    }
}
