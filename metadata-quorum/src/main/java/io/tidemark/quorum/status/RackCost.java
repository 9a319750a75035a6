package io.tidemark.quorum.status;

import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.RackRule;
import io.tidemark.model.metadata.RackSettings;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A cost that the loss of one rack has for a partition, with its remedy (RK10). Some follow from the replicas and the
 * settings, and so are the worst that can happen. The others follow from the present ISR and brokers.
 */
enum RackCost {
    ALL_REPLICAS(true, true, "RECORDS ARE LOST", "all replicas of a partition are in %s; reassign one to another rack"),
    ONLY_COPIES(
            true,
            false,
            "RECORDS WOULD BE LOST NOW",
            "only replicas in %s have all records; bring one in another rack in sync"),
    CAN_SHRINK(true, true, "RECORDS CAN BE LOST", "the ISR can shrink to %s; set " + RackSettings.MIN + "=2"),
    TOO_FEW_REPLICAS(
            false,
            true,
            "WRITES STOP",
            "too few replicas are outside %s; give each partition %d replicas in other racks"),
    NO_WAIVER(false, true, "WRITES STOP", "the ISR waits until %s is back; set " + RackSettings.WAIVE),
    TOO_FEW_LIVE(false, false, "WRITES WOULD STOP NOW", "too few replicas outside %s are live; start their brokers");

    /** False if it only stops the writes. */
    final boolean losesRecords;
    /** True if it follows from the replicas and the settings. */
    final boolean lasting;

    final String headline;
    private final String words;

    RackCost(boolean losesRecords, boolean lasting, String headline, String words) {
        this.losesRecords = losesRecords;
        this.lasting = lasting;
        this.headline = headline;
        this.words = words;
    }

    /** Returns the cause and the remedy. {@code example} is a partition that has this cost. */
    String words(String rack, PartitionState example) {
        return String.format(Locale.ROOT, words, rack, needed(example));
    }

    /** A waiver needs two replicas, also with a min ISR of 1 (RK5). */
    private static int needed(PartitionState state) {
        return state.racks().applies() ? state.smallestVoluntaryIsr() : state.minIsr();
    }

    /**
     * Returns the costs for one partition.
     *
     * @param lost accepts the brokers of the rack
     * @param live accepts the replicas that are in service
     * @param waives true if the topic has a waiver's time
     */
    static Set<RackCost> of(PartitionState state, Predicate<Integer> lost, Predicate<Integer> live, boolean waives) {
        // A replica that a reassignment will remove can still be in the ISR.
        List<Integer> inside = state.replicas().stream().filter(lost).toList();
        List<Integer> outside = state.target().stream().filter(lost.negate()).toList();
        if (outside.isEmpty()) {
            return EnumSet.of(ALL_REPLICAS);
        }
        Set<RackCost> costs = EnumSet.noneOf(RackCost.class);
        List<Integer> holders = new ArrayList<>(state.isr());
        holders.addAll(state.eligible());
        if (!holders.isEmpty() && holders.stream().allMatch(lost)) {
            costs.add(ONLY_COPIES);
        }
        RackRule unwaived = state.racks().withWaiver(0, 0);
        if (unwaived.isEnough(inside, state.minIsr())) {
            costs.add(CAN_SHRINK);
        }
        if (!goesOn(state, unwaived, outside, waives)) {
            costs.add(outside.size() < needed(state) ? TOO_FEW_REPLICAS : NO_WAIVER);
        } else if (!goesOn(state, state.racks(), outside.stream().filter(live).toList(), waives)) {
            costs.add(TOO_FEW_LIVE);
        }
        return costs;
    }

    /** True if the partition commits with these replicas, at once or after a waiver. */
    static boolean goesOn(PartitionState state, RackRule rule, List<Integer> left, boolean waives) {
        return rule.isEnough(left, state.minIsr()) || waives && rule.applies() && left.size() >= needed(state);
    }
}
