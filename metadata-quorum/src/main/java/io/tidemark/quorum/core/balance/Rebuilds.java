package io.tidemark.quorum.core.balance;

import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.WallTime;
import io.tidemark.model.metadata.BrokerDisks;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.DiskChoice;
import io.tidemark.model.metadata.DiskState;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.Site;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Plans where the replicas of the disks that brokers have given up are rebuilt (D8). */
final class Rebuilds {
    private static final double FULL = 0.85;
    private static final int MOST_AT_ONCE = 1_000;

    private Rebuilds() {}

    static List<QuorumCommand> due(ClusterImage image, Loads loads, MonoTime now, WallTime wall) {
        List<QuorumCommand> commands = new ArrayList<>();
        for (BrokerDisks broker : image.disks().all()) {
            if (broker.disks().stream().anyMatch(disk -> disk.status() == DiskState.Status.GIVEN_UP)
                    && image.broker(broker.brokerId()).active()) {
                Map<PartitionId, Site> sites = sites(image, broker, loads, now, wall);
                if (!sites.isEmpty()) {
                    commands.add(new QuorumCommand.RebuildReplicas(broker.brokerId(), sites));
                }
            }
        }
        return commands;
    }

    private static Map<PartitionId, Site> sites(
            ClusterImage image, BrokerDisks broker, Loads loads, MonoTime now, WallTime wall) {
        Map<String, Long> coming = new HashMap<>();
        List<PartitionState> lost = new ArrayList<>();
        for (PartitionId id : image.partitionsOf(broker.brokerId())) {
            PartitionState state = image.partition(id);
            DiskState offline = broker.offlineDisk(id);
            if (offline == null && !state.isr().contains(broker.brokerId())) {
                // Counted whole, because the last report of the disk may show none of it.
                coming.merge(broker.site(id).directory(), loads.of(id).bytes, Long::sum);
            } else if (offline != null
                    && offline.status() == DiskState.Status.GIVEN_UP
                    && state.hasLeader()
                    && loads.of(image.broker(state.leader()), now) != null) {
                lost.add(state);
            }
        }
        lost.sort(Comparator.<PartitionState>comparingInt(state -> state.isr().size())
                .thenComparing(PartitionState::id));
        DiskChoice choice = new DiskChoice(broker, wall.ms());
        Map<PartitionId, Site> sites = new TreeMap<>();
        for (int i = 0; i < lost.size() && sites.size() < MOST_AT_ONCE; i++) {
            PartitionId id = lost.get(i).id();
            long bytes = loads.of(id).bytes;
            choice.next(
                            bytes,
                            disk -> disk.takesReplicas()
                                    && disk.filled(coming.getOrDefault(disk.id(), 0L) + bytes) <= FULL)
                    .ifPresent(disk -> {
                        coming.merge(disk, bytes, Long::sum);
                        sites.put(id, Site.in(disk));
                    });
        }
        return sites;
    }
}
