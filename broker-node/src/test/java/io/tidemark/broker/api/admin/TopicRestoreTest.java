package io.tidemark.broker.api.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.coordinator.share.QueueClients;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.common.json.Mappers;
import io.tidemark.model.Cut;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.BackupOrder;
import io.tidemark.model.metadata.HiddenName;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.MirrorView;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.SavedOffset;
import io.tidemark.node.KafkaIds;
import io.tidemark.node.OwnAdmin;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.GroupClients;
import io.tidemark.tool.backup.CutCall;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A deleted topic is invisible to clients, and a restore brings back its records and offsets (R7.84 to R7.88). The
 * tests use real brokers and Kafka's clients.
 */
@Tag("long")
class TopicRestoreTest {
    private static BrokerCluster cluster;
    private static Admin admin;
    private static QueueClients clients;

    @BeforeAll
    static void start(@TempDir Path root) {
        cluster = new BrokerCluster(
                root, 1, 3, Map.of("offsets.topic.num.partitions", "3", "transaction.state.log.num.partitions", "3"));
        admin = GroupClients.admin(cluster);
        clients = new QueueClients(admin, Map.of("bootstrap.servers", cluster.bootstrap()));
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
        assertThat(cluster.fatal()).isEmpty();
    }

    private static TopicId filled(String topic, int records) throws Exception {
        GroupClients.createTopic(cluster, topic, 1, 3);
        GroupClients.produce(cluster, topic, 1, 0, records);
        // A coordinator refuses the offsets of a topic that it does not know yet.
        cluster.awaitSameMetadata();
        return cluster.image().topic(topic).id();
    }

    private static void delete(String topic) throws Exception {
        admin.deleteTopics(List.of(topic)).all().get();
        cluster.awaitSameMetadata();
    }

    private static void restore(TopicId id, String name) throws Exception {
        new OwnAdmin(admin)
                .order(OwnResource.DELETED, OwnResource.REPLACE, id + " " + name)
                .get();
        cluster.awaitSameMetadata();
    }

