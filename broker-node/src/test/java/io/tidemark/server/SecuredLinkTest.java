package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.controllers.link.LinkSettings;
import io.tidemark.broker.controllers.link.QuorumLink;
import io.tidemark.config.BrokerConfig;
import io.tidemark.config.ConfigReader;
import io.tidemark.config.NodeConfig;
import io.tidemark.config.QuorumRpc;
import io.tidemark.config.QuorumVoter;
import io.tidemark.node.NodeDirectory;
import io.tidemark.quorum.TestNodes;
import io.tidemark.quorum.ratis.QuorumHarness;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real broker calls a controller with TLS (U4.1, U4.2, U4.10). */
@Tag("cluster")
class SecuredLinkTest {
    private static TestNodes nodes;
    private static QuorumHarness quorum;

    @TempDir
    private Path data;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        nodes = new TestNodes(folder);
        quorum = QuorumHarness.secured(folder, 1, nodes, Map.of());
    }

    @AfterAll
    static void stop() {
        quorum.close();
        nodes.close();
    }

    private BrokerConfig config(Map<String, String> tls) {
        Map<String, String> file = new HashMap<>(tls);
        file.putAll(Scrape.token(data));
        file.putAll(Map.of(
                "process.roles",
                "broker",
                "node.id",
                "1",
                "log.dirs",
                data.toString(),
                "controller.quorum.voters",
                quorum.voters().get(0).toString(),
                "controller.listener.names",
                "CONTROLLER",
                "listener.security.protocol.map",
                "CONTROLLER:SSL,PLAINTEXT:PLAINTEXT",
                "listeners",
                "PLAINTEXT://127.0.0.1:0",
                "security.strict",
                "true",
                "num.network.threads",
                new TestLoops().of(1)));
        return BrokerConfig.from(new ConfigReader("test", file));
    }

    @Test
    void brokerStartsOnlyWithItsOwnCertificateAndReportsItsExpiry() throws Exception {
        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-xr-x"));
        NodeDirectory.format(data, quorum.clusterId(), 1, false);
        try (NodeDirectory directory = NodeDirectory.open(data, 1)) {
            BrokerConfig wrong = config(nodes.keys("broker-2"));
            assertThatThrownBy(() -> new Broker(
                            wrong, directory, wrong.rpc(), why -> {}, BrokerHealth.on(NodeConfig.of(wrong), null)))
                    .hasMessageContaining("names broker-2, but this node is broker-1");

            Instant soon = Instant.now().plus(Duration.ofDays(20));
            BrokerConfig config = config(nodes.keys(nodes.issuer().issue("broker-1", soon)));
            BrokerHealth health = BrokerHealth.open(config);
            Broker broker = new Broker(config, directory, config.rpc(), why -> {}, health);
            try {
                broker.start();
                assertThat(Scrape.withToken(health.port(), "/warnings"))
                        .containsOnlyOnce("the certificate of CONTROLLER expires within 30 days");
                assertThat(Scrape.withToken(health.port(), "/metrics"))
                        .containsOnlyOnce("certificate_expires_seconds{listener=\"CONTROLLER\"} 17");
                assertThat(Files.getPosixFilePermissions(data)).isEqualTo(PosixFilePermissions.fromString("rwx------"));
            } finally {
                broker.closeAbruptly();
            }
        }
    }

    @Test
    void linkSaysWhyItRefusesAControllerUnderAnotherHostName() {
        QuorumVoter alias =
                new QuorumVoter(101, "localhost", quorum.voters().get(0).port());
        try (QuorumLink link = new QuorumLink(new LinkSettings(
                "broker-3",
                List.of(alias),
                quorum.clusterId(),
                QuorumRpc.GRPC,
                100,
                Optional.of(nodes.identity("broker-3"))))) {
            assertThatThrownBy(() -> link.members().toCompletableFuture().join())
                    .hasMessageContainingAll("the TLS handshake failed", "localhost");
        }
    }
}
