package io.tidemark.quorum.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.config.BrokerConfig;
import io.tidemark.config.ConfigReader;
import io.tidemark.config.ControllerConfig;
import io.tidemark.config.NodeConfig;
import io.tidemark.node.NodeDirectory;
import io.tidemark.quorum.FreePorts;
import io.tidemark.quorum.TestNodes;
import io.tidemark.quorum.ratis.BlankStart;
import io.tidemark.quorum.ratis.BlankStart.Plan;
import io.tidemark.quorum.ratis.QuorumHarness;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A blank controller founds a quorum only if no other one can have a log, and all nodes agree on the cluster id. */
@Tag("long")
class BlankStartTest {
    private static final String CLUSTER = "kafka_cluster";
    private static final String FORMER = "tidemark";

    @TempDir
    private Path folder;

    private final List<Integer> ports = FreePorts.next(3);
    private final Queue<String> said = new ConcurrentLinkedQueue<>();
    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private TestNodes certificates;
    private String rpc = "grpc";

    @AfterEach
    void stop() throws Exception {
        threads.shutdownNow();
        for (AutoCloseable part : open) {
            part.close();
        }
    }

    private ControllerConfig config(int id) {
        return ControllerConfig.from(new ConfigReader("test", file(id)));
    }

    private Map<String, String> file(int id) {
        Map<String, String> file = new HashMap<>(Map.of(
                "process.roles",
                "controller",
                "node.id",
                "" + id,
                "log.dirs",
                folder + "/" + id,
                "controller.quorum.voters",
                "1@127.0.0.1:%d,2@127.0.0.1:%d,3@127.0.0.1:%d".formatted(ports.toArray())));
        if (certificates != null) {
            file.putAll(certificates.keys("kafka-" + id));
            file.putAll(Map.of("controller.listener.names", "C", "listener.security.protocol.map", "C:SSL"));
        }
        file.put("quorum.rpc", rpc);
        return file;
    }

    private Future<Boolean> mustJoin(int id, String cluster) {
        NodeConfig node = controller(id);
        return threads.submit(() -> !plan(node, Optional.of(cluster)).founds());
    }

    private Future<Plan> withoutId(NodeConfig node) {
        return threads.submit(() -> plan(node, Optional.empty()));
    }

    private Plan plan(NodeConfig node, Optional<String> cluster) throws Exception {
        return BlankStart.plan(node, cluster, FORMER, line -> said.add(node.nodeId() + ": " + line));
    }

    private NodeConfig controller(int id) {
        return new NodeConfig(Optional.of(config(id)), Optional.empty());
    }

    private NodeConfig broker(int id) {
        Map<String, String> file = file(id);
        file.putAll(
                Map.of("process.roles", "broker", "listeners", "B://127.0.0.1:0", "inter.broker.listener.name", "B"));
        file.merge("listener.security.protocol.map", "B:PLAINTEXT", (map, entry) -> map + "," + entry);
        return new NodeConfig(Optional.empty(), Optional.of(BrokerConfig.from(new ConfigReader("test", file))));
    }

    private ControllerNode found(int id) throws IOException {
        return found(id, CLUSTER);
    }

    private ControllerNode found(int id, String cluster) throws IOException {
        ControllerConfig config = config(id);
        NodeDirectory.format(config.directory(), cluster, id, false);
        NodeDirectory directory = NodeDirectory.open(config.directory(), id);
        open.push(directory);
        ControllerNode node = ControllerNode.start(config, directory, (what, cause) -> said.add(what));
        open.push(node);
        return node;
    }

