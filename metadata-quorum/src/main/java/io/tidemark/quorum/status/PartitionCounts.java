package io.tidemark.quorum.status;

import io.tidemark.node.FindingKind;
import io.tidemark.node.HealthFinding;
import io.tidemark.quorum.status.ClusterStatus.Partition;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Groups the partitions that lack something by what they lack. A partition may be in several groups.
 *
 * @param underReplicated the ISR is smaller than the number of replicas, without those that a reassignment adds
 * @param underMinIsr there is no leader, or the ISR is below the min ISR: appends with acks=all are refused
 * @param atMinIsr there is a leader, but the partition is under-replicated, and one more loss takes it under min ISR
 * @param offline there is no leader
 * @param elrOnly offline with an empty ISR, so that only members of the ELR can lead; the proven ones have
 *     every acknowledged record (B1)
 * @param allReplicasDown the broker of every replica is fenced, not registered or does not answer
 * @param leaderSilent the broker that leads does not answer
 */
record PartitionCounts(
        List<Partition> underReplicated,
        List<Partition> underMinIsr,
        List<Partition> atMinIsr,
        List<Partition> offline,
        List<Partition> elrOnly,
        List<Partition> allReplicasDown,
        List<Partition> leaderSilent) {

    /**
     * @param down true for brokers that are fenced, not registered, or do not answer
     * @param silent brokers that do not answer
     */
    static PartitionCounts of(List<Partition> partitions, Predicate<Integer> down, Set<Integer> silent) {
        return new PartitionCounts(
                those(partitions, Partition::underReplicated),
                those(partitions, Partition::underMinIsr),
                those(
                        partitions,
                        partition -> partition.underReplicated()
                                && !partition.offline()
                                && partition.state().atMinIsr()),
                those(partitions, Partition::offline),
                those(
                        partitions,
                        partition -> partition.offline()
                                && partition.state().isr().isEmpty()
                                && !partition.state().elr().isEmpty()),
                those(
                        partitions,
                        partition -> partition.state().replicas().stream().allMatch(down)),
                those(partitions, partition -> silent.contains(partition.state().leader())));
    }

    private static List<Partition> those(List<Partition> partitions, Predicate<Partition> which) {
        return partitions.stream().filter(which).toList();
    }

    /** Returns a sentence for each problem that {@link ImpactGroup} does not name. */
    List<HealthFinding> problems() {
        List<HealthFinding> problems = new ArrayList<>();
        leaderSilent.stream()
                .collect(Collectors.groupingBy(
                        partition -> partition.state().leader(), TreeMap::new, Collectors.toList()))
                .forEach((leader, led) -> problems.add(FindingKind.NODE_DOWN.of(
                        "reads and writes fail on " + PartitionNames.count(led) + ": the leader, broker " + leader
                                + ", does not answer" + PartitionNames.examples(led))));
        List<Partition> lacking = underReplicated.stream()
                .filter(partition -> !partition.underMinIsr())
                .toList();
        if (!lacking.isEmpty()) {
            problems.add(FindingKind.UNDER_REPLICATED.of(
                    are(lacking) + " under-replicated" + nextLoss(lacking) + PartitionNames.examples(lacking)));
        }
        return problems;
    }

    private static String are(List<Partition> partitions) {
        return PartitionNames.count(partitions) + (partitions.size() == 1 ? " is" : " are");
    }

    private String nextLoss(List<Partition> lacking) {
        if (atMinIsr.isEmpty()) {
            return "";
        }
        String on = lacking.size() == 1
                ? ""
                : atMinIsr.size() == lacking.size() ? " on all of them" : " on " + atMinIsr.size() + " of them";
        return "; acks=all will be refused" + on + " if one more in-sync replica is lost";
    }
}
