package io.tidemark.tool.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.broker.coordinator.share.QueueClients;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.server.BrokerCluster;
import io.tidemark.tool.backup.restore.Shell;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands between two Tidemark clusters. Each test has a mirror of its own, for the topics that begin with its name. */
@Tag("long")
class MirrorCommandsTest {
    @TempDir
    static Path root;

    private static BrokerCluster eastCluster;
    private static BrokerCluster westCluster;
    private static Shell east;
    private static Shell west;
    private static Path eastFile;
    private static Path westFile;

    @BeforeAll
    static void start() throws IOException {
        eastCluster = new BrokerCluster(root.resolve("east"), 1, 3, Map.of());
        westCluster = new BrokerCluster(root.resolve("west"), 1, 3, Map.of());
        east = Shell.of(eastCluster);
        west = Shell.of(westCluster);
        eastFile = Files.writeString(root.resolve("east.properties"), "bootstrap.servers=" + eastCluster.bootstrap());
        westFile = Files.writeString(root.resolve("west.properties"), "bootstrap.servers=" + westCluster.bootstrap());
    }

    @AfterAll
    static void stop() {
        westCluster.close();
        eastCluster.close();
        assertThat(eastCluster.fatal()).isEmpty();
        assertThat(westCluster.fatal()).isEmpty();
    }

    /** Creates a topic with the records a and b in the east, and lets the west copy it. */
    private static void mirror(String name) {
        east.run(0, "topic create --partitions 1 --replication-factor 3 " + name);
        eastCluster.awaitSameMetadata();
        east.run(0, "produce " + name, "a", "b");
        west.run(0, "mirror start " + name + " --replication-factor 3 --topics " + name + "* --from", eastFile);
        westCluster.awaitSameMetadata();
        west.run(0, "mirror status --wait 30 " + name);
    }

    private static void commit(Shell side, String topic, long offset) {
        try (Admin admin = Admin.create(side.client())) {
            commit(admin, topic, new TopicPartition(topic, 0), offset);
        }
    }

    private static void commit(Admin admin, String group, TopicPartition partition, long offset) {
        assertThat(admin.alterConsumerGroupOffsets(group, Map.of(partition, new OffsetAndMetadata(offset)))
                        .all())
                .succeedsWithin(BrokerCluster.PATIENCE);
    }

    private static long committed(Shell side, String topic) throws Exception {
        try (Admin admin = Admin.create(side.client())) {
            return admin.listConsumerGroupOffsets(topic)
                    .partitionsToOffsetAndMetadata()
                    .get()
                    .get(new TopicPartition(topic, 0))
                    .offset();
        }
    }

    private static CopyState.Mode mode(BrokerCluster cluster, String topic) {
        cluster.awaitSameMetadata();
        return cluster.image().topic(topic).mode();
    }

    @Test
    void switchCanBeUndoneUntilTheFirstWrite() throws Exception {
        mirror("undone");
        commit(east, "undone", 1);
        assertThat(west.run(0, "mirror verify undone").out()).contains("2 records in 1 partition: the copy equals");
        assertThat(west.run(1, "mirror finish undone").err()).contains("switch it first");
        assertThat(west.run(0, "mirror switch undone --admin", eastFile).out())
                .containsSubsequence("step 1", "step 2", "step 3", "step 4", "step 5", "writes were refused for");
        assertThat(mode(eastCluster, "undone")).isEqualTo(CopyState.Mode.SEALED);

        west.run(0, "mirror undo undone --admin", eastFile);
        east.run(0, "produce undone", "c");
        commit(east, "undone", 3);
        west.run(0, "mirror switch undone --admin", eastFile);
        assertThat(committed(west, "undone")).isEqualTo(3);

        west.run(0, "produce undone", "d");
        assertThat(west.run(1, "mirror undo undone --admin", eastFile).err())
                .contains("undone-0 has records that the source lacks");
        west.run(0, "produce undone", "e");
        assertThat(west.values("undone")).containsExactly("a", "b", "c", "d", "e");
        west.run(0, "mirror verify undone");
        west.run(0, "mirror finish undone --yes");
        east.run(0, "mirror unseal undone --yes");
        assertThat(mode(eastCluster, "undone")).isEqualTo(CopyState.Mode.WRITABLE);
    }

