package io.tidemark.tool.cli.disk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.common.json.Mappers;
import io.tidemark.config.DiskConfig;
import io.tidemark.node.NodeDirectory;
import io.tidemark.node.OwnAdmin;
import io.tidemark.quorum.ratis.QuorumHarness;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.GroupClients;
import io.tidemark.tool.cli.CliMain;
import io.tidemark.tool.cli.common.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands for disks, against a broker with the disks a, b and c and one partition on each. */
@Tag("long")
class DiskCommandsTest {
    @TempDir
    private Path root;

    private BrokerCluster cluster;

    @BeforeEach
    void start() {
        QuorumHarness quorum = QuorumHarness.withCore(root, 1, QuorumHarness.SESSION_MS);
        List<String> disks = Stream.of("a", "b", "c")
                .map(disk -> root.resolve(disk).toString())
                .toList();
        disks.forEach(disk -> NodeDirectory.format(Path.of(disk), quorum.clusterId(), 1, false));
        cluster = new BrokerCluster(root, quorum, 1, Map.of("log.dirs", String.join(",", disks)));
        run(0, "topic create orders -p 3 -r 1");
        awaitColumn("replicas", "1", "1", "1");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private String run(int status, String command) {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(said, true, UTF_8);
        Map<String, String> variables = Map.of("TIDEMARK_BOOTSTRAP", cluster.bootstrap(), "TIDEMARK_NAMED", "yes");
        assertThat(CliMain.run(
                        new Terminal(InputStream.nullInputStream(), out, out, variables, false, false),
                        command.split(" ")))
                .as("%s: %s", command, said)
                .isEqualTo(status);
        return said.toString(UTF_8);
    }

    private List<String> column(String field) throws IOException {
        return Mappers.lenient().readTree(run(0, "disk list --json")).findValuesAsText(field);
    }

    private void awaitColumn(String field, String... values) {
        await().untilAsserted(() -> assertThat(column(field)).containsExactly(values));
    }

    /** Returns the partition that was on the disk. */
    private String unmountA() throws IOException {
        String partition = await().until(
                        () -> root.resolve("a").toFile().list((folder, name) -> name.startsWith("orders")),
                        names -> names.length == 1)[0];
        Files.move(root.resolve("a"), root.resolve("away"));
        await().until(() -> run(0, "topic list --json").contains("\"offline\":1"));
        return partition;
    }

    @Test
    void drainKeepsOtherCordonsAndARefusedOneLeavesNone() throws IOException {
        run(0, "disk drain 1 a --wait");
        assertThat(run(0, "disk drain 1 " + root + "/b/ --wait --json")).contains("\"state\":\"drained\"");
        assertThat(column("replicas")).containsExactly("0", "0", "3");
        assertThat(run(1, "disk drain 1 c")).contains("no room");
        assertThat(column("cordoned")).containsExactly("true", "true", "false");
        run(0, "disk uncordon 1 a");
        assertThat(column("cordoned")).containsExactly("false", "true", "false");
        run(0, "disk uncordon 1 b");
        assertThat(column("cordoned")).containsOnly("false");
    }

    @Test
    void lastCopyIsNamedAndKeptWithoutConsent() throws IOException {
        String partition = unmountA();
        assertThat(run(0, "disk list 1")).containsPattern("/a +offline");
        assertThat(run(2, "disk format 1 a")).contains("last copy: " + partition + "\n", "--yes");
        assertThat(run(2, "disk forget 1 a")).contains("last copy: " + partition + "\n", "--yes");
        assertThat(run(1, "disk online 1 a")).contains("stays offline");
        Files.move(root.resolve("away"), root.resolve("a"));
        run(0, "disk online 1 a");
        awaitColumn("replicas", "1", "1", "1");
    }

    @Test
    void onlyAnOfflineDiskIsForgottenAndReplaced() throws IOException {
        assertThat(run(1, "disk list 7")).contains("broker 7 is unknown or down");
        assertThat(run(1, "disk online 1 d")).contains(root.resolve("c").toString());
        assertThat(run(1, "disk format 1 a -y")).contains("is online");
        assertThat(run(1, "disk forget 1 a -y")).contains("is online");
        unmountA();
        run(0, "disk forget 1 a -y");
        await().until(() -> cluster.image().leaderless().isEmpty());
        run(0, "disk format 1 a -y");
        assertThat(column("state")).containsOnly("online");
    }

    @Test
    void lastCopyOfADeletedTopicIsNamedToo() throws IOException {
        unmountA();
        run(0, "topic delete orders --yes");
        await().until(() -> run(0, "topic deleted").contains("orders"));
        assertThat(run(2, "disk forget 1 a")).contains("last copy: some of the deleted topic orders");
    }

    @Test
    void listCountsWhatDeletedTopicsOccupyAndKafkasClientsSeeNothingOfThem() throws Exception {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("orders", 1, "key", "value")).get();
        }
        List<String> bytes = column("logBytes");
        assertThat(bytes).anyMatch(size -> !size.equals("0"));

        run(0, "topic delete orders --yes");

        awaitColumn("deletedReplicas", "1", "1", "1");
        assertThat(column("deletedBytes")).isEqualTo(bytes);
        assertThat(column("logBytes")).containsOnly("0");
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            assertThat(admin.describeLogDirs(List.of(1))
                            .allDescriptions()
                            .get()
                            .get(1)
                            .values())
                    .allMatch(disk -> disk.replicaInfos().isEmpty());
        }
    }

    @Test
    void restoreNamesThePartitionWhoseLastCopyWasForgotten() throws IOException {
        String lost = unmountA().substring("orders-".length());
        run(0, "topic delete orders --yes");
        await().until(() -> run(0, "topic deleted").contains("has no leader"));
        run(0, "disk forget 1 a -y");
        String warning = "partition " + lost + " of orders lost its last complete copy";
        await().until(() -> run(0, "topic deleted").contains(warning));
        cluster.stop(1);
        cluster.start(1);
        await().until(() -> cluster.image().leaderless().isEmpty());

        assertThat(run(0, "topic restore orders")).contains("restored orders", warning);

        await().until(() -> cluster.image().topic("orders") != null);
        run(0, "topic delete orders --yes");
        await().until(() -> run(0, "topic deleted").contains("orders"));
        assertThat(run(0, "topic restore orders --json")).contains("\"lostPartitions\":[]");
    }

    @Test
    void commandsAtTheSameTimeKeepEachOthersChanges() throws IOException {
        runTogether("disk drain 1 a", "disk drain 1 b");
        assertThat(column("cordoned")).containsExactly("true", "true", "false");
        runTogether("disk uncordon 1 a", "disk uncordon 1 b");
        assertThat(column("cordoned")).containsOnly("false");
    }

    private void runTogether(String one, String other) {
        CompletableFuture<String> first = CompletableFuture.supplyAsync(() -> run(0, one));
        run(0, other);
        first.join();
    }

    @Test
    void uncordonLiftsAStarOrAnotherSpellingForOneDisk() throws Exception {
        try (Admin admin = GroupClients.admin(cluster)) {
            for (String value : List.of("*", root + "/a/," + root + "/./b," + root + "/c")) {
                new OwnAdmin(admin).setForBroker(1, DiskConfig.CORDONED, value).get();
                run(0, "disk uncordon 1 a");
                assertThat(column("cordoned")).containsExactly("false", "true", "true");
            }
        }
    }
}
