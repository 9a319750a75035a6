package io.tidemark.broker.disks.drive;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.model.PartitionId;
import io.tidemark.node.FileLookup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The file {@value #FILE} of a data directory, which remembers across a restart which partitions this broker had. Only
 * their logs may be deleted at a start: any other one was put there by hand, as from a backup. The checkpoints alone
 * cannot tell, because they have no topic ids.
 */
public final class AssignedLogs {
    public static final String FILE = "assigned.logs";

    private final Path file;
    /** The logs that were found at the opening and that the broker's last run had too. Never changes afterwards. */
    private final Set<PartitionId> own;
    /** The content of the file; null if it has to be written. */
    private Set<PartitionId> stored;

    /** @param checkpointed the logs that were found under a name which the checkpoints know */
    AssignedLogs(Path directory, List<PartitionId> checkpointed) throws IOException {
        this.file = directory.resolve(FILE);
        this.own = new HashSet<>(checkpointed);
        // Earlier versions wrote no such file. A damaged line only keeps a log.
        if (FileLookup.exists(file)) {
            Set<String> listed = new HashSet<>(Files.readAllLines(file, StandardCharsets.ISO_8859_1));
            own.removeIf(id -> !listed.contains(id.toString()));
            stored = listed.size() == own.size() ? own : null;
        }
        // A start that ends early would enter the other logs into the checkpoints.
        store(own);
    }

    /** True if the last run had this log. May be called on any thread. */
    public boolean had(PartitionId id) {
        return own.contains(id);
    }

    /** Blocking: stores the partitions that the metadata gives this broker, unless the file has them. */
    public synchronized void store(Set<PartitionId> assigned) throws IOException {
        if (assigned != stored && !assigned.equals(stored)) {
            new RealDisk()
                    .replace(
                            file,
                            assigned.stream()
                                    .map(id -> id + "\n")
                                    .collect(Collectors.joining())
                                    .getBytes(UTF_8));
        }
        stored = assigned;
    }
}
