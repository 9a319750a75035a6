package io.tidemark.tool.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import io.tidemark.broker.coordinator.share.QueueClients;
import io.tidemark.common.json.Mappers;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.Protection;
import io.tidemark.node.OwnAdmin;
import io.tidemark.server.BrokerCluster;
import io.tidemark.tool.backup.restore.LoginCluster;
import io.tidemark.tool.backup.restore.Shell;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Terminal;
import io.tidemark.tool.mirror.MirrorCluster;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Provokes the messages of a mirror that name a remedy, and follows it. Each test has a mirror for the topics that
 * begin with its name.
 */
@Tag("long")
class MirrorRemediesTest {
    private static final String LIMIT = "max.message.bytes";

    @TempDir
    static Path root;

    private static Side east;
    private static Side west;

    @BeforeAll
    static void start() throws Exception {
        east = new Side(root, "east", Map.of("log.cleaner.backoff.ms", "200"));
        west = new Side(root, "west", Map.of());
    }

    @AfterAll
    static void stop() {
        west.close();
        east.close();
    }

    private static void mirror(String name) {
        east.shell.run(0, "topic create --partitions 1 " + name);
        east.shell.run(0, "produce " + name, "a", "b");
        follow(name);
    }

    private static void follow(String name) {
        west.shell.run(0, "mirror start " + name + " --topics " + name + "* --from", east.reader);
        awaitCaughtUp(name);
    }

    private static String awaitCaughtUp(String name) {
        return west.shell.run(0, "mirror status --wait 60 " + name).out();
    }

    private static void awaitObstacle(Shell copy, String name, String... words) {
        await().atMost(BrokerCluster.PATIENCE)
                .untilAsserted(() ->
                        assertThat(copy.run(1, "mirror status " + name).out()).contains(words));
    }

    private static KafkaProducer<String, String> producer() {
        return new KafkaProducer<>(east.shell.client(), new StringSerializer(), new StringSerializer());
    }

    /** Writes other keys, so that segments roll, until the source's cleaner has removed every record of this one. */
    private static void compactAway(String topic, String key) {
        try (var producer = producer()) {
            producer.send(new ProducerRecord<>(topic, key, null));
            await().atMost(BrokerCluster.PATIENCE).until(() -> {
                producer.send(new ProducerRecord<>(topic, "filler", "x")).get();
                return east.shell.records(topic).stream().noneMatch(line -> line.contains(key));
            });
        }
    }

    @Test
    void missedTombstoneStopsTheCopyUntilItIsRewound() throws Exception {
        east.shell.run(
                0,
                "topic create keys --partitions 1 --config cleanup.policy=compact --config delete.retention.ms=100"
                        + " --config segment.ms=100 --config min.cleanable.dirty.ratio=0.01");
        try (var producer = producer()) {
            producer.send(new ProducerRecord<>("keys", "early", "value")).get();
            producer.send(new ProducerRecord<>("keys", "late", "value")).get();
        }
        compactAway("keys", "early");
        try (Side north = new Side(root, "north", Map.of())) {
            north.shell.run(0, "mirror start keys --topics keys --from", east.reader);
            north.shell.run(0, "mirror status keys --wait 60");

            east.add("reader DENY READ TOPIC keys");
            awaitObstacle(north.shell, "keys", "allow the mirror's user to read the topic keys");
            compactAway("keys", "late");
            east.revoke("reader DENY READ TOPIC keys");
            awaitObstacle(
                    north.shell, "keys", "has removed a tombstone", "mirror rewind keys", "raise delete.retention.ms");

            // The longer time must not hide the miss from the next leader.
            east.set("keys", "delete.retention.ms", "86400000");
            await().atMost(BrokerCluster.PATIENCE)
                    .until(() -> "86400000".equals(north.cluster.image().topicConfig("keys", "delete.retention.ms")));
            north.cluster.stop(1);
            north.cluster.start(1);
            Shell restarted = Shell.of(north.cluster);
            awaitObstacle(restarted, "keys", "has removed a tombstone");

            restarted.run(0, "mirror rewind keys --yes");
            restarted.run(0, "mirror status keys --wait 60");
            restarted.run(0, "mirror verify keys");
            assertThat(restarted.records("keys")).isNotEmpty().noneMatch(line -> line.contains("late"));
        }
    }

