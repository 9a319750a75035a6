package io.tidemark.quorum.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.config.ConfigReader;
import io.tidemark.config.ControllerConfig;
import io.tidemark.config.QuorumVoter;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.node.HttpProbe;
import io.tidemark.node.NodeDirectory;
import io.tidemark.node.TestWaits;
import io.tidemark.node.Uuids;
import io.tidemark.quorum.FreePorts;
import io.tidemark.quorum.TestNodes;
import io.tidemark.quorum.inspect.MetadataTool;
import io.tidemark.quorum.ratis.QuorumHarness;
import io.tidemark.quorum.ratis.QuorumServer;
import io.tidemark.quorum.ratis.WrongRecords;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An outvoted controller sets its files aside and joins again, without a restart of its process (R7.123). */
@Tag("long")
class SelfRepairTest {
    @TempDir
    private Path root;

    private final Map<Integer, ControllerNode> nodes = new TreeMap<>();
    private final Map<Integer, NodeDirectory> directories = new TreeMap<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final String cluster = Uuids.random();
    private String voters;
    private int size;
    /** Null for plain ports. */
    private TestNodes certificates;

    private void start(int controllers) throws IOException {
        size = controllers;
        voters = IntStream.range(101, 101 + size)
                .mapToObj(id -> id + "@127.0.0.1:" + FreePorts.next())
                .collect(Collectors.joining(","));
        for (int id = 100 + size; id > 100; id--) {
            NodeDirectory.format(folder(id), cluster, id, false);
            directories.put(id, NodeDirectory.open(folder(id), id));
            startNode(id);
        }
        awaitWholeQuorum();
    }

    private Path folder(int id) {
        return root.resolve("c" + id);
    }

    private void startNode(int id) throws IOException {
        Map<String, String> file = new HashMap<>(Map.of(
                "process.roles",
                "controller",
                "node.id",
                String.valueOf(id),
                "controller.quorum.voters",
                voters,
                "metadata.log.dir",
                folder(id).toString(),
                "quorum.rpc",
                QuorumHarness.RPC.name().toLowerCase(Locale.ROOT),
                "health.port",
                "0"));
        if (certificates != null) {
            file.putAll(certificates.keys("controller-" + id));
            file.putAll(Map.of(
                    "controller.listener.names", "C", "listener.security.protocol.map", "C:SSL", "quorum.rpc", "grpc"));
        }
        ControllerConfig config = ControllerConfig.from(new ConfigReader("test", file));
        nodes.put(id, ControllerNode.start(config, directories.get(id), (what, cause) -> failures.add(what + cause)));
    }

    @AfterEach
    void stop() throws IOException {
        for (ControllerNode node : nodes.values()) {
            node.close();
        }
        for (NodeDirectory directory : directories.values()) {
            directory.close();
        }
        assertThat(failures).isEmpty();
    }

    private List<QuorumServer> servers() {
        return nodes.values().stream()
                .flatMap(node -> node.server().current().stream())
                .toList();
    }

    private List<QuorumServer> inRole(boolean active) {
        return servers().stream().filter(server -> server.leads() == active).toList();
    }

    private void writeUntil(String what, Callable<Boolean> condition) {
        Awaitility.await(what).atMost(TestWaits.PATIENCE).until(() -> {
            boolean reached = condition.call();
            if (!reached) {
                WrongRecords.nudge(servers());
            }
            return reached;
        });
    }

    private void awaitWholeQuorum() {
        writeUntil(
                "equal members",
                () -> servers().size() == size
                        && inRole(true).size() == 1
                        && servers().stream()
                                .allMatch(server -> server.difference().isEmpty()
                                        && server.status().members().size() == size)
                        && servers().stream()
                                        .map(server -> server.image().digest())
                                        .distinct()
                                        .count()
                                == 1);
    }

    private String page(int id, String path) throws InterruptedException {
        return HttpProbe.ask(
                        List.of(new QuorumVoter(id, "127.0.0.1", nodes.get(id).healthPort())), path)
                .get(0)
                .body();
    }

