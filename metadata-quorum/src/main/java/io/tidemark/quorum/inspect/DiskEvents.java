package io.tidemark.quorum.inspect;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerDisks;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.DiskState;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.ReplicaDisk;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the changes that an entry of the metadata log made to disks and to the directories (sites) of replicas, for the
 * tools that show the cluster's history.
 */
final class DiskEvents {
    private DiskEvents() {}

    /** Reduces a placement to the wanted partitions, or to nothing. Other records pass. */
    static Stream<MetadataRecord> narrowed(MetadataRecord record, Predicate<PartitionId> wanted) {
        if (!(record instanceof MetadataRecord.ReplicasPlaced placed)) {
            return Stream.of(record);
        }
        List<PartitionId> kept = placed.partitions().stream().filter(wanted).toList();
        return kept.isEmpty()
                ? Stream.empty()
                : Stream.of(
                        new MetadataRecord.ReplicasPlaced(placed.brokerId(), placed.site(), kept, placed.renewed()));
    }

    /** True for a report of nothing but free space. */
    static boolean isRoutine(Timeline.Step step) {
        return step.entry().records().stream()
                .allMatch(record -> record instanceof MetadataRecord.DisksChanged changed
                        && states(step.before(), changed.brokerId()).equals(states(step.after(), changed.brokerId())));
    }

    private static Set<List<?>> states(ClusterImage image, int broker) {
        return disks(image, broker)
                .map(disk -> List.of(disk.id(), disk.status(), disk.cordoned()))
                .collect(Collectors.toSet());
    }

    /** True if a disk of the broker that caused the entry went offline. */
    static boolean losesDisk(Timeline.Step step) {
        int broker = step.entry().cause().brokerId();
        BrokerDisks before = step.before().disks().of(broker);
        return before != null
                && disks(step.after(), broker).anyMatch(disk -> !disk.online() && before.isOnline(disk.id()));
    }

    private static Stream<DiskState> disks(ClusterImage image, int broker) {
        return Stream.ofNullable(image.disks().of(broker)).flatMap(known -> known.disks().stream());
    }

    /** The partitions that the entry's placements name. */
    static Stream<PartitionId> placed(Timeline.Step step) {
        return step.entry().records().stream()
                .flatMap(record -> record instanceof MetadataRecord.ReplicasPlaced placed
                        ? placed.partitions().stream()
                        : Stream.empty())
                .distinct();
    }

    /** Describes the replicas of a partition whose site, or its state, has changed. */
    static List<String> news(Timeline.Step step, PartitionId id) {
        PartitionState state = step.after().partition(id);
        if (state == null || step.before().disks() == step.after().disks()) {
            return List.of();
        }
        return ReplicaDisk.of(step.after(), state).stream()
                .filter(now -> !ReplicaDisk.of(step.before(), now.broker(), id).equals(Optional.of(now)))
                .map(ReplicaDisk::words)
                .toList();
    }
}
