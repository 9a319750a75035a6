package io.tidemark.quorum.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.config.ConfigReader;
import io.tidemark.config.ControllerConfig;
import io.tidemark.node.NodeDirectory;
import io.tidemark.quorum.FreePorts;
import io.tidemark.quorum.TestNodes;
import io.tidemark.quorum.ratis.BlankStart;
import io.tidemark.quorum.ratis.QuorumHarness;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
import org.junit.jupiter.params.provider.ValueSource;

/** A blank controller founds a quorum only if no other one can have a log. */
@Tag("long")
class BlankStartTest {
    private static final String CLUSTER = "kafka_cluster";

    @TempDir
    private Path folder;

    private final List<Integer> ports = FreePorts.next(3);
    private final Queue<String> said = new ConcurrentLinkedQueue<>();
    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private TestNodes certificates;

    @AfterEach
    void stop() throws Exception {
        threads.shutdownNow();
        for (AutoCloseable part : open) {
            part.close();
        }
    }

    private ControllerConfig config(int id) {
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
        return ControllerConfig.from(new ConfigReader("test", file));
    }

    private Future<Boolean> mustJoin(int id, String cluster) {
        ControllerConfig config = config(id);
        return threads.submit(() -> BlankStart.mustJoin(config, cluster, line -> said.add(id + ": " + line)));
    }

    private ControllerNode found(int id) throws IOException {
        ControllerConfig config = config(id);
        NodeDirectory.format(config.directory(), CLUSTER, id, false);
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
