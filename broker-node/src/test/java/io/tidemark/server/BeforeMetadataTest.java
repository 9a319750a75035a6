package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.net.RawClient;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ShareGroupHeartbeatRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restarted broker has its port before its metadata, and clients that knew it connect at once. */
@Tag("cluster")
class BeforeMetadataTest {
    @Test
    void aBrokerAnswersOnlyApiVersionsUntilItHasMetadata(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 1, Map.of())) {
            cluster.stop(1);
            Broker broker = cluster.create(1);
            int port = broker.endpoints().get(0).port();
            try (RawClient client = new RawClient(port)) {
                var versions = (ApiVersionsResponse) client.call(new ApiVersionsRequest.Builder().build());
                List<ApiKeys> served = new ArrayList<>();
                for (ApiVersion offered : versions.data().apiKeys()) {
                    ApiKeys api = ApiKeys.forId(offered.apiKey());
                    if (isServed(port, api, offered.maxVersion())) {
                        served.add(api);
                    }
                }
                assertThat(served).containsExactly(ApiKeys.API_VERSIONS);

                broker.start();

                var heartbeat = new ShareGroupHeartbeatRequestData()
                        .setGroupId("workers")
                        .setMemberId("_nt3dB6yQh2Mx5R-6XpBzg")
                        .setMemberEpoch(3);
                assertThat(client.call(new ShareGroupHeartbeatRequest.Builder(heartbeat).build())
                                .errorCounts())
                        .containsOnlyKeys(Errors.NOT_COORDINATOR);
            }
        }
    }

    /** Sends a request with default values. False if the broker then closes the connection. */
    private static boolean isServed(int port, ApiKeys api, short version) throws IOException {
        RequestHeader header = new RequestHeader(api, version, "early", 0);
        try (RawClient client = new RawClient(port)) {
            client.send(RawClient.frame(RequestUtils.serialize(
                    header.data(), header.headerVersion(), api.messageType.newRequest(), version)));
            return !client.closedByPeer();
        } catch (SocketTimeoutException stillOpen) {
            return true;
        }
    }
}