    private String tool(int id, String... command) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(text, true, UTF_8);
        int status = MetadataTool.run(
                Optional.empty(),
                out,
                out,
                false,
                false,
                Stream.concat(Stream.of("--dir", folder(id).toString()), Stream.of(command))
                        .toArray(String[]::new));
        assertThat(status).as(text.toString(UTF_8)).isZero();
        return text.toString(UTF_8);
    }

    /** Commits a record, plants the fault in those controllers, and checks that exactly these are repaired. */
    private void repair(WrongRecords fault, List<QuorumServer> wrong) {
        assertThat(WrongRecords.order(inRole(true).get(0), new QuorumCommand.PlaceController(9, "east")))
                .isNotNull();
        List<Integer> ids = wrong.stream().map(QuorumServer::nodeId).toList();
        wrong.forEach(fault::plantIn);
        writeUntil(
                "the repairs",
                () -> ids.stream().allMatch(id -> nodes.get(id).server().repairs() > 0));
        awaitWholeQuorum();
        nodes.forEach((id, node) -> {
            ClusterImage image = node.image();
            assertThat(image.rackOfController(9)).isEqualTo("east");
            assertThat(image.configs(WrongRecords.RECORD.resource())).doesNotContainKey(WrongRecords.RECORD.key());
            assertThat(node.server().repairs()).isEqualTo(ids.contains(id) ? 1 : 0);
            assertThat(Files.exists(folder(id).resolve("quorum.damaged/current")))
                    .isEqualTo(ids.contains(id));
        });
    }

    @ParameterizedTest
    @CsvSource({"false, OTHER_TIP", "true, EXTRA_RECORD"})
    void wrongControllerJoinsAgain(boolean active, WrongRecords fault) throws Exception {
        start(3);
        QuorumServer wrong = inRole(active).get(0);
        int id = wrong.nodeId();
        repair(fault, List.of(wrong));

        assertThat(page(id, "/problems")).isEmpty();
        assertThat(page(id, "/readyz")).containsPattern("acting|following");
        assertThat(page(id, "/warnings")).contains("held other metadata than the majority", "quorum.damaged");
        assertThat(page(id, "/metrics"))
                .contains("tidemark_controller_metadatalog_repairs 1\n", "tidemark_controller_metadatalog_differs 0\n");
        assertThat(tool(id, "why", "--entries")).contains("controller " + id + " held other metadata at index");
        assertThat(tool(id, "verify").contains("they agree again from entry")).isEqualTo(active);
    }

    @Test
    void wrongControllerJoinsAgainWithTls() throws Exception {
        certificates = new TestNodes(root);
        start(3);
        repair(WrongRecords.EXTRA_RECORD, inRole(true));
    }

    @Test
    void twoOfFiveJoinAgainAtOnce() throws Exception {
        start(5);
        List<QuorumServer> wrong = new ArrayList<>(inRole(true));
        wrong.add(inRole(false).get(0));
        repair(WrongRecords.EXTRA_RECORD, wrong);
    }

    @Test
    void controllerKeepsItsFilesWhileNoMajorityDecides() throws Exception {
        start(3);
        int third = inRole(false).get(0).nodeId();
        nodes.remove(third).close();
        int id = inRole(false).get(0).nodeId();
        WrongRecords.EXTRA_RECORD.plantIn(inRole(false).get(0));
        writeUntil("the note", () -> tool(id, "why", "--entries").contains("no majority decides"));
        assertThat(page(id, "/problems")).contains("no majority decides which is right");
        assertThat(page(id, "/metrics")).contains("tidemark_controller_metadatalog_differs 1\n");
        assertThat(nodes.values()).allMatch(node -> node.server().repairs() == 0);

        startNode(third);
        writeUntil("the repair", () -> nodes.get(id).server().repairs() > 0);
        awaitWholeQuorum();
    }

    @Test
    void nextStartFinishesAnInterruptedRepair() throws Exception {
        start(3);
        int id = inRole(false).get(0).nodeId();
        nodes.remove(id).close();
        Files.createFile(folder(id).resolve("quorum.differs"));
        Files.createDirectories(folder(id).resolve("history"));

        startNode(id);
        awaitWholeQuorum();
        assertThat(folder(id).resolve("quorum.differs")).doesNotExist();
        assertThat(folder(id).resolve("quorum.damaged/history")).exists();
    }

    @Test
    void controllerThatHasNotLeftYetStillVotes() throws Exception {
        start(3);
        int active = inRole(true).get(0).nodeId();
        int id = inRole(false).get(0).nodeId();
        ControllerNode third = nodes.get(inRole(false).get(1).nodeId());
        nodes.remove(id).close();
        Files.createFile(folder(id).resolve("quorum.differs"));
        nodes.remove(active).close();

        startNode(id);
        Awaitility.await("an active controller")
                .atMost(TestWaits.PATIENCE)
                .until(() -> third.server()
                        .current()
                        .map(server -> WrongRecords.order(server, new QuorumCommand.NoOp()))
                        .isPresent());
        assertThat(page(id, "/problems")).contains("is joining the quorum again");
        assertThat(folder(id).resolve("quorum.damaged")).doesNotExist();

        startNode(active);
        awaitWholeQuorum();
        assertThat(folder(id).resolve("quorum.damaged/current")).exists();
    }

    /** Returns the voters in the file of the founder, 101. */
    private String growFromOneFounder() throws IOException {
        start(1);
        String founder = voters;
        for (size = 1; size < 3; size++) {
            int id = 101 + size;
            voters += "," + id + "@127.0.0.1:" + FreePorts.next();
            NodeDirectory.format(folder(id), cluster, id, false);
            Files.createFile(folder(id).resolve(NodeDirectory.JOINING));
            directories.put(id, NodeDirectory.open(folder(id), id));
            startNode(id);
        }
        awaitWholeQuorum();
        return founder;
    }

    @Test
    void founderWhoseFileNamesOnlyItselfJoinsAgain() throws Exception {
        growFromOneFounder();
        repair(
                WrongRecords.EXTRA_RECORD,
                List.of(nodes.get(101).server().current().orElseThrow()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void founderFindsTheMembersAfterARestartInItsRepair(boolean settingAside) throws Exception {
        String founder = growFromOneFounder();
        nodes.remove(101).close();
        Files.write(folder(101).resolve("quorum.members"), List.of(founder, voters));
        Files.createFile(folder(101).resolve("quorum.differs"));
        if (settingAside) {
            Files.createFile(folder(101).resolve(NodeDirectory.JOINING));
        }

        voters = founder;
        startNode(101);
        awaitWholeQuorum();
        assertThat(folder(101).resolve("quorum.damaged/current")).exists();
        assertThat(folder(101).resolve("quorum.members")).doesNotExist();
    }
}