    @Test
    void statusNamesCopiesWithOneReplicaUnlessTheUserHasChosenThat() {
        east.run(0, "topic create --partitions 1 --replication-factor 3 single");
        west.run(0, "mirror start single --replication-factor 1 --topics single --from", eastFile);
        westCluster.awaitSameMetadata();
        assertThat(west.run(0, "mirror status --wait 30 single").out()).doesNotContain("one replica");

        west.run(0, "mirror start single --replication-factor 3");
        westCluster.awaitSameMetadata();
        assertThat(west.run(0, "mirror status --wait 30 single").out()).containsPattern("only one replica.*: single");

        east.run(0, "topic create --partitions 1 single-later");
        eastCluster.awaitSameMetadata();
        west.run(0, "mirror start single --topics single*");
        try (Admin admin = Admin.create(west.client())) {
            var three = Optional.of(new NewPartitionReassignment(List.of(1, 2, 3)));
            assertThat(admin.alterPartitionReassignments(Map.of(new TopicPartition("single", 0), three))
                            .all())
                    .succeedsWithin(BrokerCluster.PATIENCE);
        }
        westCluster.awaitIsr("single", 0, 3);
        westCluster.awaitSameMetadata();
        assertThat(west.run(0, "mirror status --wait 30 single").out())
                .contains("2 topics")
                .doesNotContain("one replica");
    }

    @Test
    void twinsChangeSidesAlthoughTheToolDiesAtEachStep() {
        mirror("twin");
        for (int step = 1; step <= 6; step++) {
            boolean westwards = step % 2 == 1;
            Shell next = westwards ? west : east;
            String command = "mirror switch twin --back twin --admin " + (westwards ? eastFile : westFile) + " --from "
                    + (westwards ? westFile : eastFile);
            assertThat(new AtStep(step, () -> {
                                throw new IllegalStateException("killed");
                            })
                            .run(westwards ? westCluster : eastCluster, command))
                    .contains("tidemark: killed");
            assertThat(next.run(0, command).out()).doesNotContain("set aside", "anew");
            (westwards ? westCluster : eastCluster).awaitSameMetadata();
            assertThat(next.run(0, command).out()).doesNotContain("step");
            next.run(0, "produce twin", "v" + step);
        }
        west.run(0, "mirror verify twin");
        assertThat(west.values("twin")).containsExactly("a", "b", "v1", "v2", "v3", "v4", "v5", "v6");
    }

