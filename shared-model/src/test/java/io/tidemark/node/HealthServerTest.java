package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.config.HealthConfig;
import io.tidemark.config.QuorumVoter;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Requests the health port over real HTTP. */
@Tag("cluster")
class HealthServerTest {
    private static final HealthConfig ANY_PORT = new HealthConfig("127.0.0.1", 0, true);

    private static HttpProbe.Reply get(int port, String path) throws InterruptedException {
        return HttpProbe.ask(List.of(new QuorumVoter(1, "127.0.0.1", port)), path)
                .get(0);
    }

    @Test
    void readinessFollowsTheNode() throws Exception {
        try (HealthServer server = HealthServer.start(ANY_PORT, "test")) {
            assertThat(get(server.port(), "/livez").status()).isEqualTo(200);
            assertThat(get(server.port(), "/readyz").status()).isEqualTo(503);
            assertThat(get(server.port(), "/readyz").body()).contains("\"state\":\"starting\"");
            AtomicBoolean ready = new AtomicBoolean();
            server.ready(() -> Readiness.of(ready.get(), "recovering", Map.of("logs", 7)));
            assertThat(get(server.port(), "/readyz").body())
                    .isEqualTo("{\"ready\":false,\"state\":\"recovering\",\"logs\":7}\n");
            ready.set(true);
            assertThat(get(server.port(), "/readyz").status()).isEqualTo(200);
            assertThat(get(server.port(), "/insyncz").status()).isEqualTo(200);
            server.awaitsReplicas(() -> 2);
            assertThat(get(server.port(), "/insyncz").status()).isEqualTo(503);
            assertThat(get(server.port(), "/insyncz").body()).contains("\"replicasToRejoin\":2");
        }
    }

    @Test
    void failingMetricSourceIsLeftOut() throws Exception {
        try (HealthServer server = HealthServer.start(ANY_PORT, "test")) {
            AtomicLong shrinks = new AtomicLong(3);
            MetricName name = MetricName.of("kafka.server", "ReplicaManager", "IsrShrinksPerSec");
            server.add((MetricSource) sink -> {
                throw new IllegalStateException("broken on purpose");
            });
            server.add((MetricSource) sink -> sink.count(name, shrinks.get()));
            assertThat(get(server.port(), "/metrics").body())
                    .startsWith("# TYPE kafka_server_replicamanager_isrshrinks_total counter\n"
                            + "kafka_server_replicamanager_isrshrinks_total 3\n")
                    .as("the metrics of the process follow")
                    .contains("\njvm_threads_current ");
            shrinks.set(4);
            assertThat(get(server.port(), "/metrics").body()).contains("total 4\n");
        }
    }

    @Test
    void pagesReceiveParametersAndUnknownPathsListAllPages() throws Exception {
        try (HealthServer server = HealthServer.start(ANY_PORT, "test")) {
            server.add("/echo", query -> Page.Answer.text(200, query.toString()).with("Tidemark-Role", "leader"));
            HttpProbe.Reply reply = get(server.port(), "/echo?topic=a%20b&flag");
            assertThat(reply.body()).contains("topic=a b").contains("flag=");
            assertThat(reply.header("tidemark-role")).isEqualTo("leader");
            assertThat(get(server.port(), "/nothing").status()).isEqualTo(404);
            assertThat(get(server.port(), "/").body()).contains("/echo").contains("/metrics");
        }
    }

    @Test
    void findingsAreListedInTheOrderOfTheirKindsAndCounted() throws Exception {
        try (HealthServer server = HealthServer.start(ANY_PORT, "test")) {
            server.findings().warnings(FindingKind.PORT_OPEN, () -> List.of("a port is open", "another one too"));
            server.findings().warnings(FindingKind.DISK_FILLING, () -> List.of("the disk is nearly full"));
            assertThat(get(server.port(), "/warnings").body())
                    .isEqualTo("the disk is nearly full\na port is open\nanother one too\n");
            assertThat(get(server.port(), "/problems").body()).isEmpty();
            assertThat(get(server.port(), "/metrics").body().lines())
                    .filteredOn(line -> line.startsWith("tidemark_health_findings"))
                    .containsExactly(
                            "tidemark_health_findings{kind=\"node-not-ready\"} 1",
                            "tidemark_health_findings{kind=\"disk-filling\"} 1",
                            "tidemark_health_findings{kind=\"port-open\"} 2");
        }
    }

    @Test
    void unreachableNodeIsDescribedInWords() throws Exception {
        int port;
        try (HealthServer server = HealthServer.start(ANY_PORT, "test")) {
            port = server.port();
        }
        HttpProbe.Reply reply = get(port, "/livez");
        assertThat(reply.answered()).isFalse();
        assertThat(reply.problem()).isEqualTo("nothing listens on 127.0.0.1:" + port);
    }

    @Test
    void errorForAPortInUseNamesItsKey() throws Exception {
        try (HealthServer server = HealthServer.start(ANY_PORT, "test")) {
            assertThatThrownBy(() -> HealthServer.start(new HealthConfig("127.0.0.1", server.port(), true), "second"))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("health.port");
        }
        assertThat(HealthServer.start(new HealthConfig("", -1, true), "none")).isNull();
    }

    @Test
    void stalledClientsDoNotDelayAProbe() throws Exception {
        List<Socket> stalled = new ArrayList<>();
        try (HealthServer server = HealthServer.start(ANY_PORT, "test")) {
            assertThat(get(server.port(), "/livez").status()).isEqualTo(200);
            for (int i = 0; i < 32; i++) {
                stalled.add(new Socket("127.0.0.1", server.port()));
                stalled.get(i).getOutputStream().write('G');
            }
            assertThat(get(server.port(), "/livez").status()).isEqualTo(200);
            stalled.get(0).setSoTimeout(1);
            assertThatThrownBy(() -> stalled.get(0).getInputStream().read())
                    .as("the probe has not waited for the end of a stalled connection")
                    .isInstanceOf(SocketTimeoutException.class);
        } finally {
            for (Socket socket : stalled) {
                socket.close();
            }
        }
    }
}
