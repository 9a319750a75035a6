package io.tidemark.broker.mirror.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.broker.coordinator.share.QueueClients;
import io.tidemark.broker.net.RawClient;
import io.tidemark.common.json.Mappers;
import io.tidemark.console.ConsoleClient;
import io.tidemark.console.ConsoleCluster;
import io.tidemark.model.metadata.AccessState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.MirrorStatus;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.node.OwnAdmin;
import io.tidemark.server.AuthorizedCluster;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.GroupClients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows one mirror between two real clusters from its start to a forced switch, through all that the driver copies and shows. */
@Tag("long")
class DriverOnClustersTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicPartition EMPTIED = new TopicPartition("emptied", 0);
    private static final String JOBS = "jobs";

    @TempDir
    private Path root;

    private ConsoleCluster source;
    private ConsoleCluster copy;
    private ConsoleClient console;

    @BeforeEach
    void start() throws Exception {
        source = new ConsoleCluster(Files.createDirectory(root.resolve("source")), true);
        copy = new ConsoleCluster(Files.createDirectory(root.resolve("copy")), true);
        console = copy.addUser("admin");
    }

    @AfterEach
    void stop() {
        Utils.closeQuietly(copy, "copy");
        Utils.closeQuietly(source, "source");
    }

    @Test
    void mirrorFromStartToSwitch() throws Exception {
        fillSource();
        order(new MirrorOrder.Start(
                "old",
                Mirror.NO_VERSION,
                new Mirror.Settings(source.brokers.quorum().clusterId(), List.of("*"), 0, 3, Map.of(), true)));
        missingFileIsReportedUntilItComes();
        everythingIsCopied();
        statusIsShown();
        localMembersKeepTheirGroup();
        groupThatIsAheadIsBusyWhileItHasMembers("classic");
        groupThatIsAheadIsBusyWhileItHasMembers("consumer");
        anotherBrokerTakesOver();
        queueBeginsAtTheSwitch();
    }

    private void fillSource() throws Exception {
        for (String topic : List.of(ORDERS.topic(), EMPTIED.topic(), JOBS)) {
            source.topic(topic, 1);
            clients(source).write(topic, QueueClients.numbers(0, 20));
        }
        source.admin
                .deleteRecords(Map.of(EMPTIED, RecordsToDelete.beforeOffset(20)))
                .all()
                .get();
        commitAtSource(
                Map.of(ORDERS, new OffsetAndMetadata(5, Optional.of(0), "note"), EMPTIED, new OffsetAndMetadata(20)));
        clients(source).seek(JOBS, 15);
        clients(source).set(ConfigResource.Type.GROUP, JOBS, "share.auto.offset.reset", "earliest");
        clients(source).set(ConfigResource.Type.TOPIC, JOBS, "retention.ms", "12345678");
        source.addUser("alice", AuthorizedCluster.allow("alice", AclOperation.READ, ResourceType.TOPIC, JOBS));
        source.admin
                .alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Collections.singletonMap("user", null)),
                        List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e9)))))
                .all()
                .get();
        source.brokers.awaitSameMetadata();
    }

    private void missingFileIsReportedUntilItComes() throws IOException {
        eventually(() -> assertThat(console.get("cluster").get("warnings").toString())
                .contains("mirror old: ", "old.properties is missing"));
        for (int id = 1; id <= 3; id++) {
            Files.writeString(
                    Files.createDirectories(copy.brokers.directory(id).resolve("mirror-sources"))
                            .resolve("old.properties"),
                    "bootstrap.servers=" + source.brokers.bootstrap());
        }
        sync();
        eventually(() ->
                assertThat(console.get("cluster").get("warnings").toString()).doesNotContain("mirror old"));
    }

    /** Includes Kafka's pull request 11748: a group on an emptied partition got a wrong offset. */
    private void everythingIsCopied() throws Exception {
        assertThat(offsets(copy)).hasSize(2).isEqualTo(offsets(source));
        clients(copy).awaitStart(JOBS, 15);
        ClusterImage here = copy.brokers.image();
        AccessState there = source.brokers.image().access();
        assertThat(here.access().acls().values())
                .containsExactlyElementsOf(there.acls().values());
        assertThat(here.access().quotas()).isEqualTo(there.quotas());
        assertThat(here.configs().values().stream().map(Map::copyOf))
                .contains(Map.of("share.auto.offset.reset", "earliest"));
        assertThat(here.topicConfig(JOBS, "retention.ms")).isEqualTo("12345678");
        assertThat(here.topic(JOBS).partition(0).minIsr())
                .as("as at the source")
                .isEqualTo(2);
        assertThat(sync().driver().missingUsers()).containsExactly("alice");
    }

    private void statusIsShown() throws Exception {
        console.await(
                "mirrors",
                all -> assertThat(all.at("/mirrors/0/caughtUp").asBoolean()).isTrue());
        console.await(
                "topics/orders/partitions/0",
                why -> assertThat(why.toString()).contains("a mirror copies it", "behind the source"));
        assertThat(copy.addUser(
                                "viewer",
                                AuthorizedCluster.allow(
                                        "viewer", AclOperation.DESCRIBE, ResourceType.CLUSTER, "kafka-cluster"))
                        .status("mirrors"))
                .isEqualTo(403);
    }

    private void localMembersKeepTheirGroup() throws Exception {
        ConsumerGroupHeartbeatRequestData heartbeat = new ConsumerGroupHeartbeatRequestData()
                .setGroupId("billing")
                .setMemberId("moved")
                .setMemberEpoch(7);
        assertThat(send(heartbeat)).as("M34").containsExactly(Errors.UNKNOWN_MEMBER_ID);
        assertThat(send(heartbeat
                        .duplicate()
                        .setMemberEpoch(0)
                        .setRebalanceTimeoutMs(60_000)
                        .setSubscribedTopicNames(List.of(ORDERS.topic()))
                        .setTopicPartitions(List.of())))
                .containsExactly(Errors.NONE);
        commitAtSource(Map.of(ORDERS, new OffsetAndMetadata(3)));
        assertThat(sync().driver().busyGroups()).containsExactly("billing");
        assertThat(offsets(copy).get(ORDERS).offset()).isEqualTo(5);
        assertThat(send(heartbeat.setMemberEpoch(-1))).containsExactly(Errors.NONE);
        sync();
        assertThat(offsets(copy)).isEqualTo(offsets(source));
    }

    /** The driver has no offset to commit for such a group, so no refused commit shows the members. */
    private void groupThatIsAheadIsBusyWhileItHasMembers(String protocol) throws Exception {
        String group = "ahead-" + protocol;
        copy.commit(group, ORDERS.topic(), 0, 2);
        source.commit(group, ORDERS.topic(), 0, 1);
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                copy.brokers.bootstrap(),
                "group.id",
                group,
                "group.protocol",
                protocol,
                "enable.auto.commit",
                false);
        try (var member = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            member.subscribe(List.of(ORDERS.topic()));
            eventually(() -> assertThat(member.poll(QueueClients.POLL)).isNotEmpty());
            assertThat(sync().driver().busyGroups()).containsExactly(group);
        }
        MirrorStatus.DriverReport withoutMembers = sync().driver();
        assertThat(withoutMembers.busyGroups()).isEmpty();
        assertThat(withoutMembers.notes()).anyMatch(note -> note.contains("further here") && note.contains(group));
    }

    private void anotherBrokerTakesOver() throws Exception {
        source.brokers.killAndAwaitFence(2);
        commitAtSource(Map.of(ORDERS, new OffsetAndMetadata(8)));
        eventually(() -> assertThat(offsets(copy).get(ORDERS).offset()).isEqualTo(8));
        copy.brokers.killAndAwaitFence(1);
        commitAtSource(Map.of(ORDERS, new OffsetAndMetadata(9)));
        clients(source).seek(JOBS, 17);
        sync();
        assertThat(offsets(copy)).isEqualTo(offsets(source));
    }

    private void queueBeginsAtTheSwitch() throws Exception {
        try (KafkaShareConsumer<String, String> member = clients(copy).member(JOBS, Map.of())) {
            List<String> values = new ArrayList<>();
            console = copy.console(2).logIn("{'user':'admin','password':'admin'}");
            eventually(() -> {
                member.poll(QueueClients.POLL).forEach(record -> values.add(record.value()));
                assertThat(console.get("topics/jobs/partitions/0").toString()).contains("hands out no records");
            });
            assertThat(values).isEmpty();
            order(new MirrorOrder.BeginSwitch("old", version(), "fence"));
            assertThat(sync().driver().busyShareGroups()).containsExactly(JOBS);
            order(new MirrorOrder.Step("old", version(), MirrorOrder.Kind.FORCE));
            eventually(() -> {
                member.poll(QueueClients.POLL).forEach(record -> values.add(record.value()));
                assertThat(values).isEqualTo(QueueClients.numbers(17, 20));
            });
        }
    }

    private Set<Errors> send(ConsumerGroupHeartbeatRequestData heartbeat) throws IOException {
        int port = copy.brokers
                .image()
                .broker(GroupClients.coordinatorOf(copy.brokers, "billing").leader())
                .endpoint("PLAINTEXT")
                .port();
        try (RawClient client = new RawClient(port)) {
            return client.call(new ConsumerGroupHeartbeatRequest.Builder(heartbeat).build())
                    .errorCounts()
                    .keySet();
        }
    }

    /** Returns the status once the driver has copied the source as it is now. */
    private MirrorStatus sync() {
        String token = UUID.randomUUID().toString();
        return await().atMost(BrokerCluster.PATIENCE)
                .until(
                        () -> Mappers.lenient()
                                .readValue(
                                        new OwnAdmin(copy.admin)
                                                .describe(MirrorStatus.RESOURCE + "?name=old&sync=" + token)
                                                .get(),
                                        MirrorStatus[].class)[0],
                        status -> status.driver() != null
                                && status.driver().synced().equals(token));
    }

    private void order(MirrorOrder order) throws Exception {
        new OwnAdmin(copy.admin)
                .order(OwnResource.MIRROR, order.verb(), Mappers.lenient().valueToTree(order))
                .get();
        copy.brokers.awaitSameMetadata();
    }

    private long version() {
        return copy.brokers.image().mirrors().named("old").version();
    }

    private void commitAtSource(Map<TopicPartition, OffsetAndMetadata> offsets) throws Exception {
        source.admin.alterConsumerGroupOffsets("billing", offsets).all().get();
    }

    private static Map<TopicPartition, OffsetAndMetadata> offsets(ConsoleCluster cluster) throws Exception {
        return cluster.admin
                .listConsumerGroupOffsets("billing")
                .partitionsToOffsetAndMetadata()
                .get();
    }

    private static QueueClients clients(ConsoleCluster cluster) {
        return new QueueClients(cluster.admin, Map.of("bootstrap.servers", cluster.brokers.bootstrap()));
    }

    private static void eventually(ThrowingRunnable check) {
        await().atMost(BrokerCluster.PATIENCE).pollInSameThread().untilAsserted(check);
    }
}
