package io.tidemark.quorum.status;

import io.tidemark.model.metadata.Absences;
import io.tidemark.model.metadata.ClientImpact;
import io.tidemark.node.FindingKind;
import io.tidemark.node.HealthFinding;
import io.tidemark.quorum.status.ClusterStatus.Partition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Partitions that clients cannot use fully, for the same reason. */
record ImpactGroup(ClientImpact impact, List<Partition> partitions) {

    /** Returns the groups with the worst impact first. Partitions without restrictions are in none. */
    static List<ImpactGroup> of(List<Partition> partitions, Absences absences) {
        Map<ClientImpact, List<Partition>> groups = new LinkedHashMap<>();
        for (Partition partition : partitions) {
            ClientImpact.of(partition.state(), absences)
                    .ifPresent(impact -> groups.computeIfAbsent(impact, key -> new ArrayList<>())
                            .add(partition));
        }
        return groups.entrySet().stream()
                .map(group -> new ImpactGroup(group.getKey(), group.getValue()))
                .sorted(Comparator.comparing(group -> group.impact.kind()))
                .toList();
    }

    HealthFinding finding() {
        return switch (impact.kind()) {
            case READS_AND_WRITES -> FindingKind.PARTITIONS_OFFLINE.of(words());
            case ACKS_ALL -> FindingKind.UNDER_MIN_ISR.of(words());
        };
    }

    String words() {
        return impact.on(PartitionNames.count(partitions)) + PartitionNames.examples(partitions);
    }
}