    private void awaitLine(String pattern) {
        Awaitility.await()
                .atMost(QuorumHarness.PATIENCE)
                .untilAsserted(() -> assertThat(said).anyMatch(line -> line.matches(pattern)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void waitsForAnAbsentVoterAndFoundsBesideOneThatHasNeverVoted(boolean tls) throws Exception {
        certificates = tls ? new TestNodes(folder) : null;
        List<Future<Boolean>> blank = List.of(mustJoin(1, CLUSTER), mustJoin(2, CLUSTER));
        awaitLine("1: .* waits for controller 3@.*");
        awaitLine("2: .* waits for controller 3@.*");
        assertThat(blank).noneMatch(Future::isDone);
        found(3);
        Awaitility.await()
                .atMost(QuorumHarness.PATIENCE)
                .until(() -> blank.stream().anyMatch(Future::isDone));
        assertThat(blank.stream()
                        .filter(Future::isDone)
                        .findFirst()
                        .orElseThrow()
                        .get())
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void firstControllerDrawsTheIdAndAllOtherNodesTakeIt(boolean tls) throws Exception {
        certificates = tls ? new TestNodes(folder) : null;
        Future<Plan> broker = withoutId(broker(4));
        Future<Plan> first = withoutId(controller(1));
        Future<Plan> second = withoutId(controller(2));
        awaitLine("1: .* waits for controller 3@.*");
        assertThat(List.of(broker, first, second)).noneMatch(Future::isDone);
        Future<Plan> third = withoutId(controller(3));
        // The first controller ends before it has formatted, so nobody may have taken this id.
        String lost = first.get(60, TimeUnit.SECONDS).clusterId();
        Plan drawn = withoutId(controller(1)).get(60, TimeUnit.SECONDS);
        assertThat(drawn.founds()).isTrue();
        assertThat(drawn.clusterId()).hasSize(22).isNotEqualTo(lost);

        found(1, drawn.clusterId());
        assertThat(second.get(60, TimeUnit.SECONDS)).isEqualTo(drawn);
        found(2, drawn.clusterId());
        assertThat(third.get(60, TimeUnit.SECONDS).clusterId()).isEqualTo(drawn.clusterId());
        assertThat(broker.get(60, TimeUnit.SECONDS)).isEqualTo(new Plan(drawn.clusterId(), false));
    }

    @ParameterizedTest
    @CsvSource({"grpc," + CLUSTER, "netty," + FORMER})
    void firstControllerThatLostItsVolumeDrawsNoId(String transport, String cluster) throws Exception {
        rpc = transport;
        ControllerNode survivor = found(2, cluster);
        found(3, cluster);
        Awaitility.await().atMost(QuorumHarness.PATIENCE).until(survivor::takesPart);
        assertThat(withoutId(controller(1)).get(60, TimeUnit.SECONDS)).isEqualTo(new Plan(cluster, false));
    }

    @Test
    void idThatOneBlankControllerWasGivenCountsForAll() throws Exception {
        Future<Plan> first = withoutId(controller(1));
        Future<Boolean> given = mustJoin(2, CLUSTER);
        awaitLine("1: .* waits for controller 3@.*");
        awaitLine("2: .* waits for controller 3@.*");
        found(3);
        assertThat(first.get(60, TimeUnit.SECONDS).clusterId()).isEqualTo(CLUSTER);
        found(1);
        given.get(60, TimeUnit.SECONDS);
    }

    @Test
    void brokerTakesTheIdOfMostControllers() throws Exception {
        found(1, "other");
        found(2);
        Future<Plan> broker = withoutId(broker(4));
        awaitLine("4: .*different clusters.*");
        assertThat(broker).isNotDone();
        found(3);
        assertThat(broker.get(60, TimeUnit.SECONDS).clusterId()).isEqualTo(CLUSTER);
    }

    @Test
    void joinsIfOneOtherHasALogEvenWithoutAMajority() throws Exception {
        ControllerNode survivor = found(1);
        found(2);
        Awaitility.await().atMost(QuorumHarness.PATIENCE).until(survivor::takesPart);
        open.pop().close();
        assertThat(mustJoin(3, CLUSTER).get(60, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void controllersOfAnotherClusterAreNotTakenForBlank() throws Exception {
        found(1);
        List<Future<Boolean>> blank = List.of(mustJoin(2, CLUSTER), mustJoin(3, "other"));
        awaitLine("3: .* controller 1@.*another cluster.*");
        awaitLine("2: .* controller 3 of the cluster other.*");
        assertThat(blank).noneMatch(Future::isDone);
    }
}
