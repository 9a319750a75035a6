package io.tidemark.quorum.core.balance;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerDisks;
import io.tidemark.model.metadata.DiskState;
import io.tidemark.model.metadata.Obstacle;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.Site;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Chooses another directory of the same broker for each replica on a failed disk that was given up; the replica is then
 * copied from its leader (D8). {@link Planner} calls it in each pass. Partitions with the smallest ISR go first.
 */
final class Rebuilds {
    private static final int MOST_AT_ONCE = 1_000;

    private Rebuilds() {}

    static List<QuorumCommand> plan(Layout layout, Consumer<Obstacle> obstacles) {
        List<QuorumCommand> commands = new ArrayList<>();
        for (BrokerDisks broker : layout.image.disks().all()) {
            if (broker.disks().stream().anyMatch(disk -> disk.status() == DiskState.Status.GIVEN_UP)
                    && layout.nodes.get(broker.brokerId()).present) {
                Map<PartitionId, Site> sites = sites(layout, broker, obstacles);
                if (!sites.isEmpty()) {
                    commands.add(new QuorumCommand.RebuildReplicas(broker.brokerId(), sites));
                }
            }
        }
        return commands;
    }

    private static Map<PartitionId, Site> sites(Layout layout, BrokerDisks broker, Consumer<Obstacle> obstacles) {
        Node node = layout.nodes.get(broker.brokerId());
        List<PlannedPartition> lost = layout.parts.stream()
                .filter(part -> part.state.replicas().contains(node.id)
                        && isGivenUp(broker.offlineDisk(part.state.id()))
                        && part.state.hasLeader()
                        && layout.nodes.get(part.state.leader()).report != null)
                .sorted(Comparator.<PlannedPartition>comparingInt(
                                part -> part.state.isr().size())
                        .thenComparing(part -> part.state.id()))
                .toList();
        Map<PartitionId, Site> sites = new TreeMap<>();
        PlannedPartition stuck = null;
        for (int i = 0; i < lost.size() && sites.size() < MOST_AT_ONCE; i++) {
            PlannedPartition part = lost.get(i);
            Optional<String> directory = node.room.take(part, Evacuation.FULL);
            if (directory.isPresent()) {
                sites.put(part.state.id(), Site.in(directory.get()));
            } else if (stuck == null) {
                stuck = part;
            }
        }
        if (stuck != null) {
            obstacles.accept(
                    layout.obstacle(
                            stuck,
                            "cannot be rebuilt on broker " + node.id
                                    + ": it would fill any disk that is left beyond 85 % or into its reserve; make room there, or bring in a new disk with 'tidemark disk format'"));
        }
        return sites;
    }

    private static boolean isGivenUp(DiskState disk) {
        return disk != null && disk.status() == DiskState.Status.GIVEN_UP;
    }
}
