package io.tidemark.broker.api;

import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.PartitionState;
import org.apache.kafka.common.protocol.Errors;

/**
 * The leader that a response names to a client that has asked another broker (R5.13, Q5.9).
 *
 * @param rack null if the broker has none
 */
public record CurrentLeader(int id, int epoch, Endpoint endpoint, String rack) {
    /** Returns null if the partition has no leader that the client can reach. {@code state} may be null. */
    public static CurrentLeader of(PartitionState state, ClusterImage image, String listener) {
        BrokerState broker = state == null || !state.hasLeader() ? null : image.broker(state.leader());
        Endpoint endpoint = broker == null || broker.fenced() ? null : broker.endpoint(listener);
        return endpoint == null
                ? null
                : new CurrentLeader(
                        broker.id(),
                        state.leaderEpoch(),
                        endpoint,
                        broker.rack().isEmpty() ? null : broker.rack());
    }

    /** True if a response to a reader names the leader together with this error. */
    public static boolean goesWith(short error) {
        return error == Errors.NOT_LEADER_OR_FOLLOWER.code() || error == Errors.FENCED_LEADER_EPOCH.code();
    }
}
