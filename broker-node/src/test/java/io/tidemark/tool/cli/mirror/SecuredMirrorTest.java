package io.tidemark.tool.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.common.json.Mappers;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.MirrorView;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.node.OwnAdmin;
import io.tidemark.server.BrokerCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the commands between two clusters with authorizers. Mirrors and switches have only the rights that the manual names. */
@Tag("long")
class SecuredMirrorTest {
    @TempDir
    static Path root;

    private static Side east;
    private static Side west;

    @BeforeAll
    static void start() throws Exception {
        east = new Side(root, "east", Map.of());
        west = new Side(root, "west", Map.of());
    }

    @AfterAll
    static void stop() {
        west.close();
        east.close();
    }

    /** Creates a topic with the records a and b in the east, and lets the west copy all that begin with its name. */
    private static void mirror(String name) {
        east.shell.run(0, "topic create --partitions 1 " + name);
        east.shell.run(0, "produce " + name, "a", "b");
        west.shell.run(0, "mirror start " + name + " --topics " + name + "* --from", east.reader);
        west.shell.run(0, "mirror status --wait 30 " + name);
    }

    private static void commit(Side side, String name, long offset) throws Exception {
        side.admin
                .alterConsumerGroupOffsets(name, Map.of(new TopicPartition(name, 0), new OffsetAndMetadata(offset)))
                .all()
                .get();
    }

    @Test
    void ordersAndNamesNeedRights() throws Exception {
        mirror("guarded");
        west.user("viewer", "DESCRIBE CLUSTER kafka-cluster");
        assertThat(west.as("viewer").run(1, "mirror status").toString())
                .contains("Describe on all topics")
                .doesNotContain("guarded");
        try (Admin viewer = Admin.create(west.as("viewer").client())) {
            assertThat(Mappers.lenient()
                            .readValue(
                                    new OwnAdmin(viewer)
                                            .describe(OwnResource.MIRROR)
                                            .get(),
                                    MirrorView.class)
                            .topics())
                    .isEmpty();
        }
        for (String order : List.of("drop guarded guarded --yes", "switch guarded --force --yes", "start guarded")) {
            assertThat(west.as("reader").run(1, "mirror " + order).err())
                    .containsAnyOf("authorization failed", "needs ALTER");
        }
        assertThat(west.cluster.image().topic("guarded").copied()).isTrue();
    }

    @Test
    void readerIsEnoughForARejoin() throws Exception {
        mirror("lost");
        west.shell.run(0, "mirror switch lost --force --yes");
        east.shell.run(0, "produce lost", "x");
        east.add("late ALLOW READ TOPIC lost");
        assertThat(east.shell
                        .run(2, "mirror rejoin lost --after lost --from", west.reader)
                        .err())
                .contains("removed here: ALLOW User:late");
        assertThat(east.shell
                        .run(0, "mirror rejoin lost --after lost --yes --from", west.reader)
                        .out())
                .contains("the offsets 2 to 2 are set aside");
    }

    @Test
    void oldSourceLosesTheAclsThatItsTwinRevokes() throws Exception {
        east.add("leaver ALLOW READ TOPIC turned");
        east.add("leaver ALLOW READ TOPIC eastern");
        mirror("turned");
        west.shell.run(0, "mirror switch turned --back turned --admin " + east.switcher + " --from", west.reader);
        west.revoke("leaver ALLOW READ TOPIC turned");
        east.shell.run(0, "mirror verify turned");
        assertThat(east.resourcesOf("leaver")).containsExactly("eastern");
    }

    @Test
    void localTopicsGetNeitherRightsNorFencesFromTheSource() throws Exception {
        east.shell.run(0, "topic create scope-moved");
        west.shell.run(0, "topic create scope-moved");
        east.add("* DENY WRITE TOPIC scope-moved");
        for (String name : List.of("scope", "scope-moved", "scope-app-", "western-")) {
            east.add("guest ALLOW READ TOPIC " + name);
        }
        west.shell.run(0, "mirror start scope --topics scope* --from", east.reader);
        await().atMost(BrokerCluster.PATIENCE)
                .until(() -> west.resourcesOf("guest").contains("scope"));
        assertThat(west.resourcesOf("guest")).containsExactlyInAnyOrder("scope", "scope-app-");
        assertThat(west.resourcesOf("*")).doesNotContain("scope-moved");
        assertThat(west.shell.run(1, "mirror verify scope").out()).doesNotContain("ACL");
    }

