package io.tidemark.broker.disks;

import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerDisks;
import io.tidemark.model.metadata.DiskChoice;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Chooses target directories for logs that must leave theirs, as in a drain. It adds up the planned moves, so that
 * together they fit (D13). An instance serves one decision.
 */
final class Targets {
    private final Map<String, LogDirectory> serving;
    private final DiskChoice choice;
    /** The bytes that moves will write, by the id of their target. */
    private final Map<String, Long> planned = new HashMap<>();

    /** @param seen includes the replicas whose moves are noted already */
    Targets(BrokerDisks disks, Map<String, LogDirectory> serving, Map<PartitionId, ReplicaOnDisk> seen, long wallMs) {
        this.serving = serving;
        this.choice = new DiskChoice(disks, wallMs);
        seen.forEach((id, replica) -> {
            String target = disks.site(id).target();
            // The copy that runs holds its room itself.
            if (replica.target().isEmpty() && serving.containsKey(target)) {
                plan(replica.directory(), target, replica.bytes());
            }
        });
    }

    /** True if a log of that size fits, with a hundredth more for its index and its small files. */
    static boolean fits(DiskRoom room, long bytes) {
        return bytes + bytes / 100 <= room.roomForCopies();
    }

    /** Returns the id of another directory that is not cordoned and has that room; empty if there is none. */
    Optional<String> next(String source, long bytes) {
        Optional<String> target = choice.next(
                bytes,
                disk -> disk.takesReplicas()
                        && !disk.id().equals(source)
                        && serving.containsKey(disk.id())
                        && fits(serving.get(disk.id()).room(), plannedOn(disk.id()) + bytes));
        target.ifPresent(id -> plan(source, id, bytes));
        return target;
    }

    /** Within one file system, each move frees what it took before the next one begins. */
    private void plan(String source, String target, long bytes) {
        if (!shareDisk(source, target)) {
            planned.merge(target, bytes, Long::sum);
        }
    }

    private long plannedOn(String directory) {
        return planned.entrySet().stream()
                .filter(one -> shareDisk(one.getKey(), directory))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    private boolean shareDisk(String one, String other) {
        return serving.containsKey(one)
                && serving.get(one).room().sharesDiskWith(serving.get(other).room());
    }
}
