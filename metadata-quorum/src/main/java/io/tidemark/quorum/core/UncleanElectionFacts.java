package io.tidemark.quorum.core;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.MetadataRecord.PartitionChanged;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.ReplicaReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One election of a replica that is not known to have every acknowledged record, with what the controller knew.
 *
 * @param before the partition before the election
 * @param reports the stored reports of its replicas, and the one that the deciding command has brought
 */
record UncleanElectionFacts(PartitionState before, int leader, List<ReplicaReport> reports) {

    /** Returns the unclean elections of a decision, in the order of its records. */
    static Map<PartitionId, UncleanElectionFacts> in(ClusterImage image, QuorumCommand command, Decision decision) {
        Map<PartitionId, UncleanElectionFacts> elections = new LinkedHashMap<>();
        Map<PartitionId, ReplicaReport> brought = null;
        for (MetadataRecord record : decision.records()) {
            if (record instanceof PartitionChanged change && isUnclean(image, change)) {
                brought = brought == null ? broughtBy(image, command) : brought;
                PartitionState before = image.partition(change.id());
                List<ReplicaReport> reports = reports(before, command, brought.get(change.id()));
                elections.put(change.id(), new UncleanElectionFacts(before, change.leader(), reports));
            }
        }
        return elections;
    }

    /** Returns the report of the winner; null if it has made none. */
    ReplicaReport winner() {
        return reports.stream()
                .filter(report -> report.brokerId() == leader)
                .findFirst()
                .orElse(null);
    }

    /** Returns the report of the winner; null also if it may have followed a leader since that report (R7.76). */
    ReplicaReport currentReportOfWinner() {
        ReplicaReport report = winner();
        boolean stored = report != null && report.equals(before.report(leader));
        return stored && (report.outdated() || !before.isr().isEmpty()) ? null : report;
    }

    /** True if the new leader was outside the ISR and was not eligible, or one that was not proven. */
    private static boolean isUnclean(ClusterImage image, PartitionChanged change) {
        if (change.leader() == null || change.leader() == PartitionState.NO_LEADER) {
            return false;
        }
        PartitionState before = image.partition(change.id());
        int leader = change.leader();
        return before != null
                && !before.isr().contains(leader)
                && (!before.elr().contains(leader) || before.waitsForFloor(leader))
                && (change.recovering() == null ? before.recovering() : change.recovering());
    }

    private static Map<PartitionId, ReplicaReport> broughtBy(ClusterImage image, QuorumCommand command) {
        List<ReplicaReport> logs = new ArrayList<>();
        if (command instanceof QuorumCommand.RegisterBroker register) {
            register.everyDisk().forEach(disk -> logs.addAll(ReturnedLogs.logsOf(image, register.brokerId(), disk)));
        } else if (command instanceof QuorumCommand.ReportLogs told) {
            told.logs().forEach(row -> logs.add(row.log()));
        }
        Map<PartitionId, ReplicaReport> byPartition = new HashMap<>();
        logs.forEach(log -> byPartition.putIfAbsent(log.partition(), log));
        return byPartition;
    }

    /** @param brought null if the command has no report of this partition */
    private static List<ReplicaReport> reports(PartitionState before, QuorumCommand command, ReplicaReport brought) {
        List<ReplicaReport> reports = new ArrayList<>(before.unproven());
        if (command instanceof QuorumCommand.RegisterBroker register) {
            reports.removeIf(report -> report.brokerId() == register.brokerId());
        }
        if (brought != null) {
            ReplicaReport earlier = before.report(brought.brokerId());
            reports.remove(earlier);
            reports.add(earlier == null ? brought : brought.replacing(earlier));
        }
        return reports;
    }
}
