package io.tidemark.node;

import static io.tidemark.node.TestWaits.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.config.BrokerConfig;
import io.tidemark.config.ConfigReader;
import io.tidemark.config.QuorumVoter;
import io.tidemark.tls.Certificates;
import io.tidemark.tls.Issued;
import io.tidemark.tls.Operator;
import io.tidemark.tls.SecretFile;
import io.tidemark.tls.TestIssuer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.SocketFactory;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the access to the pages of a health port (U4.7, X16). */
@Tag("cluster")
class HealthGateTest {
    private static final String HOST = "127.0.0.1";
    private static final String TOKEN = "Authorization: Bearer open-sesame";
    private static final String AUTHORIZER = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
    private static final SocketFactory PLAIN = SocketFactory.getDefault();

    @TempDir
    private Path folder;

    private final TestIssuer nodes = new TestIssuer("nodes");
    private final Map<String, String> file = new HashMap<>();
    private Path token;
    private Path trust;
    private HealthServer server;

    @BeforeEach
    void files() throws IOException {
        token = folder.resolve("token");
        SecretFile.write(token, "open-sesame\n");
        trust = nodes.writePem(folder.resolve("trust"));
        file.putAll(Map.of(
                "process.roles", "broker",
                "node.id", "1",
                "log.dirs", "/data",
                "controller.quorum.voters", "101@127.0.0.1:1",
                "controller.listener.names", "CONTROLLER",
                "listener.security.protocol.map", "CONTROLLER:SSL,PLAINTEXT:PLAINTEXT,SSL:SSL",
                "listeners", "PLAINTEXT://127.0.0.1:0",
                "ssl.reload.interval.ms", "100"));
        file.putAll(keys("listener.name.controller.", nodes.issue("broker-1", HOST)));
    }

    @AfterEach
    void stop() {
        System.clearProperty(Operator.PROPERTY);
        if (server != null) {
            server.close();
        }
    }

    private Map<String, String> keys(String prefix, Issued own) throws IOException {
        return TestIssuer.keys(prefix, own == null ? null : own.writePem(folder.resolve(own + ".pem")), trust);
    }

    private void start(Map<String, String> more) throws IOException {
        file.putAll(more);
        server = HealthServer.start(
                BrokerConfig.from(new ConfigReader("test", file)).health(), "test");
        server.add("/topics", query -> Page.Answer.text(200, "payments"));
    }

    private SocketFactory tls(Issued own) throws IOException {
        return Certificates.open("caller", keys("", own)).context().getSocketFactory();
    }

    /** Returns the whole response; "" if the connection fails. */
    private String send(SocketFactory sockets, String request, String... headers) {
        try (Socket socket = sockets.createSocket(HOST, server.port())) {
            socket.setSoTimeout((int) PATIENCE.toMillis());
            String text = request + " HTTP/1.1\r\nConnection: close\r\n" + String.join("\r\n", headers) + "\r\n\r\n";
            socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return "";
        }
    }

    private HttpProbe.Reply probe(String... operator) throws Exception {
        return probe((int) PATIENCE.toMillis(), operator);
    }

    private HttpProbe.Reply probe(int patienceMs, String... operator) throws Exception {
        Path properties = Files.createTempFile(folder, "operator", null);
        Files.write(properties, List.of(operator));
        System.setProperty(Operator.PROPERTY, properties.toString());
        return HttpProbe.ask(List.of(new QuorumVoter(1, HOST, server.port())), "/topics", patienceMs)
                .get(0);
    }

    @Test
    void onlyTheTokenOpensThePages() throws IOException {
        start(Map.of("health.token.file", token.toString()));
        assertThat(send(PLAIN, "GET /topics", TOKEN)).endsWith("payments");
        for (String header : List.of(
                "Accept: */*",
                TOKEN + "s",
                "Authorization: Bearer open",
                "Authorization: Bearer ",
                "Authorization: open-sesame",
                "X-Forwarded-For: 127.0.0.1",
                "X-Forwarded-Client-Cert: Subject=\"CN=operator-a\"")) {
            assertThat(send(PLAIN, "GET /topics", header)).as(header).contains(" 401 ", "health.token.file");
        }
        for (String path : List.of("/", "/metrics", "/unknown", "/readyz/../topics")) {
            assertThat(send(PLAIN, "GET " + path)).contains(" 401 ").doesNotContain("topics", "payments");
        }
        assertThat(send(PLAIN, "POST /topics", TOKEN)).contains(" 405 ");
    }

    @Test
    void newTokenReplacesTheOldOneAndALostFileAdmitsNobody() throws IOException {
        start(Map.of("health.token.file", token.toString()));
        SecretFile.write(token, "new");
        assertThat(send(PLAIN, "GET /topics", TOKEN)).contains(" 401 ");
        assertThat(send(PLAIN, "GET /topics", "Authorization: Bearer new")).endsWith("payments");
        Files.delete(token);
        assertThat(send(PLAIN, "GET /topics", "Authorization: Bearer new")).contains(" 401 ");
    }

    @Test
    void withAnAuthorizerStrangersGetOnlyTheCodesOfTheProbes() throws IOException {
        start(Map.of("authorizer.class.name", AUTHORIZER));
        assertThat(send(PLAIN, "GET /livez")).contains(" 200 ").endsWith("\r\n\r\n");
        assertThat(send(PLAIN, "GET /insyncz")).contains(" 503 ").endsWith("\r\n\r\n");
        assertThat(send(PLAIN, "GET /readyz")).contains(" 503 ").endsWith("\r\n\r\n");
        assertThat(send(PLAIN, "GET /topics", TOKEN)).contains(" 401 ", "neither health.token.file nor health.ssl");
    }

