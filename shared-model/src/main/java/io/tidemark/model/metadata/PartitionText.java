package io.tidemark.model.metadata;

import java.util.List;

/**
 * Formats the state of a partition for people, in Kafka's terms and the same everywhere:
 * {@code leader 2, leader epoch 0, ISR [2, 3, 1], ELR [], min ISR 2, replicas [2, 3, 1], partition epoch 0}.
 */
public final class PartitionText {
    private PartitionText() {}

    /** Describes everything but the name of the partition. Different states have different texts. */
    public static String of(PartitionState state) {
        StringBuilder text = new StringBuilder(
                "leader " + leader(state) + ", leader epoch " + state.leaderEpoch() + ", " + inSync(state)
                        + ", replicas " + state.replicas() + ", partition epoch " + state.partitionEpoch());
        if (!state.lastKnownElr().isEmpty()) {
            text.append(", last known leader ").append(state.lastKnownElr());
        }
        if (state.reassigning()) {
            text.append(", adding ")
                    .append(state.adding())
                    .append(", removing ")
                    .append(state.removing());
        }
        if (state.recovering()) {
            text.append(", recovering");
        }
        if (state.floor().kind() != Floor.Kind.NONE) {
            text.append(", floor ").append(floor(state.floor()));
        }
        if (!state.unproven().isEmpty()) {
            text.append(", unproven ").append(reports(state.unproven()));
        }
        return text.toString();
    }

    /** Describes the replication: {@code ISR [2, 3, 1], ELR [], min ISR 2}. */
    public static String inSync(PartitionState state) {
        return "ISR " + state.isr() + ", ELR " + state.elr() + ", min ISR " + state.minIsr() + racks(state.racks());
    }

    private static String racks(RackRule rule) {
        return !rule.applies()
                ? ""
                : ", min racks " + rule.wanted() + (rule.waived() ? " (waived to " + rule.waivedTo() + ")" : "");
    }

    /** The broker id, or "none". */
    public static String leader(PartitionState state) {
        return state.hasLeader() ? Integer.toString(state.leader()) : "none";
    }

    /** "none", "unknown", or the offset and epoch. */
    public static String floor(Floor floor) {
        return switch (floor.kind()) {
            case NONE -> "none";
            case UNKNOWN -> "unknown";
            case KNOWN -> (floor.exact() ? "" : "at most ") + "offset " + floor.offset() + " in epoch " + floor.epoch();
        };
    }

    /** Describes each report: its broker and the offsets in the broker's log. */
    public static List<String> reports(List<ReplicaReport> reports) {
        return reports.stream()
                .map(report -> "broker " + report.brokerId() + ": " + report.logStart() + ".." + report.logEnd()
                        + (report.outdated() ? " (outdated)" : ""))
                .toList();
    }
}
