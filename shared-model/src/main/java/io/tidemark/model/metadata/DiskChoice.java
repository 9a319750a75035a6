package io.tidemark.model.metadata;

import io.tidemark.model.PartitionId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Chooses the directories of one broker's new replicas: where most room is left (D4). Lives for one decision. */
public final class DiskChoice {
    /** A new replica counts as this large until its disk shows its size. */
    private static final long NEW_REPLICA_BYTES = 1L << 30;

    private static final long NEW_FOR_MS = 3_600_000;
    /** A disk without room for one such replica gets none while another has so many times its room. */
    private static final int MUCH_LESS = 10;

    private final List<DiskState> disks;
    private final long nowMs;
    /** The bytes that new replicas are expected to take, by directory id. */
    private final Map<String, Long> promised = new HashMap<>();

    /** @param nowMs wall clock */
    public DiskChoice(BrokerDisks broker, long nowMs) {
        this.disks = broker.disks();
        this.nowMs = nowMs;
        for (Map.Entry<PartitionId, Site> site : broker.sites()) {
            if (site.getValue().placedMs() > 0 && nowMs - site.getValue().placedMs() < NEW_FOR_MS) {
                promised.merge(site.getValue().directory(), NEW_REPLICA_BYTES, Long::sum);
            }
        }
    }

    /**
     * Places an empty log. It needs a site even if all directories are full or cordoned.
     *
     * @param planned the directory in which the balancer has found room for the replica; "" if none
     * @param full the ids of the directories that are known to lack their reserve
     */
    public Site next(String planned, Set<String> full) {
        Predicate<DiskState> open = disk -> disk.takesReplicas() && !full.contains(disk.id());
        long most =
                disks.stream().filter(open).mapToLong(DiskChoice::room).max().orElse(0);
        return new Site(
                next(0, disk -> disk.takesReplicas() && disk.id().equals(planned))
                        .or(() ->
                                next(0, open.and(disk -> room(disk) >= Math.min(NEW_REPLICA_BYTES, most / MUCH_LESS))))
                        .or(() -> next(0, DiskState::takesReplicas))
                        .or(() -> next(0, DiskState::online))
                        .orElseThrow(),
                "",
                nowMs);
    }

    /** Returns the id of the directory for a log of that size; empty if none is allowed. */
    public Optional<String> next(long bytes, Predicate<DiskState> allowed) {
        Optional<String> best = disks.stream()
                .filter(allowed)
                .max(Comparator.comparingDouble(this::score))
                .map(DiskState::id);
        best.ifPresent(id -> promised.merge(id, Math.max(bytes, NEW_REPLICA_BYTES), Long::sum));
        return best;
    }

    /**
     * Once more is promised than there is, the disks get replicas in proportion to their room, and not in equal
     * numbers.
     */
    private double score(DiskState disk) {
        long taken = promised.getOrDefault(disk.id(), 0L);
        return taken < room(disk) ? room(disk) - taken : -(taken + 1.0) / (room(disk) + 1);
    }

    /** The metadata does not have a configured reserve, so this assumes the default. */
    private static long room(DiskState disk) {
        return Math.max(0, disk.free() - DiskFill.automaticReserve(disk.capacity()));
    }
}
