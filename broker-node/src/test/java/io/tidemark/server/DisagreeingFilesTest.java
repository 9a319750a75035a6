package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.coordinator.share.QueueClients;
import io.tidemark.model.metadata.NodeValues;
import io.tidemark.node.NodeDirectory;
import io.tidemark.quorum.ratis.QuorumHarness;
import io.tidemark.quorum.status.UnheededFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes whose files differ or change. */
@Tag("cluster")
class DisagreeingFilesTest {
    private static final String UNCLEAN = "unclean.leader.election.enable";
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private static Admin admin(BrokerCluster cluster) {
        return Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()));
    }

    private static void write(BrokerCluster cluster, int records) throws Exception {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()), new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < records; i++) {
                producer.send(new ProducerRecord<>(ORDERS.topic(), 0, "key", "x".repeat(2_000)))
                        .get();
            }
        }
    }

    private static void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what).atMost(BrokerCluster.PATIENCE).until(condition);
    }

    @Test
    void everyBrokerAppliesAndShowsTheValueThatKeepsMost(@TempDir Path root) throws Exception {
        Map<String, String> odd = Map.of("log.retention.ms", "60000", "message.max.bytes", "1000");
        try (BrokerCluster cluster = new BrokerCluster(
                        root, 1, 2, Map.of(), id -> id == 1 ? odd : Map.of("log.retention.hours", "720"));
                Admin admin = admin(cluster)) {
            admin.createTopics(List.of(new NewTopic(ORDERS.topic(), Map.of(0, List.of(1)))))
                    .all()
                    .get();
            write(cluster, 1);
            for (String id : List.of("1", "2")) {
                ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, id);
                Config shown =
                        admin.describeConfigs(List.of(broker)).all().get().get(broker);
                assertThat(shown.get("log.retention.ms").value()).isEqualTo("2592000000");
                assertThat(shown.get("message.max.bytes").value()).isEqualTo("1048588");
                assertThat(cluster.image().topicConfig(ORDERS.topic(), "retention.ms", Integer.parseInt(id)))
                        .isEqualTo("2592000000");
            }
            assertThat(UnheededFiles.of(cluster.image()))
                    .hasSize(2)
                    .last()
                    .asString()
                    .contains(
                            "log.retention.ms (60000 on broker 1; 2592000000 on broker 2), so it is 2592000000 on all");

            // Once the other broker is gone for good, the running one applies its own file.
            cluster.stop(2);
            admin.unregisterBroker(2).all().get();
            Awaitility.await()
                    .atMost(BrokerCluster.PATIENCE)
                    .untilAsserted(() -> assertThatThrownBy(() -> write(cluster, 1))
                            .hasCauseInstanceOf(RecordTooLargeException.class));
        }
    }

    @Test
    void topicThatABrokerCreatesHasTheCopiesOfTheSafestFile(@TempDir Path root) throws Exception {
        Map<String, String> odd = Map.of(
                "default.replication.factor", "1",
                "transaction.state.log.replication.factor", "1",
                "transaction.state.log.min.isr", "1");
        try (BrokerCluster cluster = new BrokerCluster(
                root,
                QuorumHarness.withFiles(root, 1, id -> Map.of()),
                3,
                Map.of("transaction.state.log.num.partitions", "1"),
                id -> id < 3 ? odd : Map.of())) {
            cluster.stop(3);
            cluster.awaitSameMetadata();

            write(cluster, 1);
            try (Admin admin = admin(cluster)) {
                admin.fenceProducers(List.of("payments")).all().get();
            }

            for (String topic : List.of(ORDERS.topic(), "__transaction_state")) {
                assertThat(cluster.partition(topic, 0).replicas()).as(topic).hasSize(3);
                assertThat(cluster.partition(topic, 0).minIsr()).as(topic).isEqualTo(2);
            }
        }
    }

    @Test
    void brokersFileStopsUncleanElectionsThatAControllersFileAllows(@TempDir Path root) {
        try (BrokerCluster cluster = new BrokerCluster(
                root, QuorumHarness.withFiles(root, 1, id -> Map.of(UNCLEAN, "true")), 1, Map.of(UNCLEAN, "False"))) {
            assertThat(cluster.image().topicConfig(ORDERS.topic(), UNCLEAN)).isEqualTo("false");
            assertThat(UnheededFiles.of(cluster.image()))
                    .singleElement()
                    .asString()
                    .contains("(true on controller 101; false on broker 1), so it is false on all");
        }
    }

    @Test
    void fileOfOneBrokerMakesNoQueueSkipOrDropRecords(@TempDir Path root) throws Exception {
        Map<String, String> odd =
                Map.of("group.share.auto.offset.reset", "latest", "group.share.delivery.count.limit", "2");
        try (BrokerCluster cluster = new BrokerCluster(
                        root,
                        1,
                        2,
                        Map.of("offsets.topic.num.partitions", "1", "offsets.topic.replication.factor", "2"),
                        id -> id == 1 ? odd : Map.of());
                Admin admin = admin(cluster)) {
            admin.createTopics(List.of(new NewTopic(ORDERS.topic(), Map.of(0, List.of(1)))))
                    .all()
                    .get();
            write(cluster, 1);
            QueueClients clients = new QueueClients(admin, Map.of("bootstrap.servers", cluster.bootstrap()));
            clients.seek(ORDERS.topic(), -1);
            try (var member = clients.member(ORDERS.topic(), Map.of("share.acknowledgement.mode", "explicit"))) {
                for (int delivery = 1; delivery <= 3; delivery++) {
                    member.acknowledge(QueueClients.take(member, 1).get(0), AcknowledgeType.RELEASE);
                    QueueClients.commit(member);
                }
            }
            assertThat(clients.stored(ORDERS.topic()).lag()).hasValue(1L);
            ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
            Config shown = admin.describeConfigs(List.of(broker)).all().get().get(broker);
            assertThat(shown.get("group.share.auto.offset.reset").value()).isEqualTo("earliest");
            assertThat(shown.get("group.share.delivery.count.limit").value()).isNull();
            assertThat(UnheededFiles.of(cluster.image())).hasSize(2).allMatch(line -> line.contains("group.share."));
        }
    }

    @Test
    void fileOfEveryControllerCountsAfterItsRestart(@TempDir Path root) {
        Map<Integer, String> unclean = new ConcurrentHashMap<>();
        try (QuorumHarness quorum =
                QuorumHarness.withFiles(root, 3, id -> Map.of(UNCLEAN, unclean.getOrDefault(id, "true")))) {
            await(
                    "all files",
                    () -> NodeValues.ofControllers(quorum.leader().image())
                                    .files()
                                    .size()
                            == 3);
            assertThat(quorum.leader().image().topicConfig("", UNCLEAN)).isEqualTo("true");
            int follower = quorum.follower().nodeId();
            unclean.put(follower, "false");
            quorum.stop(follower);
            quorum.startNode(follower);
            await(
                    "the safer value",
                    () -> "false".equals(quorum.leader().image().topicConfig("", UNCLEAN)));
        }
    }

    @Test
    void topicsOfTheFirstBrokerGrowToThreeReplicas(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(
                        root,
                        QuorumHarness.withFiles(root, 1, id -> Map.of()),
                        1,
                        Map.of("offsets.topic.num.partitions", "2"));
                Admin admin = admin(cluster)) {
            write(cluster, 5);
            admin.alterConsumerGroupOffsets("billing", Map.of(ORDERS, new OffsetAndMetadata(3)))
                    .all()
                    .get();
            for (int id = 2; id <= 3; id++) {
                NodeDirectory.format(cluster.directory(id), cluster.quorum().clusterId(), id, false);
                cluster.start(id);
            }
            await(
                    "three replicas in sync",
                    () -> cluster.image().topics().values().stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .allMatch(state -> state.isr().size() == 3 && state.minIsr() == 2));
            cluster.killAndAwaitFence(1);
            try (Admin later = admin(cluster)) {
                ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, ORDERS.topic());
                assertThat(later.describeConfigs(List.of(topic))
                                .all()
                                .get()
                                .get(topic)
                                .get("min.insync.replicas")
                                .value())
                        .isEqualTo("2");
                assertThat(later.listOffsets(Map.of(ORDERS, OffsetSpec.latest()))
                                .partitionResult(ORDERS)
                                .get()
                                .offset())
                        .isEqualTo(5);
                assertThat(later.listConsumerGroupOffsets("billing")
                                .partitionsToOffsetAndMetadata()
                                .get()
                                .get(ORDERS)
                                .offset())
                        .isEqualTo(3);
            }
        }
    }
}
