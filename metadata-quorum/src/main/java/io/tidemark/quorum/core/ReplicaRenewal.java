package io.tidemark.quorum.core;

import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataEntry.Cause;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand.BrokerRef;
import io.tidemark.model.metadata.QuorumCommand.RenewReplica;
import io.tidemark.model.metadata.QuorumReply;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;

/**
 * Lets a broker discard its log of one partition, which its disk has damaged, and copy it again (R7.25). The replica
 * leaves the ISR. If it led, the new leader is the replica that has shown that its copy of the damaged records is
 * intact.
 *
 * <p>Refused unless the ISR reaches min without the replica. So the replica is not eligible either, and nothing
 * relies on its old log. The leader epoch rises in any case: what a leader knows of this replica's log ends with its
 * epoch, so no leader can mistake the empty log for one that has caught up.
 */
final class ReplicaRenewal {
    private static final String KIND = "RenewReplica";

    private ReplicaRenewal() {}

    static Decision decide(ClusterImage image, RenewReplica command, OutOfService outOfService) {
        BrokerRef sender = new BrokerRef(command.brokerId(), command.brokerEpoch());
        BrokerState broker = image.broker(command.brokerId());
        if (broker == null || broker.epoch() != command.brokerEpoch()) {
            return refused(ErrorCode.STALE_BROKER_EPOCH, Causes.stale(sender, broker), sender);
        }
        PartitionState state = image.partition(command.id());
        if (state == null || !state.replicas().contains(broker.id())) {
            return refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "the broker has no replica of this partition", sender);
        }
        IntPredicate acceptable = PartitionMoves.acceptable(image, outOfService, state);
        List<Integer> staying = PartitionChange.without(state.isr(), Set.of(broker.id()));
        if (!staying.contains(command.whole()) || !acceptable.test(command.whole())) {
            return refused(ErrorCode.INELIGIBLE_REPLICA, "broker " + command.whole() + " is no longer in sync", sender);
        }
        if (!state.isEnough(staying)) {
            String lack = staying.size() < state.minIsr()
                    ? "fewer in-sync replicas than the min ISR would remain"
                    : "the remaining in-sync replicas would be in too few racks";
            return refused(ErrorCode.INELIGIBLE_REPLICA, lack, sender);
        }
        boolean led = state.leader() == broker.id();
        Cause cause = Causes.broker(
                KIND,
                sender,
                image.anyTopic(state.id().topicId()).name() + "-" + state.id().partition()
                        + " is copied from the leader again: " + command.reason());
        return new PartitionChange(state, led ? id -> id == command.whole() : acceptable)
                .leavingIsr(Set.of(broker.id()))
                .namingLeader()
                .build()
                .map(change -> Decision.of(List.of(change), new QuorumReply.Done(), cause))
                .orElseThrow();
    }

    private static Decision refused(ErrorCode error, String message, BrokerRef sender) {
        return Decision.refused(error, message, Causes.broker(KIND, sender, message));
    }
}