    @Test
    void grantsForPrefixesOpenNoOwnGroupOrTransactionalId() throws Exception {
        west.shell.run(0, "topic create own-topic");
        commit(west, "own-topic", 0);
        Map<String, Object> settings = new HashMap<>(west.shell.client());
        settings.put("transactional.id", "own-1");
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
        }
        for (String type : List.of("GROUP", "TRANSACTIONAL_ID")) {
            east.add("wide ALLOW ALL " + type + " own-");
            east.add("wide ALLOW ALL " + type + " free-");
        }
        mirror("narrow");
        assertThat(west.resourcesOf("wide")).containsExactly("free-", "free-");
        assertThat(west.shell.run(0, "mirror status narrow").out()).contains("could open this cluster's own");
        west.shell.run(0, "mirror verify narrow");
    }

    @Test
    void restoredTopicKeepsTheDenialsOfItsBackupAndOfItsCluster() throws Exception {
        String backup = " " + root.resolve("backup");
        east.shell.run(0, "topic create --partitions 1 hr-salaries");
        east.shell.run(0, "produce hr-salaries", "a");
        east.user("former", "READ TOPIC *");
        east.add("former DENY READ TOPIC hr-salaries");
        east.shell.run(0, "backup create" + backup);
        east.revoke("former DENY READ TOPIC hr-salaries");
        east.add("recent DENY READ TOPIC hr-");
        east.shell.run(0, "backup restore -t hr-salaries --as saved" + backup);
        assertThat(east.resourcesOf("recent")).containsExactlyInAnyOrder("hr-", "saved");
        assertThat(east.as("former").run(1, "consume saved --from start -n 1").err())
                .containsIgnoringCase("saved");
        east.shell.run(0, "backup restore -t hr-salaries --as opened --no-acls" + backup);
        assertThat(east.as("former").values("opened")).containsExactly("a");
    }

    @Test
    void startWarnsOfTheFenceOfAnEarlierSwitch() throws Exception {
        east.shell.run(0, "topic create fenced-a --config max.message.bytes=78");
        east.shell.run(0, "topic create fenced-b");
        east.add("* DENY WRITE TOPIC fenced-b");
        assertThat(west.shell
                        .run(0, "mirror start fenced --topics fenced* --dry-run --from", east.reader)
                        .err())
                .contains("earlier switch", "fenced-a, fenced-b");
        east.set("fenced-a", "max.message.bytes", null);
        east.revoke("* DENY WRITE TOPIC fenced-b");
        assertThat(west.shell
                        .run(0, "mirror start fenced --topics fenced* --dry-run --from", east.reader)
                        .err())
                .doesNotContain("earlier switch");
    }

    @Test
    void undoLiftsTheFenceOfATopicWhoseCopyWasDeleted() {
        east.shell.run(0, "topic create undone-gone");
        mirror("undone");
        west.shell.run(0, "mirror switch undone --admin", east.switcher);
        west.shell.run(0, "topic delete undone-gone --yes");
        west.shell.run(0, "topic create undone-gone");
        assertThat(west.shell
                        .run(1, "mirror undo undone --admin", east.switcher)
                        .err())
                .contains("both clusters would take writes for undone-gone");
        west.shell.run(0, "topic delete undone-gone --yes");
        west.shell.run(0, "mirror undo undone --admin", east.switcher);
        assertThat(east.cluster.image().topic("undone-gone").mode()).isEqualTo(CopyState.Mode.WRITABLE);
    }

    @Test
    void switchNamesAGroupThatWouldSkipRecords() throws Exception {
        mirror("ahead");
        // The west comes first, because a copy of the east's offset can overwrite a commit of the same moment.
        commit(west, "ahead", 2);
        commit(east, "ahead", 1);
        assertThat(west.shell
                        .run(0, "mirror switch ahead --admin", east.switcher)
                        .out())
                .containsPattern("warning: .*would skip records.*: ahead");
    }

    @ParameterizedTest
    @CsvSource({"waited,status --wait 30", "finished,finish --yes"})
    void groupThatMovesLateReadsNothingTwice(String name, String command) throws Exception {
        mirror(name);
        commit(east, name, 1);
        west.shell.run(0, "mirror switch " + name + " --admin", east.switcher);
        commit(east, name, 2);
        west.shell.run(0, "mirror " + command + " " + name);
        assertThat(west.admin
                        .listConsumerGroupOffsets(name)
                        .partitionsToOffsetAndMetadata()
                        .get()
                        .values())
                .extracting(OffsetAndMetadata::offset)
                .containsExactly(2L);
    }

    @Test
    void statusDoesNotQuoteAPassword() throws Exception {
        mirror("typo");
        Files.writeString(
                west.cluster.directory(1).resolve("mirror-sources/typo.properties"),
                Files.readString(east.reader).replace("password=\"reader\"", "password=open sesame"));
        await().atMost(BrokerCluster.PATIENCE)
                .untilAsserted(
                        () -> assertThat(west.shell.run(1, "mirror status typo").out())
                                .contains("cannot connect"));
        assertThat(west.shell.run(1, "mirror status typo").out()).doesNotContain("sesame");
        west.shell.run(0, "mirror start typo --from", east.reader);
        west.shell.run(0, "mirror status --wait 30 typo");
    }

    /** Strimzi's issue 3375: a wiped target got its topics, but not their old records. */
    @Test
    void wipedClusterGetsTheOldRecordsAgain() throws Exception {
        mirror("wiped");
        east.shell.run(0, "produce wiped", "c");
        try (Side empty = new Side(root, "empty", Map.of())) {
            empty.shell.run(0, "mirror start wiped --topics wiped* --from", east.reader);
            empty.shell.run(0, "mirror status --wait 30 wiped");
            assertThat(empty.shell.values("wiped")).containsExactly("a", "b", "c");
        }
    }
}