    @Test
    void verifyReadsLargeRecordsAndManyPartitionsWhileTheSourceIsWritten() throws Exception {
        east.run(
                0,
                "topic create busy-keys --partitions 40 --config cleanup.policy=compact --config max.message.bytes=3000000");
        mirror("busy");
        Map<String, Object> settings = new HashMap<>(east.client());
        settings.putAll(Map.of("transactional.id", "busy", "max.request.size", 3_000_000));
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            for (int partition = 0; partition < 40; partition++) {
                producer.send(new ProducerRecord<>(
                                "busy-keys", partition, "first", "x".repeat(partition % 13 == 0 ? 2_000_000 : 1)))
                        .get();
            }
            producer.commitTransaction();
            var verified = CompletableFuture.supplyAsync(() -> west.run(0, "mirror verify busy --json"));
            for (int i = 0; !verified.isDone(); i++) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("busy-keys", "key" + i % 7, "value" + i))
                        .get();
                if (i % 3 == 0) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
            assertThat(verified.get().json().get("records").asLong()).isGreaterThanOrEqualTo(42);
        }
    }

    @Test
    void verifyNamesAGroupThatIsAheadOfItsSource() {
        mirror("ahead");
        commit(east, "ahead", 1);
        west.run(0, "mirror verify ahead");
        commit(west, "ahead", 2);
        assertThat(west.run(1, "mirror verify ahead").out())
                .contains("the group ahead has the offset 2, and 1 at the source");
    }

    @Test
    void openTransactionIsAbortedByTheSwitch() {
        mirror("open");
        Map<String, Object> settings = new HashMap<>(east.client());
        settings.put("transactional.id", "open");
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            AtStep write = new AtStep(
                    2,
                    () -> assertThat(producer.send(new ProducerRecord<>("open", "never")))
                            .succeedsWithin(BrokerCluster.PATIENCE));
            assertThat(write.run(westCluster, "mirror switch open --admin " + eastFile))
                    .contains("has switched");
        }
        west.run(0, "produce open", "c");
        assertThat(west.values("open")).containsExactly("a", "b", "c");
        west.run(0, "mirror verify open");
    }

    @Test
    void rejoinSetsAsideExactlyWhatTheTwinLacks() throws Exception {
        mirror("lost");
        commit(east, "lost", 1);
        west.run(0, "mirror status --wait 30 lost");
        assertThat(east.run(1, "mirror rejoin lost --after lost --yes --from", westFile)
                        .err())
                .contains("no switched mirror");
        west.run(2, "mirror switch lost --force");
        assertThat(west.run(0, "mirror switch lost --force --yes --json")
                        .json()
                        .at("/partitions/0/fork")
                        .asLong())
                .isEqualTo(2);
        east.run(0, "produce lost", "x", "y");
        commit(east, "lost", 4);
        west.run(0, "produce lost", "c", "d", "e");
        assertThat(west.run(1, "mirror verify lost").out()).contains("end at offset 2, and the source's at 4");

        assertThat(east.run(0, "mirror rejoin lost --after lost --yes --from", westFile)
                        .out())
                .contains("lost-0: the offsets 2 to 3 are set aside");
        west.run(0, "mirror finish lost --yes");
        east.run(0, "mirror verify lost");
        assertThat(east.values("lost")).containsExactly("a", "b", "c", "d", "e");
        assertThat(committed(east, "lost")).isEqualTo(1);
    }

    /** Each offset takes the room of the group's name, so 40 of them exceed a batch. */
    @Test
    void offsetsThatExceedABatchAreLowered() throws Exception {
        String group = "w".repeat(30_000);
        east.run(0, "topic create wide-many --partitions 40");
        mirror("wide");
        try (Admin admin = Admin.create(east.client());
                var producer = new KafkaProducer<>(east.client(), new StringSerializer(), new StringSerializer())) {
            for (int partition = 0; partition < 40; partition++) {
                commit(admin, group, new TopicPartition("wide-many", partition), 0);
            }
            west.run(0, "mirror status --wait 30 wide");
            west.run(0, "mirror switch wide --force --yes");
            for (int partition = 0; partition < 40; partition++) {
                producer.send(new ProducerRecord<>("wide-many", partition, "lost", "lost"))
                        .get();
                commit(admin, group, new TopicPartition("wide-many", partition), 1);
            }

            east.run(0, "mirror rejoin wide --after wide --yes --from", westFile);

            assertThat(admin.listConsumerGroupOffsets(group)
                            .partitionsToOffsetAndMetadata()
                            .get()
                            .values())
                    .hasSize(40)
                    .allMatch(lowered -> lowered.offset() == 0);
        }
    }

    @Test
    void verifyTellsFinishedRecordsOfAShareGroupFromSkippedOnes() {
        mirror("queue");
        try (Admin theirs = Admin.create(east.client());
                Admin ours = Admin.create(west.client())) {
            new QueueClients(theirs, east.client()).seek("queue", 1);
            assertThat(west.run(0, "mirror verify queue").out()).doesNotContain("warning");
            new QueueClients(ours, west.client()).seek("queue", 2);
        }
        assertThat(west.run(1, "mirror verify queue").out())
                .contains("the group queue has the offset 2, and 1 at the source");
    }

    @Test
    void rejoinKeepsTheWholeTopicIfTheTwinHasTrimmedItsFork() throws Exception {
        mirror("late");
        west.run(0, "mirror switch late --force --yes");
        east.run(0, "produce late", "x");
        west.run(0, "produce late", "c", "d", "e");
        try (Admin admin = Admin.create(west.client())) {
            admin.deleteRecords(Map.of(new TopicPartition("late", 0), RecordsToDelete.beforeOffset(4)))
                    .all()
                    .get();
        }
        assertThat(east.run(0, "mirror rejoin late --after late --yes --from", westFile)
                        .out())
                .contains("late is copied anew");
        east.run(0, "mirror verify late");
        assertThat(east.values("late")).containsExactly("e");
        assertThat(east.values("late.before-rewind")).containsExactly("a", "b", "x");
    }

    @Test
    void rejoinNamesASealedTopicThatTheTwinHasDeleted() {
        mirror("gone");
        west.run(0, "mirror switch gone --admin", eastFile);
        west.run(0, "topic delete gone --yes");
        westCluster.awaitSameMetadata();
        assertThat(east.run(0, "mirror rejoin gone --after gone --yes --from", westFile)
                        .out())
                .containsPattern("no copy of gone.*mirror unseal");
        east.run(0, "mirror unseal gone --yes");
        east.run(0, "produce gone", "c");
        assertThat(east.values("gone")).containsExactly("a", "b", "c");
    }

    @Test
    void recreatedTopicBlocksTheSwitchUntilItIsRewound() {
        mirror("again");
        east.run(0, "topic delete again --yes");
        east.run(0, "topic create again --partitions 1");
        eastCluster.awaitSameMetadata();
        east.run(0, "produce again", "new");
        await().atMost(BrokerCluster.PATIENCE)
                .untilAsserted(() -> assertThat(
                                west.run(1, "mirror status again --json").out())
                        .containsPattern("SOURCE_(DELETED|REPLACED)"));
        assertThat(west.run(1, "mirror switch again --admin", eastFile).err()).contains("has not begun");
        west.run(2, "mirror rewind again");
        west.run(0, "mirror rewind again --yes");
        west.run(0, "mirror verify again");
        assertThat(west.values("again")).containsExactly("new");
        assertThat(west.values("again.before-rewind")).containsExactly("a", "b");

        west.run(0, "mirror drop again * --yes");
        westCluster.awaitSameMetadata();
        west.run(0, "mirror finish again");
        assertThat(westCluster.image().topic("again")).isNull();
        assertThat(east.values("again")).containsExactly("new");
    }

    @Test
    void backupOfACopyIsNotAtomicAndRestoresAWritableTopic() {
        mirror("saved");
        assertThat(west.run(0, "backup create", root.resolve("backup")).err()).contains("copies of a mirror");
        west.run(0, "backup restore --topic saved --as restored", root.resolve("backup"));
        west.run(0, "produce restored", "c");
        assertThat(west.values("restored")).containsExactly("a", "b", "c");
    }

    @Test
    void wrongInputChangesNothing() throws IOException {
        mirror("input");
        west.run(2, "mirror start a/b --from", eastFile);
        west.run(2, "mirror switch input");
        assertThat(west.run(1, "mirror status none").err()).contains("there is no mirror none");
        assertThat(west.run(1, "mirror start none --from", westFile).err()).contains("the id of this cluster");
        assertThat(west.run(1, "mirror start none --from", Files.createFile(root.resolve("empty")))
                        .err())
                .contains("add bootstrap.servers");
        assertThat(west.run(0, "mirror start none --topics input --dry-run --from", eastFile)
                        .err())
                .contains("these names exist here");
        Path windows = Files.writeString(root.resolve("windows"), "a=b", StandardCharsets.UTF_16);
        assertThat(west.run(1, "mirror start none --from", windows).err())
                .contains(windows.toString(), "save it as UTF-8");
        Files.writeString(windows, "ssl.truststore.location=C:\\users");
        assertThat(west.run(1, "mirror start none --from", windows).err()).contains(windows + ": a backslash");
        assertThat(west.run(0, "mirror start none --topics inp.* --dry-run --from", eastFile)
                        .err())
                .contains("only * is a wildcard");
        assertThat(west.run(1, "mirror start none").err()).contains("--from FILE");
        assertThat(west.run(1, "mirror start input --from", westFile).err()).contains("the source of input is");
        assertThat(west.run(1, "mirror switch input --admin", westFile).err()).contains("the source of input is");

        west.run(0, "mirror start input --rate 5M");
        westCluster.awaitSameMetadata();
        assertThat(westCluster.image().mirrors().named("none")).isNull();
        assertThat(westCluster.image().mirrors().named("input").settings().patterns())
                .containsExactly("input*");
        assertThat(west.run(0, "mirror status input --wait 30 --json")
                        .json()
                        .get("phase")
                        .asText())
                .isEqualTo("copying");
    }

    @Test
    void statusNamesAnObstacleBeforeItWaits() {
        east.run(0, "topic create taken");
        west.run(0, "topic create taken");
        eastCluster.awaitSameMetadata();
        west.run(0, "mirror start taken --topics taken --from", eastFile);
        Awaitility.await()
                .atMost(BrokerCluster.PATIENCE)
                .untilAsserted(() -> assertThat(
                                west.run(1, "mirror status taken --wait 1").err())
                        .contains("waiting, but this is in the way: topic taken"));
        west.run(0, "mirror drop taken taken --yes");
        westCluster.awaitSameMetadata();
        west.run(0, "mirror status taken --wait 30");
    }
}
