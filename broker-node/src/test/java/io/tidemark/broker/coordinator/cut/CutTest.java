package io.tidemark.broker.coordinator.cut;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tidemark.broker.coordinator.share.QueueClients;
import io.tidemark.model.Cut;
import io.tidemark.model.PartitionId;
import io.tidemark.server.AuthorizedCluster;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.GroupClients;
import io.tidemark.tool.backup.CutCall;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Takes cuts of real brokers as the backup tool does (W4, W5). */
@Tag("long")
class CutTest {
    @TempDir
    Path root;

    /** A coordinator that is still loading may outlast the attempts on a slow machine. */
    private static Cut awaitAtomic(Admin admin) {
        return await().atMost(BrokerCluster.PATIENCE).until(() -> CutCall.take(admin), Cut::atomic);
    }

    /** Takes cuts two at a time, while two producers commit. */
    private static void cutBesideTransactions(QueueClients clients) throws Exception {
        clients.admin()
                .createTopics(Stream.of("a", "b")
                        .map(name -> new NewTopic(name, CountingProducer.PARTITIONS, (short) 3))
                        .toList())
                .all()
                .get();
        try (CountingProducer one = new CountingProducer(clients, "a");
                CountingProducer other = new CountingProducer(clients, "b");
                Admin second = Admin.create(clients.connection())) {
            other.awaitCommit();
            for (int round = 0; round < 15; round++) {
                long acknowledged = one.awaitCommit();
                CompletableFuture<Cut> rival = CompletableFuture.supplyAsync(() -> awaitAtomic(second));
                for (Cut cut : List.of(awaitAtomic(clients.admin()), rival.get())) {
                    assertThat(one.countIn(cut)).isGreaterThanOrEqualTo(acknowledged);
                    assertThat(other.countIn(cut)).isPositive();
                }
            }
        }
    }

    @Test
    void securedClusterGivesWholeTransactionsToUsersWithAlter() throws Exception {
        try (AuthorizedCluster cluster = new AuthorizedCluster(root, 3);
                Admin viewer = Admin.create(cluster.client("viewer"));
                Admin backup = Admin.create(cluster.client("backup"))) {
            cluster.admin()
                    .createAcls(List.of(
                            onCluster("viewer", AclOperation.DESCRIBE), onCluster("backup", AclOperation.ALTER)))
                    .all()
                    .get();

            cutBesideTransactions(new QueueClients(cluster.admin(), cluster.client(AuthorizedCluster.ADMIN)));

            assertThat(awaitAtomic(backup).offsets()).hasSize(2);
            assertThatThrownBy(() -> CutCall.take(viewer)).hasMessageContaining("needs ALTER on the cluster");
        }
    }

    private static AclBinding onCluster(String user, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(ResourceType.CLUSTER, Resource.CLUSTER_NAME, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
    }

    @Test
    void cutHasAllKindsOfOffsetsAndSurvivesADeadBroker() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 3, Map.of("transaction.version", "1"));
                Admin admin = GroupClients.admin(cluster)) {
            QueueClients clients = new QueueClients(admin, Map.of("bootstrap.servers", cluster.bootstrap()));
            admin.createTopics(List.of(new NewTopic("single", Map.of(0, List.of(3)))))
                    .all()
                    .get();
            PartitionId single = cluster.awaitIsr("single", 0, 1).id();
            clients.write("single", QueueClients.numbers(0, 10));
            assertThat(awaitAtomic(admin).ends()).containsExactly(new Cut.End(single, 0, 0, 10, 0));
            assertThat(cluster.image().topics())
                    .as("a cut creates no internal topic")
                    .hasSize(1);

            String longest = "ü".repeat(Short.MAX_VALUE / 2);
            commit(admin, longest, 7);
            commit(admin, "beyond", 99);
            clients.seek("single", 4);
            assertThat(awaitAtomic(admin).offsets())
                    .containsExactlyInAnyOrder(
                            new Cut.GroupOffsets(
                                    longest, false, single.topicId(), List.of(new Cut.Offset(0, 7, 0, "note"))),
                            new Cut.GroupOffsets(
                                    "beyond", false, single.topicId(), List.of(new Cut.Offset(0, 10, -1, "note"))),
                            new Cut.GroupOffsets(
                                    "single", true, single.topicId(), List.of(new Cut.Offset(0, 4, -1, ""))));

            cutBesideTransactions(clients);

            cluster.killAndAwaitFence(3);
            await().atMost(BrokerCluster.PATIENCE).untilAsserted(() -> {
                Cut partial = CutCall.take(admin);
                assertThat(partial.unreadable()).containsExactly(new Cut.Unreadable(single, "it has no leader"));
                assertThat(partial.offsets())
                        .extracting(Cut.GroupOffsets::group)
                        .contains("a", "b", "beyond");
                assertThat(partial.ends()).hasSize(2 * CountingProducer.PARTITIONS);
            });

            cluster.start(3);
            Cut whole = awaitAtomic(admin);
            assertThat(whole.ends())
                    .contains(new Cut.End(single, cluster.partition("single", 0).leaderEpoch(), 0, 10, 0));
            assertThat(whole.offsets()).hasSize(5);
        }
    }

    private static void commit(Admin admin, String group, long offset) throws Exception {
        admin.alterConsumerGroupOffsets(
                        group,
                        Map.of(new TopicPartition("single", 0), new OffsetAndMetadata(offset, Optional.of(0), "note")))
                .all()
                .get();
    }
}
