package io.tidemark.model.metadata;

import java.util.List;

/** Puts the racks of a partition into words for people, the same in every tool. */
public final class RackText {
    private RackText() {}

    /** Lists racks: {@code east}, {@code east and west}, {@code a, b and c}, or {@code no rack}. */
    public static String names(List<String> racks) {
        int last = racks.size() - 1;
        if (last < 1) {
            return racks.isEmpty() ? "no rack" : racks.get(0);
        }
        return String.join(", ", racks.subList(0, last)) + " and " + racks.get(last);
    }

    /** Says why the ISR is not enough: {@code 1 in sync, min ISR 2}, or {@code in sync only in east, min.insync.racks 2}. */
    public static String lack(PartitionState state) {
        if (state.isr().size() < state.minIsr()) {
            return state.isr().size() + " in sync, min ISR " + state.minIsr();
        }
        List<String> racks = state.racks().racksOf(state.isr());
        return "in sync " + (racks.isEmpty() ? "in " : "only in ") + names(racks) + ", " + RackSettings.MIN + " "
                + state.racks().wanted();
    }

    /** Returns the racks of the replicas that have no member in the ISR. */
    public static List<String> missing(PartitionState state) {
        List<String> present = state.racks().racksOf(state.isr());
        return state.racks().racksOf(state.replicas()).stream()
                .filter(rack -> !present.contains(rack))
                .toList();
    }

    /** Describes a waiver with its beginning: {@code commits in east alone since 05:11:00}. */
    public static String waiver(PartitionState state, Absences absences) {
        return waiver(state) + " since " + absences.time(state.racks().waivedMs());
    }

    /** Says what a waiver risks, and what ends it. */
    public static String risk(PartitionState state) {
        List<String> missing = missing(state);
        return "new records have no copy in " + (missing.isEmpty() ? "another rack" : String.join(" or ", missing))
                + "; the waiver ends when a replica there is in sync again";
    }

    /** Describes a waiver: {@code commits in east alone}. Without an ISR, the ELR shows where it has committed. */
    public static String waiver(PartitionState state) {
        return "commits in " + names(state.racks().racksOf(state.isr().isEmpty() ? state.elr() : state.isr()))
                + " alone";
    }
}
