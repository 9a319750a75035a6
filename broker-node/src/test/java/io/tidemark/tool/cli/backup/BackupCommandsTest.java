package io.tidemark.tool.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.common.store.Store;
import io.tidemark.junit.Tidemark;
import io.tidemark.junit.TidemarkCluster;
import io.tidemark.tool.backup.format.BackupListing;
import io.tidemark.tool.backup.format.Backups;
import io.tidemark.tool.backup.format.Contents;
import io.tidemark.tool.cli.CliMain;
import io.tidemark.tool.cli.common.Terminal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code backup create}, {@code list}, {@code verify} and {@code prune}, with only the addresses of a real cluster. */
@Tag("long")
@Tidemark(brokers = 3)
class BackupCommandsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final TidemarkCluster cluster;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @TempDir
    private Path folder;

    BackupCommandsTest(TidemarkCluster cluster) {
        this.cluster = cluster;
    }

    private int call(String command, String input) {
        out.reset();
        err.reset();
        return CliMain.run(
                new Terminal(
                        new ByteArrayInputStream(input.getBytes(UTF_8)),
                        new PrintStream(out, true, UTF_8),
                        new PrintStream(err, true, UTF_8),
                        Map.of("TIDEMARK_BOOTSTRAP", cluster.bootstrapServers()),
                        false,
                        false),
                command.split(" "));
    }

    /** Returns all output. */
    private String run(int status, String verb) {
        assertThat(call("backup " + verb + " " + folder, ""))
                .as("%s%s", out, err)
                .isEqualTo(status);
        return out.toString(UTF_8) + err.toString(UTF_8);
    }

    private JsonNode json(String verb) throws IOException {
        return new ObjectMapper().readTree(run(0, verb + " --json"));
    }

    private void produce(String topic, int kibibytes) {
        assertThat(call("produce " + topic, ("x".repeat(1023) + "\n").repeat(kibibytes)))
                .isZero();
    }

    private Contents newest() throws IOException {
        Backups backups = new Backups(Store.open(folder.toString()));
        return backups.load(backups.catalogs().lastKey()).contents();
    }

    private Contents.Topic topic(String name) throws IOException {
        return newest().topics().stream()
                .filter(topic -> topic.name().equals(name))
                .findAny()
                .orElseThrow();
    }

    @Test
    void backupsAreMadeListedVerifiedAndPruned() throws IOException {
        String name = "n".repeat(249);
        assertThat(call("topic create " + name + " -p 1 -c retention.ms=7200000", ""))
                .isZero();
        cluster.createTopic("tmp.a");
        produce(name, 100);
        assertThat(call("consume " + name + " --group readers --until end", "")).isZero();
        assertThat(run(0, "create --exclude tmp.*,typo"))
                .contains("is complete", "private keys", "typo matches no topic")
                .doesNotContain("tmp.* matches");
        assertThat(newest().topics()).extracting(Contents.Topic::name).doesNotContain("tmp.a", "__consumer_offsets");
        assertThat(newest().topicDefaults()).containsEntry("retention.ms", "604800000");
        assertThat(topic(name).settings()).containsEntry("retention.ms", "7200000");
        assertThat(topic(name).offsets())
                .extracting(Contents.GroupOffset::offset)
                .containsExactly(100L);

        produce(name, 10);
        assertThat(json("create").get("newBytes").asLong()).isBetween(10_240L, 12_000L);
        List<String> ids = json("list").findValuesAsText("id");
        assertThat(run(0, "prune --keep 0s --dry-run")).contains("would delete " + ids.get(0));
        assertThat(ids).hasSize(2);
        assertThat(json("prune --keep 0s").get("deleted")).hasSize(1);
        assertThat(run(0, "verify --id " + BackupListing.number(ids.get(1)))).contains("no damage");
        assertThat(run(1, "verify --id 1")).contains("there is no backup 1");

        String pack = Store.open(folder.toString()).list("packs/").get(0).name();
        Files.writeString(folder.resolve(pack), "rot", StandardOpenOption.WRITE);
        assertThat(run(1, "verify")).contains(pack, "wrong checksum");
        assertThat(run(0, "create --keep 0s")).contains("copied anew", "deleted 1 backup");
        assertThat(json("verify").at("/0/whole").asBoolean()).isTrue();
    }

    @Test
    void backupThatLeavesTopicsOutSaysHowMany() throws IOException {
        cluster.createTopic("left-out");
        cluster.createTopic("kept");
        String part = run(0, "create --exclude left-out").replaceFirst("(?s).*?(\\d+ of \\d+ topics).*", "$1");
        int kept = newest().topics().size();
        assertThat(part).isEqualTo(kept + " of " + (kept + 1) + " topics");
        assertThat(run(0, "list")).contains(part);
        assertThat(json("list").at("/0/clusterTopics").asInt()).isEqualTo(kept + 1);
        assertThat(run(0, "restore -t kept --as kept-again --dry-run")).doesNotContain(part);
        assertThat(run(0, "restore --replace --dry-run")).contains(part);
        run(0, "create");
        assertThat(run(0, "list").lines()).last().asString().endsWith(" complete");
    }

    @Test
    void backupOutlastsAKilledLeader() throws IOException {
        cluster.createTopic("moving");
        produce("moving", 1_000);
        CompletableFuture<String> backup = CompletableFuture.supplyAsync(() -> run(0, "create --rate 300K"));
        Awaitility.await().atMost(PATIENCE).until(() -> Files.exists(folder.resolve("locks")));
        int leader = cluster.killLeader("moving", 0);
        try {
            assertThat(backup.join()).contains("is complete");
            assertThat(topic("moving").partitions().get(0).end()).isEqualTo(1_000);
        } finally {
            cluster.start(leader);
        }
    }

    @Test
    void repeatingCommandOutlastsAFailedRun() throws IOException {
        Path disk = Files.createDirectory(folder.resolve("disk"));
        Path mount = Files.createSymbolicLink(folder.resolve("mount"), disk);
        Thread command = new Thread(() -> call("backup create --every 1s --json " + mount, ""));
        command.start();
        try {
            Awaitility.await().atMost(PATIENCE).until(() -> out.size() > 0);
            Files.delete(mount);
            Awaitility.await().atMost(PATIENCE).until(() -> err.toString(UTF_8).contains("the next backup begins"));
            out.reset();
            Files.createSymbolicLink(mount, disk);
            Awaitility.await().atMost(PATIENCE).until(() -> out.toString(UTF_8).contains("\"atomic\":true"));
        } finally {
            // The client of the controllers may swallow an interrupt.
            Awaitility.await().atMost(PATIENCE).until(() -> {
                command.interrupt();
                return !command.isAlive();
            });
        }
    }

    @Test
    void wrongOptionsAndWrongFoldersAreExplained() throws IOException {
        for (String option : List.of("--every 0s", "--keep 14", "--rate 5", "--exclude a(", "--controllers x")) {
            assertThat(run(2, "create " + option)).contains(option.substring(0, option.indexOf(' ')));
        }
        Files.writeString(folder.resolve("thesis.txt"), "mine");
        assertThat(run(1, "create --every 1s --keep 0s")).contains("thesis.txt", "empty folder");
        for (String verb : List.of("list", "verify", "prune --keep 0s")) {
            assertThat(run(1, verb)).contains("has no readable backup");
        }
        assertThat(folder.toFile().list()).containsExactly("thesis.txt");
        folder = folder.resolve("catalogs");
        assertThat(run(1, "list")).contains("no directory").doesNotContain("create");
        Files.createDirectory(folder);
        assertThat(run(1, "restore")).contains("the folder above");
        assertThat(run(2, "restore -t a --exclude b")).contains("either");
    }

    @Test
    void restoreLeavesOutTheTopicThatVerifyNames() throws IOException {
        for (String topic : List.of("rotten", "sound")) {
            cluster.createTopic(topic);
        }
        produce("rotten", 1);
        String create = "create --exclude n*,tmp.*,moving,left-out,kept";
        run(0, create);
        String pack = Store.open(folder.toString()).list("packs/").get(0).name();
        produce("sound", 1);
        run(0, create);
        Files.writeString(folder.resolve(pack), "rot", StandardOpenOption.WRITE);
        assertThat(run(1, "verify")).contains("damaged topics: rotten;").doesNotContain("sound");
        assertThat(run(1, "restore --replace --yes")).contains(pack);
        assertThat(run(0, "restore --replace --yes --start-over --exclude rot*,typo"))
                .contains("restored 1 topic", "sound", "typo matches no topic");
        assertThat(call("topic purge rotten --yes", "")).as("%s", err).isZero();
    }
}