    @Test
    void copyOfADeletedTopicIsRewoundOrDroppedOnceItsProtectionIsLifted() throws Exception {
        east.shell.run(0, "topic create deleted-too --partitions 1");
        mirror("deleted");
        west.set("deleted", Protection.KEY, "true");
        east.shell.run(0, "topic delete deleted --yes");
        east.shell.run(0, "topic delete deleted-too --yes");
        awaitObstacle(
                west.shell,
                "deleted",
                "topic deleted;",
                "topic deleted-too;",
                "mirror rewind deleted",
                "'drop' deletes it");
        west.shell.run(0, "mirror drop deleted deleted-too --yes");
        assertThat(west.shell.run(1, "mirror rewind deleted --yes").err()).contains(Protection.KEY + "=false");
        west.set("deleted", Protection.KEY, "false");
        west.shell.run(0, "mirror rewind deleted --yes");
        awaitCaughtUp("deleted");
        assertThat(west.shell.values("deleted.before-rewind")).containsExactly("a", "b");
        assertThat(west.cluster.image().topic("deleted-too")).isNull();
    }

    @Test
    void topicIsCopiedOnceItsLocalNamesakeIsDeleted() {
        west.shell.run(0, "topic create taken");
        east.shell.run(0, "topic create taken --partitions 1");
        east.shell.run(0, "produce taken", "a");
        assertThat(west.shell
                        .run(0, "mirror start taken --topics taken --from", east.reader)
                        .err())
                .contains("until you delete those topics");
        awaitObstacle(west.shell, "taken", "a local topic has this name; delete it");
        west.shell.run(0, "topic delete taken --yes");
        awaitCaughtUp("taken");
        assertThat(west.shell.values("taken")).containsExactly("a");
    }

    @Test
    void topicOfAProviderIsCopiedOnceItIsNamed() {
        east.shell.run(0, "topic create _confluent-provided --partitions 1");
        east.shell.run(0, "topic create self-provided --partitions 1");
        assertThat(west.shell
                        .run(0, "mirror start provided --topics *provided --from", east.reader)
                        .err())
                .containsPattern("left out; .* --topics .*: _confluent-provided");
        assertThat(awaitCaughtUp("provided")).contains("self-provided").doesNotContain("_confluent");
        assertThat(west.shell
                        .run(0, "mirror start provided --topics *provided,_confluent-provided")
                        .err())
                .doesNotContain("left out");
        assertThat(awaitCaughtUp("provided")).contains("_confluent-provided");

        // These are the patterns of a mirror that version 0.4 has started.
        west.shell.run(0, "mirror start provided --topics *provided");
        east.shell.run(0, "produce _confluent-provided", "a");
        west.shell.run(0, "mirror switch provided --admin", east.switcher);
        west.shell.run(0, "produce _confluent-provided", "b");
        assertThat(west.shell.values("_confluent-provided")).containsExactly("a", "b");
    }

    @Test
    void readerWorksOnceItHasTheNamedRights() throws Exception {
        east.shell.run(0, "topic create rights --partitions 1");
        Path file = east.user("novice", "READ TOPIC rights");
        assertThat(west.shell
                        .run(1, "mirror start rights --topics rights --from", file)
                        .err())
                .contains("needs DescribeConfigs on the source's topics, and Describe on its cluster");
        east.add("novice ALLOW DESCRIBE_CONFIGS TOPIC rights");
        east.add("novice ALLOW DESCRIBE CLUSTER kafka-cluster");
        west.shell.run(0, "mirror start rights --topics rights --from", file);
        east.admin
                .alterConsumerGroupOffsets("rights", Map.of(new TopicPartition("rights", 0), new OffsetAndMetadata(0)))
                .all()
                .get();
        awaitObstacle(
                west.shell, "rights", "needs Describe and DescribeConfigs there, on the cluster and on the groups");
        for (String right :
                List.of("DESCRIBE GROUP *", "DESCRIBE_CONFIGS GROUP *", "DESCRIBE_CONFIGS CLUSTER kafka-cluster")) {
            east.add("novice ALLOW " + right);
        }
        assertThat(awaitCaughtUp("rights")).containsPattern("add these users here: .*novice");

        west.user("novice");
        assertThat(awaitCaughtUp("rights")).doesNotContainPattern("add these users here: .*novice");
    }

