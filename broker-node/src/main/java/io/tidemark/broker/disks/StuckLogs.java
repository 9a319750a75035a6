package io.tidemark.broker.disks;

import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.model.PartitionId;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/**
 * Chooses the logs that cannot grow where they are, and could in another directory of the broker (D14): the replicas
 * that wait for room, and the empty logs on a disk without its reserve, whose moves would not narrow the gap that
 * {@link DiskEqualizer} looks at.
 */
final class StuckLogs {
    private StuckLogs() {}

    /** False if a survey of all replicas would be in vain. */
    static boolean mayExist(Collection<LogDirectory> serving, boolean balances) {
        return serving.stream()
                .map(LogDirectory::room)
                .anyMatch(room -> (balances && room.low() || !room.waiting().isEmpty())
                        && serving.stream()
                                .anyMatch(
                                        other -> !other.room().sharesDiskWith(room) && Targets.fits(other.room(), 0)));
    }

    /**
     * Returns the id of the target directory for each stuck log that fits elsewhere.
     *
     * @param balances false to move only the new replicas that have not begun, which nobody has placed by hand
     */
    static Map<PartitionId, String> moves(
            Map<PartitionId, ReplicaOnDisk> seen,
            Map<String, LogDirectory> serving,
            Targets targets,
            boolean balances) {
        Map<PartitionId, String> moves = new TreeMap<>();
        new TreeMap<>(seen).forEach((id, replica) -> {
            LogDirectory source = serving.get(replica.directory());
            if (source == null || !replica.movable()) {
                return;
            }
            DiskRoom room = source.room();
            long needed = room.waiting().getOrDefault(id, 0L);
            boolean empty = replica.bytes() == 0;
            if (needed > 0 ? needed > room.roomForCopies() && (balances || empty) : balances && empty && room.low()) {
                targets.next(source.id(), replica.bytes() + needed).ifPresent(target -> moves.put(id, target));
            }
        });
        return moves;
    }
}
