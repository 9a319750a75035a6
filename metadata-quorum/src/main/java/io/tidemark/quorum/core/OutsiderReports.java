package io.tidemark.quorum.core;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataEntry.Cause;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.MetadataRecord.PartitionChanged;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand.BrokerRef;
import io.tidemark.model.metadata.QuorumCommand.ElectFromReports;
import io.tidemark.model.metadata.QuorumCommand.ReportLogs;
import io.tidemark.model.metadata.QuorumCommand.ReportedLog;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.ReplicaReport;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Lets the replicas outside a lost ISR and ELR take part in the unclean election (R7.73). Such an outsider may have the
 * last copy of acknowledged records, for example if it was stopped in order just before the others lost power.
 * Members whose reports are outdated send their new ones in the same way (R7.76).
 *
 * <p>An entry takes as many changes as fit. The rest stays visible in the image, so it is submitted again.
 */
final class OutsiderReports {
    private static final String KIND = "ReportLogs";

    private OutsiderReports() {}

    /**
     * Stores the reports that are still wanted. The last report of a partition leads to its election. The report of an
     * outsider that has won without one narrows the notice of its election (R7.74).
     */
    static Decision decide(ClusterImage image, ReportLogs command, OutOfService outOfService) {
        BrokerRef sender = new BrokerRef(command.brokerId(), command.brokerEpoch());
        BrokerState broker = image.broker(command.brokerId());
        if (broker == null || broker.epoch() != command.brokerEpoch()) {
            String message = Causes.stale(sender, broker);
            return Decision.refused(ErrorCode.STALE_BROKER_EPOCH, message, Causes.broker(KIND, sender, message));
        }
        List<PartitionChanged> changes = new ArrayList<>();
        List<MetadataRecord> narrowed = new ArrayList<>();
        Set<PartitionId> seen = new HashSet<>();
        for (ReportedLog row : command.logs()) {
            ReplicaReport log = row.log();
            PartitionState state = image.partition(log.partition());
            if (state == null
                    || state.leaderEpoch() != row.leaderEpoch()
                    || log.brokerId() != broker.id()
                    || !log.isOfOutsider()
                    || !seen.add(state.id())) {
                continue;
            }
            if (state.wantsReportOf(broker.id())) {
                new PartitionChange(state, PartitionMoves.acceptable(image, outOfService, state))
                        .returned(log, false)
                        .mode(RecoveryStrategy.of(image, state.id()))
                        .build()
                        .ifPresent(changes::add);
            } else if (image.losses().wantsReportOf(broker.id(), state)
                    && narrowed.size() < EntryBound.USUAL.changes()) {
                narrowed.add(LossRules.narrowed(state, log));
            }
        }
        Cause cause = Causes.broker(KIND, sender, "its logs of partitions that have lost their ISR and ELR");
        return Decision.of(EntryBound.USUAL.first(changes), new QuorumReply.Done(), cause)
                .followedBy(narrowed);
    }

    static Decision decide(ClusterImage image, ElectFromReports command, OutOfService outOfService) {
        List<PartitionChanged> changes = new ArrayList<>();
        for (PartitionId id : new LinkedHashSet<>(command.partitions())) {
            election(image, outOfService, id).ifPresent(changes::add);
        }
        Cause cause = Causes.controller("ElectFromReports", "the committed records need no further report");
        return Decision.of(EntryBound.USUAL.first(changes), new QuorumReply.Done(), cause);
    }

    /** Returns the election that the reports so far allow; empty if the partition has to wait in any case. */
    static Optional<PartitionChanged> election(ClusterImage image, OutOfService outOfService, PartitionId id) {
        PartitionState state = image.partition(id);
        if (state == null || !state.dependsOnReports()) {
            return Optional.empty();
        }
        LeaderElection.Mode mode = RecoveryStrategy.configured(image, id);
        return new PartitionChange(state, PartitionMoves.acceptable(image, outOfService, state))
                .mode(mode)
                .build()
                .filter(change -> change.leader() != null && change.leader() != PartitionState.NO_LEADER)
                .filter(change -> mode != LeaderElection.Mode.BALANCED || !needsReport(image, state, change.leader()));
    }

    /** True if that winner may lack committed records, and a registered broker that has not reported may have them. */
    private static boolean needsReport(ClusterImage image, PartitionState state, int winner) {
        return state.replicas().stream()
                        .anyMatch(replica -> image.broker(replica) != null && state.wantsReportOf(replica))
                && LossRules.mayLose(image, new UncleanElectionFacts(state, winner, state.unproven()));
    }
}
