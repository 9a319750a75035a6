package io.tidemark.broker.api.records;

import io.tidemark.broker.api.CurrentLeader;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.TopicState;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Names the current leader to a client that has asked another broker, or in an old leader epoch (R5.13, KIP-951). The
 * client then retries at once, instead of waiting for {@code retry.backoff.ms} and for new metadata.
 */
final class LeaderHints {
    private static final short FIRST_PRODUCE_VERSION = 10;
    private static final short FIRST_FETCH_VERSION = 16;

    private LeaderHints() {}

    /** @param listener the listener on which the request arrived */
    static void add(ProduceResponseData response, short version, ClusterImage image, String listener) {
        if (version < FIRST_PRODUCE_VERSION) {
            return;
        }
        for (ProduceResponseData.TopicProduceResponse rows : response.responses()) {
            TopicState topic = new TopicLookup(image).topic(rows.name(), rows.topicId());
            for (ProduceResponseData.PartitionProduceResponse row : rows.partitionResponses()) {
                boolean due = row.errorCode() == Errors.NOT_LEADER_OR_FOLLOWER.code();
                CurrentLeader leader = due ? leader(topic, row.index(), image, listener) : null;
                if (leader != null) {
                    add(response, row, leader);
                }
            }
        }
    }

    private static void add(
            ProduceResponseData response, ProduceResponseData.PartitionProduceResponse row, CurrentLeader leader) {
        row.currentLeader().setLeaderId(leader.id()).setLeaderEpoch(leader.epoch());
        if (response.nodeEndpoints().find(leader.id()) == null) {
            response.nodeEndpoints()
                    .add(new ProduceResponseData.NodeEndpoint()
                            .setNodeId(leader.id())
                            .setHost(leader.endpoint().host())
                            .setPort(leader.endpoint().port())
                            .setRack(leader.rack()));
        }
    }

    /** True if the row has an error with which the leader is named. */
    static boolean isDue(FetchResponseData.PartitionData row) {
        return CurrentLeader.goesWith(row.errorCode());
    }

    /** @param listener the listener on which the request arrived */
    static void add(FetchResponseData response, short version, ClusterImage image, String listener) {
        if (version < FIRST_FETCH_VERSION) {
            return;
        }
        for (FetchResponseData.FetchableTopicResponse rows : response.responses()) {
            TopicState topic = new TopicLookup(image).topic(rows.topic(), rows.topicId());
            for (FetchResponseData.PartitionData row : rows.partitions()) {
                CurrentLeader leader = isDue(row) ? leader(topic, row.partitionIndex(), image, listener) : null;
                if (leader != null) {
                    add(response, row, leader);
                }
            }
        }
    }

    private static void add(FetchResponseData response, FetchResponseData.PartitionData row, CurrentLeader leader) {
        row.currentLeader().setLeaderId(leader.id()).setLeaderEpoch(leader.epoch());
        if (response.nodeEndpoints().find(leader.id()) == null) {
            response.nodeEndpoints()
                    .add(new FetchResponseData.NodeEndpoint()
                            .setNodeId(leader.id())
                            .setHost(leader.endpoint().host())
                            .setPort(leader.endpoint().port())
                            .setRack(leader.rack()));
        }
    }

    /** Returns null if the partition has no leader that the client can reach. {@code topic} may be null. */
    private static CurrentLeader leader(TopicState topic, int partition, ClusterImage image, String listener) {
        return topic == null ? null : CurrentLeader.of(topic.partition(partition), image, listener);
    }
}