    private static Map<TopicPartition, OffsetAndMetadata> at(String topic, long offset) {
        return Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset, "note"));
    }

    private static Map<TopicPartition, OffsetAndMetadata> offsets(String group) throws Exception {
        return admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get();
    }

    private static SharePartitionOffsetInfo shareState(String queue) throws Exception {
        return shareState(queue, new TopicPartition(queue, 0));
    }

    /** A request that names the partition reads the stored state, also if the group's coordinator knows of none. */
    private static SharePartitionOffsetInfo shareState(String group, TopicPartition partition) throws Exception {
        return admin.listShareGroupOffsets(
                        Map.of(group, new ListShareGroupOffsetsSpec().topicPartitions(List.of(partition))))
                .partitionsToOffsetInfo(group)
                .get()
                .get(partition);
    }

    private static List<String> read(String topic, int count) {
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        cluster.bootstrap(),
                        "isolation.level",
                        "read_committed",
                        "auto.offset.reset",
                        "earliest"),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(at(topic, 0).keySet());
            List<String> values = new ArrayList<>();
            Awaitility.await().pollInSameThread().atMost(BrokerCluster.PATIENCE).until(() -> {
                consumer.poll(QueueClients.POLL).forEach(record -> values.add(record.value()));
                return values.size() >= count;
            });
            return values;
        }
    }

    private static void awaitFolder(String topic, boolean there) {
        Awaitility.await()
                .untilAsserted(() -> assertThat(List.of(1, 2, 3))
                        .allMatch(id -> Files.exists(cluster.directory(id).resolve(topic + "-0")) == there));
    }

    @SuppressWarnings("removal")
    private static void sendOffset(KafkaProducer<String, String> producer, String topic, long offset) {
        producer.beginTransaction();
        producer.sendOffsetsToTransaction(at(topic, offset), new ConsumerGroupMetadata(topic));
    }

    @Test
    void topicAndItsNewcomerKeepTheirOwnRecordsAndOffsets() throws Exception {
        String name = "n".repeat(249);
        TopicId old = filled(name, 10);
        admin.alterConsumerGroupOffsets("g", at(name, 7)).all().get();
        admin.deleteRecords(Map.of(new TopicPartition(name, 0), RecordsToDelete.beforeOffset(2)))
                .all()
                .get();
        delete(name);
        assertThat(offsets("g")).isEmpty();
        TopicId newcomer = filled(name, 3);
        assertThat(offsets("g")).isEmpty();
        admin.alterConsumerGroupOffsets("g", at(name, 1)).all().get();
        cluster.killAndAwaitFence(3);

        restore(old, name);
        assertThat(offsets("g")).isEqualTo(at(name, 7));
        restore(newcomer, "second");
        cluster.start(3);
        awaitFolder("second", true);
        cluster.awaitIsr(name, 0, 3);
        assertThat(read(name, 8)).isEqualTo(QueueClients.numbers(2, 10));
        assertThat(read("second", 3)).isEqualTo(QueueClients.numbers(0, 3));
        admin.deleteConsumerGroupOffsets("g", at(name, 0).keySet()).all().get();
        assertThat(offsets("g")).isEqualTo(at("second", 1));
        admin.deleteConsumerGroups(List.of("g")).all().get();
        assertThat(offsets("g")).isEmpty();
    }

    @Test
    void clientsSeeNoTraceAndAPurgeLeavesNone() throws Exception {
        TopicId id = filled("secret", 1);
        String hidden = HiddenName.of(id);
        delete("secret");
        awaitFolder(hidden, true);
        assertThat(admin.listTopics().names().get()).doesNotContain("secret", hidden);
        assertThat(admin.describeLogDirs(List.of(1)).allDescriptions().get().toString())
                .doesNotContain("secret", hidden);
        TopicCollection byId = TopicCollection.ofTopicIds(List.of(KafkaIds.uuid(id)));
        assertThatThrownBy(admin.describeTopics(byId).allTopicIds()::get)
                .hasCauseInstanceOf(UnknownTopicIdException.class);
        assertThatThrownBy(admin.deleteTopics(byId).all()::get).hasCauseInstanceOf(UnknownTopicIdException.class);
        assertThatThrownBy(() -> read(hidden, 1)).isInstanceOf(InvalidTopicException.class);
        new OwnAdmin(admin).order(OwnResource.DELETED, OwnResource.PURGE, id).get();
        awaitFolder(hidden, false);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void openTransactionEndsAsDecided(boolean commit) throws Exception {
        String topic = "open-" + commit;
        TopicId id = filled(topic, 1);
        admin.alterConsumerGroupOffsets(topic, at(topic, 0)).all().get();
        try (KafkaProducer<String, String> producer = clients.producer(Map.of("transactional.id", topic))) {
            producer.initTransactions();
            sendOffset(producer, topic, 1);
            producer.send(new ProducerRecord<>(topic, "open")).get();
            delete(topic);
            if (commit) {
                producer.commitTransaction();
            } else {
                producer.abortTransaction();
            }
        }
        restore(id, topic + "2");
        GroupClients.produce(cluster, topic + "2", 1, 1, 2);
        assertThat(read(topic + "2", commit ? 3 : 2)).isEqualTo(commit ? List.of("0", "open", "1") : List.of("0", "1"));
        assertThat(offsets(topic)).isEqualTo(at(topic + "2", commit ? 1 : 0));
    }

    @Test
    void coordinatorThatMissedTheDeletionSavesTheOffsetsWhenItLoads() throws Exception {
        TopicId id = filled("missed", 9);
        admin.alterConsumerGroupOffsets("plain", at("missed", 3)).all().get();
        try (KafkaProducer<String, String> producer = clients.producer(Map.of("transactional.id", "missed"))) {
            producer.initTransactions();
            sendOffset(producer, "missed", 4);
            producer.commitTransaction();
            sendOffset(producer, "missed", 8);
            producer.abortTransaction();
        }
        List.of(1, 2, 3).forEach(cluster::stop);
        cluster.quorum().order(new QuorumCommand.DeleteTopics(List.of(new QuorumCommand.TopicRef("", id)), ""));
        List.of(3, 2, 1).forEach(cluster::start);
        restore(id, "found");
        assertThat(offsets("plain")).isEqualTo(at("found", 3));
        assertThat(offsets("missed")).isEqualTo(at("found", 4));
    }

    @Test
    void shareGroupGoesOnWhereItWas() throws Exception {
        TopicId id = filled("jobs", 5);
        clients.seek("jobs", 0);
        clients.workOff("jobs", 5);
        clients.awaitStart("jobs", 5);
        clients.write("jobs", List.of("waiting"));
        delete("jobs");
        Awaitility.await().until(() -> clients.stored("jobs") == null);
        restore(id, "jobs");
        assertThat(Awaitility.await()
                        .atMost(BrokerCluster.PATIENCE)
                        .until(() -> CutCall.take(admin), Cut::atomic)
                        .offsets())
                .as("a backup has the start offset before a member has joined")
                .contains(new Cut.GroupOffsets("jobs", true, id, List.of(new Cut.Offset(0, 5, -1, ""))));
        assertThat(QueueClients.values(clients.workOff("jobs", 1))).containsExactly("waiting");
    }

    /** Q2.9. Until a member joins, the group's coordinator does not know a restored topic either. */
    @ParameterizedTest
    @ValueSource(strings = {"group-while-hidden", "group-after-restore", "offsets-after-restore"})
    void deletedShareGroupStartsAnew(String queue) throws Exception {
        TopicId id = filled(queue, 5);
        clients.seek(queue, 3);
        delete(queue);
        Awaitility.await().until(() -> clients.stored(queue) == null);
        if (queue.endsWith("after-restore")) {
            restore(id, queue);
        }
        if (queue.startsWith("group")) {
            admin.deleteShareGroups(List.of(queue)).all().get();
        } else {
            admin.deleteShareGroupOffsets(queue, Set.of(queue)).all().get();
        }
        if (queue.endsWith("while-hidden")) {
            restore(id, queue);
        }
        assertThat(shareState(queue)).isNull();
    }

    @Test
    void shareGroupWithAMemberIsNotDeletedAndKeepsItsState() throws Exception {
        TopicId id = filled("busy", 5);
        clients.seek("busy", 3);
        delete("busy");
        try (KafkaShareConsumer<String, String> member = clients.member("busy", Map.of())) {
            Awaitility.await()
                    .pollInSameThread()
                    .until(() -> member.poll(QueueClients.POLL).isEmpty()
                            && !admin.describeShareGroups(List.of("busy"))
                                    .all()
                                    .get()
                                    .get("busy")
                                    .members()
                                    .isEmpty());
            assertThatThrownBy(admin.deleteShareGroups(List.of("busy")).all()::get)
                    .hasCauseInstanceOf(GroupNotEmptyException.class);
        }
        restore(id, "busy");
        assertThat(shareState("busy").startOffset()).isEqualTo(3);
    }

    /** A coordinator learns of the replacement late, because it first waits for open transactions with offsets. */
    @Test
    @SuppressWarnings("removal")
    void requestsAboutStartOffsetsMeanTheRestoredTopicAtOnce() throws Exception {
        TopicPartition partition = new TopicPartition("swapped", 0);
        TopicId old = filled("swapped", 5);
        List<String> groups = List.of("described", "altered", "cleared");
        groups.forEach(group -> clients.seek(group, partition, 3));
        delete("swapped");
        filled("swapped", 5);
        groups.forEach(group -> clients.seek(group, partition, 1));
        try (KafkaProducer<String, String> producer = clients.producer(Map.of("transactional.id", "swapped"))) {
            producer.initTransactions();
            producer.beginTransaction();
            // These ids choose the three partitions of __consumer_offsets.
            List<String> holders = List.of("x", "y", "z");
            for (String group : holders) {
                admin.alterConsumerGroupOffsets(group, at("swapped", 0)).all().get();
                producer.sendOffsetsToTransaction(at("swapped", 1), new ConsumerGroupMetadata(group));
            }
            restore(old, "swapped");
            List<KafkaFuture<Void>> changes = List.of(
                    admin.alterShareGroupOffsets("altered", Map.of(partition, 4L))
                            .all(),
                    admin.deleteShareGroupOffsets("cleared", Set.of("swapped")).all());
            SharePartitionOffsetInfo described = shareState("described", partition);
            for (KafkaFuture<Void> change : changes) {
                change.get();
            }
            producer.abortTransaction();
            for (String group : holders) {
                assertThat(offsets(group))
                        .as("the offsets went with the newcomer")
                        .isEmpty();
            }
            assertThat(Stream.of(described, shareState("altered", partition), shareState("cleared", partition))
                            .map(state -> state == null ? -1 : state.startOffset()))
                    .containsExactly(3L, 4L, -1L);
        }
    }

    private static void order(BackupOrder order) throws Exception {
        new OwnAdmin(admin)
                .order(OwnResource.BACKUP, order.verb(), Mappers.lenient().writeValueAsString(order))
                .get();
        cluster.awaitSameMetadata();
    }

    private static BackupOrder.Target target() throws Exception {
        return Mappers.lenient()
                .readValue(new OwnAdmin(admin).describe(OwnResource.BACKUP).get(), BackupOrder.Target[].class)[0];
    }

    @Test
    void topicFromABackupReplacesAnotherWithItsOwnOffsets() throws Exception {
        TopicId replaced = filled("backed", 3);
        admin.alterConsumerGroupOffsets("b", at("backed", 2)).all().get();
        order(new BackupOrder.Begin(
                "k", List.of(new BackupOrder.NewCopy("backed", 1, 3, Map.of(), 7, 0)), true, false));
        assertThat(new OwnAdmin(admin).describe(OwnResource.DELETED).get()).contains("\"restoring\":true");
        // The long group ids make an order of several pieces.
        String longGroup = "\uD83C\uDF0A".repeat(8_000);
        order(new BackupOrder.Offsets(
                target().id(),
                List.of(
                        new SavedOffset("b", 0, 0, 7, "", Long.MAX_VALUE),
                        new SavedOffset(longGroup, 0, 0, 5_000, "note", 0))));
        assertThat(offsets("b")).isEqualTo(at("backed", 2));

        order(new BackupOrder.Name(Map.of(target().id(), target().epochSum()), true));
        assertThat(offsets("b").values()).containsExactly(new OffsetAndMetadata(0, Optional.of(7), ""));
        assertThat(offsets(longGroup)).as("no leader has the committed epoch").isEqualTo(at("backed", 0));
        GroupClients.produce(cluster, "backed", 1, 10, 11);
        admin.alterConsumerGroupOffsets("b", at("backed", 1)).all().get();
        TopicId restored = TopicId.parse(target().id());
        restore(replaced, "backed");
        assertThat(offsets("b")).isEqualTo(at("backed", 2));
        restore(restored, "backed");
        assertThat(offsets("b")).isEqualTo(at("backed", 1));
    }

    @Test
    void malformedOrdersOfTheBackupToolAreRefused() {
        for (String order : List.of(
                "Drop {}",
                "Finish null",
                "Finish {}",
                "Finish {'key':null}",
                "Note [",
                "Name {'epochSums':{'no id':1},'replace':true}",
                "Name {'epochSums':{'AAAAAAAAAAAAAAAAAAAAAQ':null},'replace':true}",
                "Begin {'key':'k','topics':[null],'replace':true,'validateOnly':true}",
                "Finish {'key':'" + "k".repeat(BackupOrder.MAX_LENGTH) + "'}")) {
            String[] words = order.replace('\'', '"').split(" ", 2);
            assertThatThrownBy(new OwnAdmin(admin).order(OwnResource.BACKUP, words[0], words[1])::get)
                    .hasCauseInstanceOf(InvalidRequestException.class);
        }
    }

    private static void give(MirrorOrder order) throws Exception {
        new OwnAdmin(admin)
                .order(OwnResource.MIRROR, order.verb(), Mappers.lenient().writeValueAsString(order))
                .get();
        cluster.awaitSameMetadata();
    }

    private static long mirrorVersion() throws Exception {
        return Mappers.lenient()
                .readValue(new OwnAdmin(admin).describe(OwnResource.MIRROR).get(), MirrorView.class)
                .named("west")
                .version();
    }

    /** Brokers never see this topic hidden, because one entry hides and restores it. */
    @Test
    void topicThatAMirrorCopiesAnewTakesItsRecordsAndOffsetsToItsNewName() throws Exception {
        String id = filled("twin", 5).toString();
        admin.alterConsumerGroupOffsets("twins", at("twin", 3)).all().get();
        Mirror.Settings settings = new Mirror.Settings("other", List.of("twin"), 0, 3, Map.of(), false);
        give(new MirrorOrder.Seal("other", 1, List.of(id), true));
        give(new MirrorOrder.Rejoin("west", 0, settings, List.of(new MirrorOrder.Successor(id, id, 0, List.of())), 0));
        try (KafkaConsumer<String, String> early = new KafkaConsumer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()), new StringDeserializer(), new StringDeserializer())) {
            assertThat(early.partitionsFor("twin")).isEmpty();
            Awaitility.await()
                    .pollInSameThread()
                    .until(() -> !early.partitionsFor("unmirrored").isEmpty());
        }
        assertThat(cluster.image().topic("twin"))
                .as("a topic that was created automatically")
                .isNull();
        give(new MirrorOrder.Follow(
                "west", mirrorVersion(), List.of(new MirrorOrder.SourceTopic("twin", id, 1, 0, Map.of()))));
        Object forStrangers = new MirrorHandler(cluster::image, false)
                .describe(Rights.NONE, Map.of())
                .toCompletableFuture()
                .get();
        assertThat(forStrangers.toString()).contains("west").doesNotContain("twin");
        give(new MirrorOrder.Step("west", mirrorVersion(), MirrorOrder.Kind.FORCE));
        give(new MirrorOrder.Step("west", mirrorVersion(), MirrorOrder.Kind.FINISH));
        GroupClients.produce(cluster, "twin", 1, 0, 1);
        assertThat(read("twin", 1)).hasSize(1);
        assertThat(read("twin.before-rewind", 5)).hasSize(5);
        Awaitility.await().untilAsserted(() -> assertThat(offsets("twins")).isEqualTo(at("twin.before-rewind", 3)));
    }
}