    @Test
    void clusterWithoutAnAuthorizerCopiesWithoutAcls() {
        east.shell.run(0, "topic create open --partitions 1");
        try (var cluster = new BrokerCluster(root.resolve("open"), 1, 1, LoginCluster.ONE_BROKER)) {
            Shell open = Shell.of(cluster);
            assertThat(open.run(1, "mirror start open --topics open --from", east.reader)
                            .err())
                    .contains("give --no-acls");
            open.run(0, "mirror start open --topics open --no-acls --from", east.reader);
            open.run(0, "mirror verify open");
        }
    }

    @Test
    void groupThatIsAheadIsResetWithSeek() throws Exception {
        mirror("ahead");
        TopicPartition partition = new TopicPartition("ahead", 0);
        west.admin
                .alterConsumerGroupOffsets("ahead", Map.of(partition, new OffsetAndMetadata(2)))
                .all()
                .get();
        east.admin
                .alterConsumerGroupOffsets("ahead", Map.of(partition, new OffsetAndMetadata(1)))
                .all()
                .get();
        assertThat(awaitCaughtUp("ahead")).contains("tidemark group seek");
        west.shell.run(0, "group seek ahead --to start --yes");
        assertThat(awaitCaughtUp("ahead")).doesNotContain("tidemark group seek");
        west.shell.run(0, "mirror verify ahead");
    }

    @Test
    void copyGrowsAtItsSourceAndMustBeDeletedIfItGrowsAfterTheSwitch() throws Exception {
        mirror("grown");
        assertThat(west.admin
                        .createPartitions(Map.of("grown", NewPartitions.increaseTo(2)))
                        .all())
                .failsWithin(BrokerCluster.PATIENCE)
                .withThrowableThat()
                .withMessageContaining("change it at the source, switch the mirror");
        east.admin
                .createPartitions(Map.of("grown", NewPartitions.increaseTo(2)))
                .all()
                .get();
        assertThat(awaitCaughtUp("grown")).contains("2 partitions");
        west.shell.run(0, "mirror switch grown --admin", east.switcher);
        west.admin
                .createPartitions(Map.of("grown", NewPartitions.increaseTo(3)))
                .all()
                .get();

        assertThat(west.shell.run(1, "mirror undo grown --admin", east.switcher).err())
                .contains("more partitions", "delete it");
        west.shell.run(0, "topic delete grown --yes");
        west.shell.run(0, "mirror undo grown --admin", east.switcher);
        east.shell.run(0, "produce grown", "c");
        awaitCaughtUp("grown");
        assertThat(west.shell.values("grown")).containsExactlyInAnyOrder("a", "b", "c");
    }

    @Test
    void wayBackAfterARejoinIsASwitchOfTheOtherMirror() {
        mirror("back");
        west.shell.run(0, "mirror switch back --admin", east.switcher);
        east.shell.run(0, "mirror rejoin return --after back --yes --from", west.reader);
        assertThat(west.shell.run(1, "mirror undo back --admin", east.switcher).err())
                .contains("switch its mirror return");
        east.shell.run(0, "mirror switch return --admin", west.switcher);
        east.shell.run(0, "produce back", "c");
        assertThat(east.shell.values("back")).containsExactly("a", "b", "c");
    }

