package io.tidemark.quorum.ratis;

import static io.tidemark.node.TestWaits.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.config.NodeRole;
import io.tidemark.config.QuorumRpc;
import io.tidemark.config.QuorumVoter;
import io.tidemark.config.SecurityConfig;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.quorum.TestNodes;
import io.tidemark.tls.Certificates;
import io.tidemark.tls.Issued;
import io.tidemark.tls.NodeIdentity;
import io.tidemark.tls.TestIssuer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.grpc.RaftClientProtocolServiceGrpc.RaftClientProtocolServiceImplBase;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Controllers that speak TLS with each other, and callers that meet a false one (U4.2, X7). */
@Tag("cluster")
class SecuredQuorumTest {
    @TempDir
    private Path folder;

    private TestNodes nodes;

    @BeforeEach
    void issuer() throws IOException {
        nodes = new TestNodes(folder);
    }

    @AfterEach
    void close() {
        nodes.close();
    }

    private static void commits(QuorumHarness quorum) {
        Awaitility.await("an entry on all controllers")
                .atMost(QuorumHarness.PATIENCE)
                .ignoreExceptions()
                .until(() -> {
                    long index = quorum.order(new QuorumCommand.NoOp()).index();
                    return index > 0 && quorum.converged().index() >= index;
                });
    }

    /** U1.6: the old issuer leaves the trust store while the connections between the controllers are open. */
    @Test
    void controllerJoinsAndAllChangeTheirIssuerWithoutARestart() throws IOException {
        try (QuorumHarness quorum = QuorumHarness.secured(folder, 1, nodes, Map.of())) {
            quorum.join(quorum.another().id());
            commits(quorum);

            TestIssuer next = new TestIssuer("next");
            next.writePem(nodes.trustStore(), nodes.issuer());
            nodes.look();
            quorum.voters().forEach(voter -> nodes.keys(next.issue("controller-" + voter.id(), TestNodes.HOST)));
            nodes.look();
            next.writePem(nodes.trustStore());
            nodes.look();
            commits(quorum);

            try (SSLSocket socket = connect(quorum, nodes.certificates(next.issue("operator-a")), null)) {
                assertThat(socket.getSession().getPeerCertificates()[0])
                        .isEqualTo(nodes.controller(101).certificates().own());
            }
            assertThat(quorum.failures()).isEmpty();
        }
    }

    /** U1.6: the controller goes on trusting the broker, so only the broker can end this connection. */
    @Test
    void callerLeavesAControllerThatItNoLongerTrusts() throws IOException {
        TestIssuer next = new TestIssuer("next");
        next.writePem(nodes.trustStore(), nodes.issuer());
        Path ownTrust = next.writePem(folder.resolve("own-trust.pem"), nodes.issuer());
        Map<String, String> keys = nodes.keys(next.issue("broker-1"));
        keys.put("ssl.truststore.location", ownTrust.toString());
        SecurityConfig security = new SecurityConfig(keys, Optional.of("CONTROLLER"));
        try (QuorumHarness quorum = QuorumHarness.secured(folder, 1, nodes, Map.of());
                NodeIdentity broker = NodeIdentity.ofNode(security, 1, Set.of(NodeRole.BROKER))
                        .orElseThrow();
                QuorumAdmin caller =
                        new QuorumAdmin(quorum.voters(), quorum.clusterId(), QuorumRpc.GRPC, Optional.of(broker), 0)) {
            Awaitility.await().atMost(QuorumHarness.PATIENCE).ignoreExceptions().until(() -> caller.members() != null);
            next.writePem(ownTrust);
            broker.certificates().look();
            Awaitility.await()
                    .atMost(QuorumHarness.PATIENCE)
                    .untilAsserted(
                            () -> assertThatThrownBy(caller::members).hasMessageContaining("certification path"));
        }
    }

    /** Completes a handshake with the first controller; with TLS 1.2 and only that suite unless it is null. */
    private static SSLSocket connect(QuorumHarness quorum, Certificates own, String suite) throws IOException {
        SSLSocket socket = (SSLSocket) own.context()
                .getSocketFactory()
                .createSocket(TestNodes.HOST, quorum.voters().get(0).port());
        SSLParameters parameters =
                suite == null ? own.parameters() : new SSLParameters(new String[] {suite}, new String[] {"TLSv1.2"});
        parameters.setApplicationProtocols(new String[] {"h2"});
        socket.setSSLParameters(parameters);
        socket.setSoTimeout((int) PATIENCE.toMillis());
        socket.startHandshake();
        return socket;
    }

    /** U1.4. */
    @Test
    void portRefusesCbcAndRenegotiation() throws IOException {
        Certificates own = nodes.certificates("operator-a");
        try (QuorumHarness quorum = QuorumHarness.secured(folder, 1, nodes, Map.of());
                SSLSocket socket = connect(quorum, own, "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256")) {
            assertThatThrownBy(() -> connect(quorum, own, "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256"))
                    .hasMessageContaining("handshake_failure");
            assertThatThrownBy(() -> {
                        socket.startHandshake();
                        socket.getInputStream().readAllBytes();
                    })
                    .hasMessageContaining("handshake_failure");
        }
    }

    /** X7: a caller sends nothing to such a server, so it reads no answer and no serialised object from it. */
    @Test
    void callerTalksOnlyToAControllerOfItsIssuerAtItsHost() throws IOException {
        TestIssuer issuer = nodes.issuer();
        assertThat(failureAt(issuer.issue("controller-101", TestNodes.HOST))).contains("calls: 1");
        assertThat(failureAt(issuer.issue("broker-1", TestNodes.HOST)))
                .contains("calls: 0", "the certificate of broker-1, not of a controller");
        assertThat(failureAt(issuer.issue("controller-101", "localhost")))
                .as("X16: the reverse name of the address does not count")
                .contains("calls: 0", "must name 127.0.0.1");
        assertThat(failureAt(new TestIssuer("clients").issue("controller-101", TestNodes.HOST)))
                .contains("calls: 0", "TLS with 127.0.0.1");
    }

    /** Asks a server with that certificate for the members; returns the number of its calls and the caller's error. */
    private String failureAt(Issued certificate) throws IOException {
        AtomicInteger calls = new AtomicInteger();
        Server impostor =
                FalseController.start(nodes.certificates(certificate), new RaftClientProtocolServiceImplBase() {
                    @Override
                    public StreamObserver<RaftClientRequestProto> unordered(
                            StreamObserver<RaftClientReplyProto> answers) {
                        calls.incrementAndGet();
                        return super.unordered(answers);
                    }
                });
        QuorumVoter voter = new QuorumVoter(101, TestNodes.HOST, impostor.getPort());
        try (QuorumAdmin caller = new QuorumAdmin(
                List.of(voter), "AAAAAAAAAAAAAAAAAAAAAA", QuorumRpc.GRPC, Optional.of(nodes.identity("broker-2")), 0)) {
            return caller.members().toString();
        } catch (IOException e) {
            return "calls: " + calls + "; " + e.getMessage();
        } finally {
            impostor.shutdownNow();
        }
    }
}
