package io.tidemark.broker.disks;

import com.google.common.collect.Sets;
import io.tidemark.broker.core.replica.Replica;
import io.tidemark.broker.partition.LogMove;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ReplicaReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A snapshot of the place and size of a running replica. It is taken on the partition loop, so that {@link DiskKeeper}
 * can decide on its own thread.
 *
 * @param directory the id of the directory that has its log
 * @param target the id of the directory that it is being copied to; "" if none
 * @param renaming true while its move renames the folders, so that the log may be in either directory
 * @param movable false while it is damaged or out of service
 * @param inSync the offsets and leader epochs of its log if it is movable and in the ISR; else null
 */
record ReplicaOnDisk(
        String directory, String target, boolean renaming, boolean movable, long bytes, ReplicaReport inSync) {
    static ReplicaOnDisk of(int broker, PartitionHost host) {
        LogMove move = host.move();
        Replica replica = host.replica();
        boolean sound = !host.failed() && host.state() != null && replica.damage() == null;
        return new ReplicaOnDisk(
                host.directory().id(),
                move == null ? "" : move.target().id(),
                move != null && move.renaming(),
                sound,
                host.sizeInBytes(),
                sound && host.state().isr().contains(broker)
                        ? new ReplicaReport(broker, host.id(), replica.logStart(), replica.logEnd(), replica.epochs())
                        : null);
    }

    /**
     * Looks at replicas on their loops, after all the metadata that was published before.
     *
     * @param dropOffline true to end the partitions of failed directories first
     * @param wanted where replicas belong; a move that leads elsewhere is cancelled
     * @param others further replicas to look at
     */
    static CompletableFuture<Map<PartitionId, ReplicaOnDisk>> survey(
            int broker,
            Partitions partitions,
            boolean dropOffline,
            Map<PartitionId, String> wanted,
            Set<PartitionId> others) {
        Map<PartitionId, ReplicaOnDisk> seen = new ConcurrentHashMap<>();
        List<CompletableFuture<Void>> loops = new ArrayList<>();
        for (PartitionLoop loop : partitions.loops()) {
            loops.add(CompletableFuture.runAsync(
                    () -> {
                        if (dropOffline) {
                            loop.dropOffline();
                        }
                        for (PartitionId id : Sets.union(wanted.keySet(), others)) {
                            PartitionHost host = loop.host(id);
                            if (host != null) {
                                if (host.move() != null
                                        && !host.move().target().id().equals(wanted.get(id))) {
                                    host.stopMoving();
                                }
                                seen.put(id, of(broker, host));
                            }
                        }
                    },
                    loop::post));
        }
        return CompletableFuture.allOf(loops.toArray(CompletableFuture[]::new)).thenApply(done -> seen);
    }
}
