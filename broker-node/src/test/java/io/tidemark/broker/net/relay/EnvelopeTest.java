package io.tidemark.broker.net.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.net.Caller;
import io.tidemark.broker.net.peer.PeerResponse;
import io.tidemark.console.ConsoleClient;
import io.tidemark.server.AuthorizedCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.EnvelopeRequest;
import org.apache.kafka.common.requests.EnvelopeResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Only a broker may speak for a user, and the user's rights then apply. All ports have TLS with certificates here. */
@Tag("cluster")
class EnvelopeTest {
    private static final AbstractRequest DESCRIBE =
            new DescribeGroupsRequest.Builder(new DescribeGroupsRequestData().setGroups(List.of("g"))).build();
    private static AuthorizedCluster cluster;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        cluster = new AuthorizedCluster(root, 2);
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    private static RequestHeader header(AbstractRequest request) {
        return new RequestHeader(request.apiKey(), request.version(), "", 0);
    }

    private static EnvelopeResponse send(String sender, ByteBuffer content) {
        Caller alice = new Caller(
                new KafkaPrincipal("User", "alice"), InetAddress.getLoopbackAddress(), "CLIENTS", SecurityProtocol.SSL);
        return (EnvelopeResponse)
                cluster.call(sender, new Envelopes(listener -> Optional.empty()).wrap(alice, content));
    }

    private static EnvelopeResponse send(String sender, AbstractRequest request) {
        return send(sender, request.serializeWithHeader(header(request)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"alice", AuthorizedCluster.ADMIN, "operator-eve"})
    void othersThanBrokersAreRefused(String sender) {
        assertThat(send(sender, DESCRIBE).error()).isEqualTo(Errors.CLUSTER_AUTHORIZATION_FAILED);
    }

    @Test
    void requestHasTheRightsOfItsUser() {
        assertThat(AbstractResponse.parseResponse(send("broker-2", DESCRIBE).responseData(), header(DESCRIBE))
                        .errorCounts())
                .containsOnlyKeys(Errors.GROUP_AUTHORIZATION_FAILED);
    }

    @Test
    void otherContentIsRefused() {
        for (AbstractRequest request : List.of(
                new CreateAclsRequest.Builder(new CreateAclsRequestData()).build(),
                new FetchRequest(new FetchRequestData().setReplicaId(2), (short) 12))) {
            assertThat(send("broker-2", request).error()).isEqualTo(Errors.INVALID_REQUEST);
        }
        for (byte[] garbage : new byte[][] {{}, {0, 1, 2}, {-1, -1, '{'}, {-9, 0, 0, 0}}) {
            assertThat(send("broker-2", ByteBuffer.wrap(garbage)).error()).isEqualTo(Errors.INVALID_REQUEST);
        }
    }

    @Test
    void brokerThatDoesNotKnowAQuestionIsCalledOlder() {
        record Received(AbstractResponse body) implements PeerResponse {
            @Override
            public void retainFrame() {}

            @Override
            public void releaseFrame() {}

            @Override
            public int heldBytes() {
                return 0;
            }
        }
        ByteBuffer question = ByteBuffer.allocate(Short.BYTES).putShort(0, (short) -999);
        CompletableFuture<byte[]> outcome = new CompletableFuture<>();
        new Relay.Opener(outcome, true)
                .answered(new Received(
                        cluster.call("broker-2", new EnvelopeRequest.Builder(question, null, new byte[0]).build())));

        assertThatThrownBy(outcome::join).hasRootCauseMessage("it runs an older version; upgrade it");
    }

    @Test
    void browsersCertificateNamesTheUserAtBothBrokers() throws Exception {
        cluster.createTopic("orders", 2);
        cluster.add(AuthorizedCluster.allow("carol", AclOperation.ALL, ResourceType.TOPIC, "orders"));
        ConsoleClient carol = cluster.console("carol");
        carol.call("POST", "topics/orders/records", "{'partition':1}").ok();
        assertThat(carol.records("orders", "from=start")).hasSize(1);
        assertThat(cluster.console("dave").status("topics/orders/records")).isEqualTo(403);
        assertThat(cluster.console(AuthorizedCluster.ADMIN).get("history").toString())
                .contains("topic orders");
        assertThatThrownBy(() -> cluster.console("broker-2").get("login"))
                .as("another issuer")
                .isInstanceOf(IOException.class);
    }
}
