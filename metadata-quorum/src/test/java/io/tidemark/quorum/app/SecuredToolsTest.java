package io.tidemark.quorum.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.config.ConfigException;
import io.tidemark.config.ConfigReader;
import io.tidemark.config.ControllerConfig;
import io.tidemark.config.HistoryConfig;
import io.tidemark.config.QuorumRpc;
import io.tidemark.config.QuorumVoter;
import io.tidemark.node.HttpProbe;
import io.tidemark.node.NodeDirectory;
import io.tidemark.node.ResolvedCluster;
import io.tidemark.node.Uuids;
import io.tidemark.quorum.FreePorts;
import io.tidemark.quorum.TestNodes;
import io.tidemark.quorum.ratis.QuorumHarness;
import io.tidemark.quorum.status.StatusProbe;
import io.tidemark.tls.Operator;
import io.tidemark.tls.SecretFile;
import io.tidemark.tls.TestIssuer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A controller that its file secures, and the tools that call it with or without an identity (U4.2, U4.7, U7.4). */
@Tag("cluster")
class SecuredToolsTest {
    private static final String CLUSTER = Uuids.random();

    private static Path folder;
    private static TestNodes nodes;
    private static QuorumVoter voter;
    private static NodeDirectory directory;
    private static ControllerNode node;

    @BeforeAll
    static void start(@TempDir Path temporary) throws IOException {
        folder = temporary;
        nodes = new TestNodes(folder);
        voter = new QuorumVoter(101, TestNodes.HOST, FreePorts.next());
        NodeDirectory.format(folder.resolve("data"), CLUSTER, 101, false);
        Files.setPosixFilePermissions(folder.resolve("data"), PosixFilePermissions.fromString("rwxr-xr-x"));
        directory = NodeDirectory.open(folder.resolve("data"), 101);
        Instant soon = Instant.now().plus(Duration.ofDays(5));
        node = start(nodes.keys(nodes.issuer().issue("controller-101", soon, TestNodes.HOST)));
        Awaitility.await().atMost(QuorumHarness.PATIENCE).until(node::leads);
    }

    private static ControllerNode start(Map<String, String> tls) throws IOException {
        Map<String, String> file = new HashMap<>(Map.of(
                "process.roles",
                "controller",
                "node.id",
                "101",
                "controller.quorum.voters",
                voter.toString(),
                "controller.listener.names",
                "CONTROLLER",
                "listener.security.protocol.map",
                "CONTROLLER:SSL",
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "metadata.log.dir",
                directory.path().toString(),
                "security.strict",
                "true",
                "health.port",
                "0",
                "health.ssl",
                "true"));
        tls.forEach((key, value) -> file.put("listener.name.controller." + key, value));
        return ControllerNode.start(
                ControllerConfig.from(new ConfigReader("test", file)), directory, (what, cause) -> {});
    }

    @AfterAll
    static void stop() throws IOException {
        node.close();
        directory.close();
    }

    @AfterEach
    void forgetOperator() {
        System.clearProperty(Operator.PROPERTY);
    }

    private static void operate(Map<String, String> keys) throws IOException {
        Path file = Files.createTempFile(folder, "operator", ".properties");
        SecretFile.write(file, keys.entrySet().stream().map(Object::toString).collect(Collectors.joining("\n")));
        System.setProperty(Operator.PROPERTY, file.toString());
    }

    private static StatusProbe.Result status(QuorumVoter controller) throws InterruptedException {
        return StatusProbe.ask(List.of(controller), CLUSTER, QuorumRpc.GRPC).get(0);
    }

    private static HttpProbe.Reply page(String path) throws InterruptedException {
        return HttpProbe.ask(List.of(new QuorumVoter(101, TestNodes.HOST, node.healthPort())), path)
                .get(0);
    }

    @Test
    void operatorReadsStatusMembersAndPages() throws Exception {
        operate(nodes.keys("operator-anna"));
        assertThat(status(voter).answer().leaderId()).isEqualTo(101);
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(text, true, StandardCharsets.UTF_8);
        assertThat(QuorumTool.run(
                        ResolvedCluster.of(CLUSTER, QuorumRpc.GRPC, List.of(voter), List.of()), out, out, "members"))
                .isZero();
        assertThat(text.toString(StandardCharsets.UTF_8)).contains("controller 101 is active");
        assertThat(page("/warnings").body()).containsOnlyOnce("the certificate of CONTROLLER expires within 7 days");
        assertThat(page("/metrics").body()).containsPattern("certificate_expires_seconds\\{listener=\"CONTROLLER\"} 4");
    }

    @Test
    void toolWithoutAnIdentityNamesTheVariable() throws Exception {
        assertThat(status(voter).problem()).contains(voter.address() + " speaks TLS; set TIDEMARK_OPERATOR");
        assertThat(page("/readyz").problem()).contains("speaks TLS; set TIDEMARK_OPERATOR");
    }

    @Test
    void toolWithAClientsCertificateLearnsWhichOneItNeeds() throws Exception {
        operate(nodes.keys(new TestIssuer("clients").issue("operator-eve")));
        assertThat(status(voter).problem()).contains("certificate operator-NAME of the nodes' issuer");
        assertThat(page("/metrics").problem()).contains("certificate operator-NAME of the nodes' issuer");
    }

    @Test
    void toolWithAnUnusableFileNamesIt() throws Exception {
        operate(TestIssuer.keys("", null, nodes.trustStore()));
        assertThat(status(voter).problem()).contains("TIDEMARK_OPERATOR=", "ssl.keystore.location is missing");
        System.setProperty(Operator.PROPERTY, folder.resolve("absent").toString());
        assertThat(page("/readyz").problem()).contains("TIDEMARK_OPERATOR=", "absent");
    }

    @Test
    void toolWithAnIdentitySaysThatAPortIsPlain() throws Exception {
        operate(nodes.keys("operator-anna"));
        try (QuorumHarness plain =
                QuorumHarness.withCoreThatPurges(folder.resolve("plain"), 1, HistoryConfig.DEFAULT, QuorumRpc.GRPC)) {
            assertThat(status(plain.voters().get(0)).problem()).contains("does not speak TLS; unset TIDEMARK_OPERATOR");
        }
    }

    /** U4.10. */
    @Test
    void existingDirectoryBecomesPrivate() throws IOException {
        assertThat(Files.getPosixFilePermissions(directory.path()))
                .isEqualTo(PosixFilePermissions.fromString("rwx------"));
    }

    /** U4.1. */
    @Test
    void nodeStartsOnlyWithItsOwnCertificateAndATrustStore() {
        assertThatThrownBy(() -> start(nodes.keys("controller-102")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("names controller-102, but this node is controller-101")
                .hasMessageContaining("listener.name.controller.ssl.keystore.location");
        assertThatThrownBy(() -> start(nodes.keys("broker-101"))).hasMessageContaining("names broker-101, but");
        assertThatThrownBy(() -> start(nodes.keys("alice"))).hasMessageContaining("CN=alice names no role");
        Map<String, String> trustsTheWorld = nodes.keys("controller-102");
        trustsTheWorld.keySet().removeIf(key -> key.startsWith("ssl.truststore"));
        assertThatThrownBy(() -> start(trustsTheWorld)).hasMessageContaining("ssl.truststore.location is missing");
    }
}
