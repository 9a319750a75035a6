package io.tidemark.quorum.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.config.HealthConfig;
import io.tidemark.config.QuorumVoter;
import io.tidemark.model.metadata.BackupOrder;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumQuery.Heartbeat;
import io.tidemark.node.HealthServer;
import io.tidemark.node.NodeFacts;
import io.tidemark.node.Page;
import io.tidemark.node.Readiness;
import io.tidemark.node.ResolvedCluster;
import io.tidemark.quorum.ratis.HarnessClient;
import io.tidemark.quorum.ratis.QuorumHarness;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The status tool against a real quorum. */
@Tag("long")
class StatusToolTest {
    @TempDir
    private Path folder;

    private record Run(int exit, String output) {}

    @Test
    void showsNodesPartitionsAndProblems() throws Exception {
        try (QuorumHarness quorum = QuorumHarness.withCore(folder, 3, 3_600_000);
                HarnessClient client = new HarnessClient(quorum);
                ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            quorum.converged();
            Run empty = run(quorum, "--health");
            assertThat(empty.exit()).isEqualTo(1);
            assertThat(empty.output())
                    .startsWith("no broker is registered" + System.lineSeparator()
                            + "3 controllers, 0 brokers, 0 partitions");

            long epoch = register(quorum, client, listener.getLocalPort());
            assertThat(run(quorum, "--health").output())
                    .containsPattern("broker 1 started at ..:..:.. and is not in service yet");
            Awaitility.await()
                    .atMost(60, TimeUnit.SECONDS)
                    .until(() -> !client.heartbeat(new Heartbeat(1, epoch, epoch, false, false))
                            .fenced());
            client.submit(new QuorumCommand.CreateTopics(
                    List.of(new QuorumCommand.NewTopic("orders", 2, 1, List.of(), Map.of())), false, "me"));
            quorum.converged();
            assertThat(run(quorum, "--health"))
                    .isEqualTo(new Run(0, "healthy: 3 controllers, 1 broker, 2 partitions" + System.lineSeparator()));
            stuckBroker(quorum);
            busyBroker(quorum);
            handOvers(quorum);
            int leader = quorum.leader().nodeId();
            assertThat(run(quorum).output())
                    .contains(
                            "active",
                            "follower",
                            "127.0.0.1:" + listener.getLocalPort(),
                            "1 topic, 2 partitions" + System.lineSeparator());
            assertThat(run(quorum, "--json").output())
                    .contains("\"healthy\":true", "\"leader\":" + leader, "\"partitions\":2", "\"offline\":[]");
            assertThat(run(quorum, "--roll-order", "1,101,102,103").output().lines())
                    .startsWith(leader == 101 ? "102" : "101")
                    .endsWith(Integer.toString(leader), "1");
            assertThat(run(quorum, "--partitions", "orders").output())
                    .contains("orders-0: leader 1, leader epoch 0", "orders-1: leader 1");

            Run only = run(quorum, "--safe-to-stop", "1");
            assertThat(only.exit()).as(only.output()).isEqualTo(1);
            assertThat(only.output())
                    .contains("2 of 2 partitions would have no leader", "orders-0: ", "there is no other replica");
            Run oneOfThree = run(quorum, "--safe-to-stop", Integer.toString(leader));
            assertThat(oneOfThree.exit()).as(oneOfThree.output()).isZero();
            assertThat(oneOfThree.output())
                    .contains("is safe to stop", "is the active controller: another one takes over");

            youngBroker(quorum, Integer.toString(leader));
            backupAndRestore(quorum, client);

            listener.close();
            Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> {
                client.heartbeat(new Heartbeat(1, epoch, epoch, false, false));
                return run(quorum).output().contains("broker 1 refuses connections, although it sends heartbeats");
            });
            assertThat(run(quorum, "--json").output()).contains("\"fastPathOff\":\"refuses connections");

            // A busy machine may have caused an election, and a follower counts as live for a while after its end.
            int killed = quorum.leader().nodeId();
            quorum.kill(killed);
            quorum.leader();
            Run broken = run(quorum, "--health");
            assertThat(broken.exit()).isEqualTo(1);
            assertThat(broken.output()).contains("controller " + killed + " (").doesNotContain("no active controller");
            assertThat(run(quorum).output()).contains("unreachable");
            assertThat(run(
                                    quorum,
                                    "--safe-to-stop",
                                    Integer.toString(quorum.leader().nodeId()))
                            .exit())
                    .as("two of three are left")
                    .isEqualTo(1);
            assertThat(quorum.failures()).isEmpty();
        }
    }

    /** The tool looks again and again while the controllers hand over, and so meets the moments without an active one. */
    private static void handOvers(QuorumHarness quorum) throws Exception {
        for (int round = 0; round < 5; round++) {
            CompletableFuture<?> handedOver = CompletableFuture.runAsync(quorum::handOver);
            do {
                assertThat(run(quorum, "--safe-to-stop", "2").output()).doesNotContain("no active controller");
            } while (!handedOver.isDone());
            handedOver.join();
        }
        quorum.converged();
    }

    /** A broker that has just started, and is ten seconds older at each question. */
    private static void youngBroker(QuorumHarness quorum, String toStop) throws Exception {
        try (HealthServer broker = HealthServer.start(new HealthConfig("127.0.0.1", 0, false), "broker")) {
            AtomicInteger seconds = new AtomicInteger();
            broker.add(
                    NodeFacts.PATH,
                    query -> Page.Answer.text(
                            200,
                            new NodeFacts("0.5", null, seconds.addAndGet(10) * 1_000L, 0, 0, 0, List.of()).text()));
            String nodes = "1@127.0.0.1:" + broker.port();
            assertThat(run(withPorts(quorum, nodes), "--safe-to-stop", toStop, "--wait=60", "--settle=30")
                            .exit())
                    .isZero();
            assertThat(seconds).hasValue(30);
            assertThat(run(withPorts(quorum, nodes), "--safe-to-stop", toStop, "--wait=1", "--settle=3600")
                            .exit())
                    .as("a young broker makes no stop unsafe")
                    .isZero();
        }
    }

    /** A broker that sends heartbeats and says that it is ready, while one of its event loops is blocked. */
    private static void stuckBroker(QuorumHarness quorum) throws Exception {
        try (HealthServer broker = HealthServer.start(new HealthConfig("127.0.0.1", 0, false), "broker")) {
            broker.ready(() -> Readiness.of(true, "ready", Map.of()));
            String nodes = "1@127.0.0.1:" + broker.port();
            assertThat(run(withPorts(quorum, nodes), "--health").exit()).isZero();
            broker.add("/livez", query -> Page.Answer.json(503, Map.of("alive", false)));
            Run stuck = run(withPorts(quorum, nodes), "--health");
            assertThat(stuck.exit()).isEqualTo(1);
            assertThat(stuck.output()).startsWith("node 1 is not alive: {\"alive\":false}");
        }
    }

    /** A broker that sends heartbeats, and whose first answer comes only after it was asked again. */
    private static void busyBroker(QuorumHarness quorum) throws Exception {
        try (HealthServer broker = HealthServer.start(new HealthConfig("127.0.0.1", 0, false), "broker")) {
            AtomicInteger asked = new AtomicInteger();
            CountDownLatch askedAgain = new CountDownLatch(2);
            broker.ready(() -> {
                askedAgain.countDown();
                if (asked.incrementAndGet() == 1) {
                    await(askedAgain);
                }
                return Readiness.of(true, "ready", Map.of());
            });
            Run busy = run(withPorts(quorum, "1@127.0.0.1:" + broker.port()), "--health");
            assertThat(busy.output()).startsWith("healthy");
            assertThat(asked).hasValue(2);
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await(60, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static ResolvedCluster withPorts(QuorumHarness quorum, String healthPorts) {
        return ResolvedCluster.of(
                quorum.clusterId(), quorum.rpc(), quorum.voters(), QuorumVoter.parseList(healthPorts));
    }

    private static Run run(QuorumHarness quorum, String... options) {
        return run(quorum.resolved(), options);
    }

    private static Run run(ResolvedCluster cluster, String... options) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        int exit = StatusTool.run(cluster, new PrintStream(bytes, true, StandardCharsets.UTF_8), options);
        return new Run(exit, bytes.toString(StandardCharsets.UTF_8));
    }

    private static void backupAndRestore(QuorumHarness quorum, HarnessClient client) throws Exception {
        client.submit(new QuorumCommand.NoteBackup(
                new BackupOrder.Note(System.currentTimeMillis() - 7_200_000, 300_000, true), "me"));
        BackupOrder.NewCopy topic = new BackupOrder.NewCopy("old", 1, 1, Map.of(), 0, 0);
        client.submit(new QuorumCommand.BeginRestore(new BackupOrder.Begin("key", List.of(topic), false, false), "me"));
        Run health = run(quorum, "--health");
        assertThat(health.exit()).as(health.output()).isZero();
        assertThat(health.output())
                .containsSubsequence(
                        "warning: a backup is overdue", "last backup: 2 h", "the restore of old began", "healthy: ");
    }

    private static long register(QuorumHarness quorum, HarnessClient client, int port) throws Exception {
        return client.submit(new QuorumCommand.RegisterBroker(
                        quorum.clusterId(),
                        1,
                        "incarnation",
                        List.of("directory"),
                        List.of(new Endpoint("PLAINTEXT", "127.0.0.1", port)),
                        "",
                        -1,
                        "",
                        false,
                        MetadataLevel.OLDEST,
                        MetadataLevel.LATEST,
                        List.of()))
                .brokerEpoch();
    }
}
