package io.tidemark.quorum.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.config.BrokerConfig;
import io.tidemark.config.ConfigReader;
import io.tidemark.config.HealthConfig;
import io.tidemark.config.QuorumVoter;
import io.tidemark.node.HealthServer;
import io.tidemark.node.Page;
import io.tidemark.node.Readiness;
import io.tidemark.tls.SecretFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A ready node is healthy only if all its other answers agree. */
@Tag("cluster")
class NodeAnswerTest {
    private final CountDownLatch over = new CountDownLatch(1);
    private HealthServer node;

    @BeforeEach
    void start() throws Exception {
        node = HealthServer.start(new HealthConfig("127.0.0.1", 0, false), "one");
        node.ready(() -> Readiness.of(true, "ready", Map.of()));
    }

    @AfterEach
    void stop() {
        over.countDown();
        node.close();
    }

    private NodeAnswer ask() {
        return NodeAnswer.ask(List.of(new QuorumVoter(1, "127.0.0.1", node.port())))
                .get(0);
    }

    @Test
    void healthyNodeHasNoProblems() {
        assertThat(ask().problems()).isEmpty();
        assertThat(ask().warnings()).isEmpty();
    }

    @Test
    void readyNodeThatIsNotAliveIsAProblem() {
        node.add("/livez", query -> Page.Answer.json(503, Map.of("alive", false)));
        assertThat(ask().problems()).containsExactly("node 1 is not alive: {\"alive\":false}");
    }

    @Test
    void missingAnswerToWarningsIsAProblem() {
        node.add("/warnings", query -> {
            try {
                over.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return Page.Answer.text(200, "");
        });
        assertThat(ask().problems())
                .singleElement()
                .asString()
                .contains("node 1 does not report its warnings: no answer from 127.0.0.1:" + node.port() + " in time");
    }

    @Test
    void failedAnswerToWarningsIsAProblem() {
        node.add("/warnings", query -> {
            throw new IllegalStateException("an event loop has been blocked");
        });
        assertThat(ask().problems())
                .singleElement()
                .asString()
                .startsWith("node 1 does not report its warnings: ")
                .contains("an event loop has been blocked");
    }

    @Test
    void reportedProblemsAreShown() {
        node.add("/problems", query -> Page.Answer.text(200, "orders-0: out of service: why\n"));
        NodeAnswer answer = ask();
        assertThat(answer.problems()).containsExactly("node 1: orders-0: out of service: why");
        assertThat(answer.cannotServe("orders-0")).isTrue();
        assertThat(answer.cannotServe("orders-1")).isFalse();
    }

    @Test
    void longListOfProblemsIsCut() {
        node.add(
                "/problems",
                query -> Page.Answer.text(200, "p-0: x\np-1: x\np-2: x\np-3: x\np-4: x\np-5: x\np-6: x\n"));
        assertThat(ask().problems())
                .hasSize(6)
                .contains("node 1: p-4: x")
                .endsWith("node 1: ... and 2 more with the same problem");
        assertThat(ask().cannotServe("p-6")).isTrue();
    }

    @Test
    void nodeThatIsNotReadyIsAProblem() {
        node.ready(() -> Readiness.of(false, "fenced", Map.of()));
        assertThat(ask().problems()).containsExactly("node 1 is not ready: {\"ready\":false,\"state\":\"fenced\"}");
    }

    /** Replaces the node by one whose port asks for a token that this process lacks. */
    private void guard(Path folder) throws IOException {
        node.close();
        SecretFile.write(folder.resolve("token"), "open-sesame\n");
        node = HealthServer.start(
                BrokerConfig.from(new ConfigReader(
                                "test",
                                Map.of(
                                        "process.roles", "broker",
                                        "node.id", "1",
                                        "log.dirs", "/data",
                                        "controller.quorum.voters", "101@127.0.0.1:1",
                                        "listeners", "PLAINTEXT://127.0.0.1:0",
                                        "health.token.file",
                                                folder.resolve("token").toString())))
                        .health(),
                "one");
        node.ready(() -> Readiness.of(true, "ready", Map.of()));
    }

    @Test
    void guardedNodeIsJudgedByWhatItTellsEverybody(@TempDir Path folder) throws Exception {
        guard(folder);
        assertThat(ask().problems()).isEmpty();
        assertThat(ask().complete()).isTrue();

        node.add("/problems", query -> Page.Answer.text(200, "orders-0: out of service\n"));
        assertThat(ask().problems()).singleElement().asString().startsWith("node 1 has a problem that it names only");
        assertThat(ask().complete()).as("safe-to-stop does not count on it").isFalse();

        node.ready(() -> Readiness.of(false, "fenced", Map.of()));
        assertThat(ask().problems()).first().isEqualTo("node 1 is not ready: its health port does not tell why");
    }

    @Test
    void guardedBrokerIsNotCountedAsNone(@TempDir Path folder) throws Exception {
        guard(folder);
        assertThat(BrokerTotals.line(List.of(new QuorumVoter(1, "127.0.0.1", node.port())), List.of(), 5_000))
                .isEqualTo("the state of the partitions is unknown: the nodes [1] do not show their metrics to this"
                        + " command");
    }

    @Test
    void deadNodeHasOneLine() {
        node.close();
        NodeAnswer answer = ask();
        assertThat(answer.answered()).isFalse();
        assertThat(answer.problems()).singleElement().asString().startsWith("node 1 does not answer: ");
    }
}
