package io.tidemark.model.metadata;

import io.tidemark.model.PartitionId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Chooses the directories of one broker's new replicas: where most room is left (D4). Lives for one decision. */
public final class DiskChoice {
    /** A new replica counts as this large until its disk shows its size. */
    private static final long NEW_REPLICA_BYTES = 1L << 30;

    private static final long NEW_FOR_MS = 3_600_000;

    private final List<DiskState> disks;
    private final long nowMs;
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

    /** Places an empty log. It needs a site even if all directories are cordoned. */
    public Site next() {
        return new Site(
                next(0, DiskState::takesReplicas)
                        .or(() -> next(0, DiskState::online))
                        .orElseThrow(),
                "",
                nowMs);
    }

    /** Returns the id of the directory for a log of that size; empty if none is allowed. */
    public Optional<String> next(long bytes, Predicate<DiskState> allowed) {
        Optional<String> best = disks.stream()
                .filter(allowed)
                .max(Comparator.comparingLong(disk -> disk.free() - promised.getOrDefault(disk.id(), 0L)))
                .map(DiskState::id);
        best.ifPresent(id -> promised.merge(id, Math.max(bytes, NEW_REPLICA_BYTES), Long::sum));
        return best;
    }
}
