package io.tidemark.quorum.core;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataEntry.Cause;
import io.tidemark.model.metadata.MetadataRecord.PartitionChanged;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand.BrokerRef;
import io.tidemark.model.metadata.QuorumCommand.FailedReplica;
import io.tidemark.model.metadata.QuorumCommand.ReportOutOfService;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.QuorumReply.Rows.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Handles a broker's report of the replicas that are out of service (R7.24). Each is treated as if its broker were
 * fenced, for that one partition. The table at {@link OutOfService} says which replicas keep their role.
 */
final class ReplicaFailures {
    private static final String KIND = "ReportOutOfService";
    private static final Row KEPT = new Row(
            ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE,
            "another replica failed in the same way shortly before, and the next one might fail, too");

    private ReplicaFailures() {}

    static Decision decide(ClusterImage image, ReportOutOfService command, DecideContext context) {
        return decide(image, command, context, EntryBound.USUAL);
    }

    /** @param most limit of one entry; the broker submits the command again for the rest */
    static Decision decide(ClusterImage image, ReportOutOfService command, DecideContext context, EntryBound most) {
        BrokerRef sender = new BrokerRef(command.brokerId(), command.brokerEpoch());
        BrokerState broker = image.broker(command.brokerId());
        if (broker == null || broker.epoch() != command.brokerEpoch()) {
            String message = Causes.stale(sender, broker);
            return Decision.refused(ErrorCode.STALE_BROKER_EPOCH, message, Causes.broker(KIND, sender, message));
        }
        OutOfService after = context.outOfService().reported(image, command, context.monoNow());
        if (after == context.outOfService()) {
            String message = "the controller already has a newer report";
            return Decision.refused(ErrorCode.INVALID_UPDATE_VERSION, message, Causes.broker(KIND, sender, message));
        }
        List<PartitionChanged> changes = new ArrayList<>();
        List<Row> rows = new ArrayList<>();
        List<String> reasons = new ArrayList<>();
        for (FailedReplica replica : command.replicas()) {
            if (most.exceededBy(changes)) {
                break;
            }
            PartitionState state = image.partition(replica.id());
            if (state == null) {
                rows.add(Row.DONE);
            } else if (after.keepsRole(image, replica.id(), broker.id())) {
                rows.add(KEPT);
                reasons.add(words(image, replica)
                        + "; another replica failed in the same way shortly before, so all keep their roles");
            } else {
                rows.add(Row.DONE);
                leaving(image, after, state, broker.id()).ifPresent(change -> {
                    changes.add(change);
                    reasons.add(words(image, replica));
                });
            }
        }
        for (PartitionId id : inServiceAgain(context.outOfService(), after, broker)) {
            if (most.exceededBy(changes)) {
                break;
            }
            PartitionState state = image.partition(id);
            if (state != null && !state.hasLeader()) {
                change(image, after, state).build().ifPresent(changes::add);
            }
        }
        Cause cause = Causes.broker(KIND, sender, Causes.joined(reasons));
        List<PartitionChanged> part = most.first(changes);
        return part.size() < changes.size()
                ? Decision.firstPart(part, cause).owingElections(true)
                : Decision.of(changes, new QuorumReply.Rows(rows), cause);
    }

    private static Optional<PartitionChanged> leaving(
            ClusterImage image, OutOfService outOfService, PartitionState state, int broker) {
        return state.isr().contains(broker)
                ? change(image, outOfService, state).leavingIsr(Set.of(broker)).build()
                : Optional.empty();
    }

    private static PartitionChange change(ClusterImage image, OutOfService outOfService, PartitionState state) {
        return new PartitionChange(state, PartitionMoves.acceptable(image, outOfService, state))
                .mode(RecoveryStrategy.of(image, state.id()));
    }

    private static Set<PartitionId> inServiceAgain(OutOfService before, OutOfService after, BrokerState broker) {
        Set<PartitionId> back = new TreeSet<>(before.of(broker));
        back.removeAll(after.of(broker));
        return back;
    }

    private static String words(ClusterImage image, FailedReplica replica) {
        String name = image.anyTopic(replica.id().topicId()).name() + "-"
                + replica.id().partition();
        return name + " is out of service there, at offset " + replica.offset() + ": " + replica.reason();
    }
}
