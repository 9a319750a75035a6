package io.tidemark.broker.api.records;

import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Names the current leader to a producer that has sent records to another broker (R5.13, KIP-951). The producer then
 * retries at once, instead of waiting for {@code retry.backoff.ms} and for new metadata.
 */
final class LeaderHints {
    private static final short FIRST_VERSION = 10;

    private LeaderHints() {}

    /** @param listener the listener on which the request arrived */
    static void add(ProduceResponseData response, short version, ClusterImage image, String listener) {
        if (version < FIRST_VERSION) {
            return;
        }
        for (ProduceResponseData.TopicProduceResponse rows : response.responses()) {
            TopicState topic = new TopicLookup(image).topic(rows.name(), rows.topicId());
            for (ProduceResponseData.PartitionProduceResponse row : rows.partitionResponses()) {
                if (topic != null && row.errorCode() == Errors.NOT_LEADER_OR_FOLLOWER.code()) {
                    add(response, row, topic.partition(row.index()), image, listener);
                }
            }
        }
    }

    private static void add(
            ProduceResponseData response,
            ProduceResponseData.PartitionProduceResponse row,
            PartitionState state,
            ClusterImage image,
            String listener) {
        BrokerState leader = state == null || !state.hasLeader() ? null : image.broker(state.leader());
        Endpoint endpoint = leader == null || leader.fenced() ? null : leader.endpoint(listener);
        if (endpoint == null) {
            return;
        }
        row.currentLeader().setLeaderId(leader.id()).setLeaderEpoch(state.leaderEpoch());
        if (response.nodeEndpoints().find(leader.id()) == null) {
            response.nodeEndpoints()
                    .add(new ProduceResponseData.NodeEndpoint()
                            .setNodeId(leader.id())
                            .setHost(endpoint.host())
                            .setPort(endpoint.port())
                            .setRack(leader.rack().isEmpty() ? null : leader.rack()));
        }
    }
}