    @Test
    void certificateOfTheNodesIssuerWithARoleCountsAsTheToken() throws IOException {
        TestIssuer old = new TestIssuer("old");
        nodes.writePem(trust, old);
        start(Map.of("health.ssl", "true", "health.token.file", token.toString()));
        assertThat(send(tls(nodes.issue("operator-a")), "GET /topics")).endsWith("payments");
        assertThat(send(tls(null), "GET /topics", TOKEN)).endsWith("payments");
        assertThat(send(tls(null), "GET /topics")).contains(" 401 ");
        assertThat(send(tls(nodes.issue("alice")), "GET /topics")).isEmpty();
        assertThat(send(tls(new TestIssuer("clients").issue("operator-a")), "GET /topics"))
                .isEmpty();

        SocketFactory thief = tls(old.issue("operator-b"));
        assertThat(send(thief, "GET /topics")).endsWith("payments");
        nodes.writePem(trust);
        Awaitility.await().until(() -> send(thief, "GET /topics").isEmpty());
    }

    @Test
    void withAPlainQuorumThePortUsesTheInterBrokerCertificate() throws IOException {
        file.put("listener.security.protocol.map", "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL");
        assertThatThrownBy(() -> start(Map.of("health.ssl", "true")))
                .hasMessageContaining("health.ssl=true needs a certificate");
        file.keySet().removeIf(key -> key.startsWith("listener.name."));
        file.putAll(keys("listener.name.ssl.", nodes.issue("kafka.example.com", HOST)));
        start(Map.of("listeners", "SSL://127.0.0.1:0", "inter.broker.listener.name", "SSL"));
        assertThat(send(tls(null), "GET /topics", "Host: any.example")).endsWith("payments");
    }

    private void withoutCertificatesOfNodes() {
        file.keySet().removeIf(key -> key.startsWith("listener.name."));
        file.put(
                "listener.security.protocol.map",
                "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL:SASL_PLAINTEXT");
    }

    @ParameterizedTest
    @ValueSource(strings = {"CONTROLLER", "SSL", "SASL"})
    void anyLoginGuardsThePort(String listener) throws IOException {
        if (!listener.equals("CONTROLLER")) {
            withoutCertificatesOfNodes();
            file.put("listeners", "PLAINTEXT://127.0.0.1:0," + listener + "://127.0.0.1:0");
            file.putAll(
                    listener.equals("SSL")
                            ? Map.of("ssl.client.auth", "required")
                            : Map.of("sasl.enabled.mechanisms", "SCRAM-SHA-512"));
        }
        start(Map.of());
        assertThat(send(PLAIN, "GET /topics")).contains(" 401 ", "health.token.file");
        assertThat(send(PLAIN, "GET /livez")).contains(" 200 ");
    }

    @Test
    void openPortServesOnlyTheNamesOfItsNode() throws IOException {
        withoutCertificatesOfNodes();
        start(Map.of(
                "advertised.listeners",
                "PLAINTEXT://kafka-1.corp.example:9092",
                "health.allowed.hosts",
                "Metrics.Example"));
        for (String host : List.of(
                "10.1.2.3:10092",
                "[::1]:10092",
                "localhost",
                "kafka-1:10092",
                "metrics.example",
                "Kafka-1.corp.example:10092",
                InetAddress.getLocalHost().getHostName())) {
            assertThat(send(PLAIN, "GET /topics", "Host: " + host)).as(host).endsWith("payments");
        }
        for (String host : List.of("other.example:10092", "localhost.other.example", "kafka-1.corp", "a:b:c")) {
            assertThat(send(PLAIN, "GET /topics", "Host: " + host)).as(host).contains(" 403 ", "health.allowed.hosts");
        }
        assertThat(send(PLAIN, "GET /livez", "Host: balancer.example"))
                .contains(" 200 ")
                .endsWith("\r\n\r\n");
    }

    @Test
    void tokenCountsUnderAnyName() throws IOException {
        start(Map.of("health.token.file", token.toString()));
        assertThat(send(PLAIN, "GET /topics", TOKEN, "Host: any.example")).endsWith("payments");
    }

    @Test
    void toolsSendTheTokenOrSayWhatIsMissing() throws Exception {
        start(Map.of("health.token.file", token.toString()));
        String withToken = "health.token.file=" + token;
        String[] withTls = {"ssl.truststore.type=PEM", "ssl.truststore.location=" + trust};
        assertThat(probe(withToken).body()).isEqualTo("payments");
        assertThat(probe(withToken, withTls[0], withTls[1], "health.ssl=false").body())
                .isEqualTo("payments");
        assertThat(probe().denied()).isTrue();
        assertThat(probe().problem()).contains("bearer token", "TIDEMARK_OPERATOR");
        // A plain port never answers a handshake, so this probe waits until its time is over.
        assertThat(probe(2_000, withTls).problem()).contains("does not speak TLS", "health.ssl=false");
    }

    /** U4.10. */
    @Test
    void unusableTokenFileStopsTheStart() throws IOException {
        Map<String, String> keys = Map.of("health.token.file", token.toString());
        Files.setPosixFilePermissions(token, PosixFilePermissions.fromString("rw-r--r--"));
        assertThatThrownBy(() -> start(keys)).hasMessageContainingAll("health.token.file", "chmod 600");
        SecretFile.write(token, "\n");
        assertThatThrownBy(() -> start(keys)).hasMessageContaining("must hold one line");
    }
}