    @Test
    void rejoinWorksWithTheNameOfTheTwinsMirrorAndAFreeNameOfItsOwn() {
        for (String name : List.of("first", "second")) {
            mirror(name);
            west.shell.run(0, "mirror switch " + name + " --admin", east.switcher);
        }
        assertThat(east.shell
                        .run(1, "mirror rejoin home --yes --from", west.reader)
                        .err())
                .contains("name one with --after", "first", "second");
        east.shell.run(0, "mirror rejoin home --after first --yes --from", west.reader);

        assertThat(east.shell
                        .run(1, "mirror rejoin home --after second --yes --from", west.reader)
                        .err())
                .contains("choose another name");
        east.shell.run(0, "mirror rejoin home2 --after second --yes --from", west.reader);
        west.shell.run(0, "produce second", "c");
        east.shell.run(0, "mirror status home2 --wait 60");
        assertThat(east.shell.values("second")).containsExactly("a", "b", "c");
    }

    @Test
    void switchWorksOnceTheLocalMembersOfAShareGroupHaveStopped() {
        mirror("jobs");
        QueueClients here = new QueueClients(west.admin, west.shell.client());
        try (var member = here.member("jobs", Map.of())) {
            await().atMost(BrokerCluster.PATIENCE)
                    .pollInSameThread()
                    .ignoreExceptions()
                    .until(() -> {
                        member.poll(QueueClients.POLL);
                        return !west.admin
                                .describeShareGroups(List.of("jobs"))
                                .all()
                                .get()
                                .get("jobs")
                                .members()
                                .isEmpty();
                    });
            new QueueClients(east.admin, east.shell.client()).seek("jobs", 1);
            assertThat(west.shell
                            .run(1, "mirror switch jobs --admin", east.switcher)
                            .err())
                    .contains("the share group jobs has members here, which must stop");
        }
        west.shell.run(0, "mirror switch jobs --admin", east.switcher);
        assertThat(QueueClients.values(here.workOff("jobs", 1))).containsExactly("b");
    }

    @Test
    void recordsThatTheSourceDeletedJustBeforeTheSwitchCanBeDeletedHere() throws Exception {
        mirror("trimmed");
        beginOldSwitch("trimmed", "trimmed");
        var first = Map.of(new TopicPartition("trimmed", 0), RecordsToDelete.beforeOffset(1));
        east.admin.deleteRecords(first).all().get();
        await().atMost(BrokerCluster.PATIENCE)
                .until(() -> west.shell
                                .run(1, "mirror status trimmed --json")
                                .json()
                                .findPath("pendingStart")
                                .asLong()
                        == 1);
        assertThat(west.shell
                        .run(0, "mirror switch trimmed --admin", east.switcher)
                        .out())
                .contains("delete-records' removes them: trimmed-0 below offset 1");
        assertThat(west.shell.values("trimmed")).containsExactly("a", "b");
        west.admin.deleteRecords(first).all().get();
        assertThat(west.shell.values("trimmed")).containsExactly("b");
    }

    /** Makes one attempt to set the group of that name back to the start of its topic, as a rewind does. */
    private static void lower(String name) {
        var quiet = new PrintStream(OutputStream.nullOutputStream());
        try (Cluster cluster = Cluster.connect(
                Maps.transformValues(east.shell.client(), String::valueOf),
                "",
                BrokerCluster.PATIENCE,
                new Terminal(InputStream.nullInputStream(), quiet, quiet, Map.of(), false, false))) {
            new OffsetLowering(cluster)
                    .commit(Map.of(new MirrorCluster.Reader(name, false, new TopicPartition(name, 0)), 0L));
        }
    }

    private static void consumeOne(String name) {
        east.shell.run(0, "topic create --partitions 1 " + name);
        east.shell.run(0, "produce " + name, "a");
        east.shell.run(0, "consume " + name + " --group " + name + " --until end");
    }

    private static void assertLowered(String name) {
        assertThat(east.shell
                        .run(0, "consume " + name + " --group " + name + " --until end")
                        .out()
                        .lines())
                .containsExactly("a");
    }

