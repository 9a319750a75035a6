package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.broker.net.RawClient;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.PartitionState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** R5.13. */
@Tag("cluster")
class LeaderHintTest {
    @Test
    void followerNamesTheLeaderToProducersThatCanReadIt(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 2, Map.of())) {
            GroupClients.createTopic(cluster, "t", 1, 2);
            PartitionState state = cluster.awaitIsr("t", 0, 2);
            Endpoint leader = cluster.image().broker(state.leader()).interBrokerEndpoint();
            Endpoint follower = cluster.image().broker(3 - state.leader()).interBrokerEndpoint();
            try (RawClient client = new RawClient(follower.port())) {
                await().atMost(BrokerCluster.PATIENCE)
                        .until(() -> row(produce(client, 10)).errorCode() == Errors.NOT_LEADER_OR_FOLLOWER.code());
                ProduceResponseData response = produce(client, 10);
                assertThat(row(response).currentLeader().leaderId()).isEqualTo(state.leader());
                assertThat(row(response).currentLeader().leaderEpoch()).isEqualTo(state.leaderEpoch());
                assertThat(response.nodeEndpoints().find(state.leader()).port()).isEqualTo(leader.port());

                ProduceResponseData old = produce(client, 9);
                assertThat(row(old).errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
                assertThat(old.nodeEndpoints()).isEmpty();
            }
        }
    }

    private static ProduceResponseData produce(RawClient client, int version) throws IOException {
        ProduceRequestData data = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(1_000);
        data.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName("t")
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                                .setRecords(
                                        MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]))))));
        return ((ProduceResponse) client.call(new ProduceRequest(data, (short) version))).data();
    }

    private static ProduceResponseData.PartitionProduceResponse row(ProduceResponseData response) {
        return response.responses().iterator().next().partitionResponses().get(0);
    }
}