    @Test
    void offsetIsLoweredOnceTheMembersOfItsGroupHaveStopped() {
        consumeOne("joining");
        Map<String, Object> settings = new HashMap<>(east.shell.client());
        settings.putAll(Map.of("group.id", "joining", "enable.auto.commit", "false"));
        try (var member = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            member.subscribe(List.of("joining"));
            await().atMost(BrokerCluster.PATIENCE).pollInSameThread().until(() -> {
                member.poll(QueueClients.POLL);
                return !member.assignment().isEmpty();
            });
            assertThatThrownBy(() -> lower("joining")).hasMessageContaining("that keep joining; stop them");
        }
        lower("joining");
        assertLowered("joining");
    }

    @Test
    void offsetIsLoweredOnceItFitsABatchOfItsCoordinator() throws Exception {
        consumeOne("narrow");
        east.set("__consumer_offsets", LIMIT, "80");
        try {
            assertThatThrownBy(() -> lower("narrow")).hasMessageContaining(LIMIT + " of __consumer_offsets");
        } finally {
            east.set("__consumer_offsets", LIMIT, null);
        }
        lower("narrow");
        assertLowered("narrow");
    }

    /** Leaves the mirror as a tool of 0.4 does that is killed after it has fenced a Kafka with ACLs. */
    private static void beginOldSwitch(String name, String... topics) throws Exception {
        String note = new KafkaFence.Note(Map.of(), List.of(topics)).text();
        var order = new MirrorOrder.BeginSwitch(
                name, west.cluster.image().mirrors().named(name).version(), note);
        new OwnAdmin(west.admin)
                .order(OwnResource.MIRROR, order.verb(), Mappers.lenient().valueToTree(order))
                .get();
        for (String topic : topics) {
            east.add("* DENY WRITE TOPIC " + topic);
        }
    }

    private static Map<String, String> settingsAtSource(String topic) {
        return east.cluster.image().configs(ConfigResource.topic(topic));
    }

    @Test
    void switchThatAnOldToolBeganIsUndoneExactlyAndFinishedWithLimits() throws Exception {
        east.shell.run(0, "topic create old-own --partitions 1 --config " + LIMIT + "=5000");
        mirror("old");
        beginOldSwitch("old", "old", "old-own");
        awaitObstacle(west.shell, "old", "if its command has ended, repeat it");
        assertThat(west.shell.run(1, "mirror rewind old --yes").err()).contains("run 'tidemark mirror undo' first");
        west.shell.run(0, "mirror undo old --admin", east.switcher);
        west.shell.run(0, "mirror rewind old --yes");
        assertThat(settingsAtSource("old-own")).containsEntry(LIMIT, "5000");

        beginOldSwitch("old", "old", "old-own");
        west.shell.run(0, "mirror switch old --admin", east.switcher);
        east.shell.run(1, "produce old", "a record of a super user, to whom no ACL applies");
        assertThat(settingsAtSource("old-own")).containsEntry(LIMIT, "78");

        west.shell.run(0, "mirror undo old --admin", east.switcher);
        assertThat(settingsAtSource("old-own")).containsEntry(LIMIT, "5000");
        assertThat(settingsAtSource("old")).doesNotContainKey(LIMIT);
        assertThat(east.resourcesOf("*")).doesNotContain("old", "old-own");
    }

    @Test
    void failedSwitchNamesThePartitionThatGrows() throws Exception {
        east.shell.run(0, "topic create leak-tiny --partitions 1");
        mirror("leak");
        beginOldSwitch("leak", "leak", "leak-tiny");
        var failed = CompletableFuture.supplyAsync(
                () -> west.shell.run(1, "mirror switch leak --timeout 8 --admin", east.switcher));
        try (var producer = producer()) {
            while (!failed.isDone()) {
                producer.send(new ProducerRecord<>("leak-tiny", "x")).get();
            }
        }
        assertThat(failed.get().err()).contains("takes writes again", "fence in leak-tiny-0; stop", "mirror drop leak");
        assertThat(settingsAtSource("leak")).doesNotContainKey(LIMIT);

        west.shell.run(0, "mirror drop leak leak-tiny --yes");
        west.shell.run(0, "mirror switch leak --admin", east.switcher);
        east.shell.run(0, "produce leak-tiny", "a topic that was dropped has no fence");
    }
}
