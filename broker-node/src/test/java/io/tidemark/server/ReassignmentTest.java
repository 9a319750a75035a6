package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.model.metadata.PartitionState;
import io.tidemark.node.NodeFacts;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.NoReassignmentInProgressException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Partitions move to other brokers while they are written and read, and a move can be cancelled. */
@Tag("cluster")
class ReassignmentTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @Test
    void partitionMovesWithEveryRecord(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 4, Map.of("log.durability", "fsync"));
                Admin admin = GroupClients.admin(cluster)) {
            admin.createTopics(List.of(new NewTopic("orders", Map.of(0, List.of(1, 2, 3)))))
                    .all()
                    .get();
            cluster.awaitIsr("orders", 0, 3);
            GroupClients.produce(cluster, "orders", 1, 0, 100);
            reassign(admin, 4, 2);
            PartitionState moved = settled(cluster, admin);
            assertThat(moved.replicas()).containsExactly(4, 2);
            assertThat(moved.isr()).containsExactlyInAnyOrder(4, 2);
            assertThat(moved.leader()).isEqualTo(4);
            assertThat(Scrape.sum(ports(cluster), "kafka_server_brokertopicmetrics_reassignmentbytesin_total"))
                    .isPositive();
            assertThat(Scrape.sum(ports(cluster), "kafka_server_brokertopicmetrics_reassignmentbytesout_total"))
                    .isPositive()
                    .isLessThan(
                            Scrape.sum(ports(cluster), "kafka_server_brokertopicmetrics_replicationbytesout_total"));
            GroupClients.produce(cluster, "orders", 1, 100, 200);
            assertThat(count(cluster)).isEqualTo(200);
            for (int gone : List.of(1, 3)) {
                Awaitility.await()
                        .atMost(BrokerCluster.PATIENCE)
                        .untilAsserted(() -> assertThat(logsOf(cluster, gone)).isEmpty());
            }
            assertThat(logsOf(cluster, 4)).isNotEmpty();
            throttled(cluster, admin);
            calledBack(cluster, admin);
        }
    }

    private static List<Integer> ports(BrokerCluster cluster) {
        return IntStream.rangeClosed(1, 4).map(cluster::healthPort).boxed().toList();
    }

    /**
     * R4.23: with a rate of 0 at the leader or at the follower nothing is copied, while members of the ISR continue.
     */
    private void throttled(BrokerCluster cluster, Admin admin) throws Exception {
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
        set(admin, topic, "leader.replication.throttled.replicas", "0:4,0:2");
        set(admin, topic, "follower.replication.throttled.replicas", "0:1");
        copiesOnlyWithoutRate(cluster, admin, 4, "leader.replication.throttled.rate", 1);
        copiesOnlyWithoutRate(cluster, admin, 1, "follower.replication.throttled.rate", 1);
        set(admin, topic, "follower.replication.throttled.replicas", "*");
    }

    private void copiesOnlyWithoutRate(BrokerCluster cluster, Admin admin, int throttled, String key, int target)
            throws Exception {
        ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(throttled));
        set(admin, broker, key, "0");
        reassign(admin, 4, 2, target);
        cluster.awaitSameMetadata();
        Awaitility.await()
                .atMost(BrokerCluster.PATIENCE)
                .untilAsserted(() -> assertThat(logsOf(cluster, target)).isNotEmpty());
        GroupClients.produce(cluster, "orders", 1, 0, 100);
        assertThat(cluster.partition("orders", 0).isr()).containsExactlyInAnyOrder(4, 2);
        assertThat(bytesOf(cluster, target)).isZero();
        NodeFacts leader = NodeFacts.parse(
                Scrape.get(cluster.healthPort(4), NodeFacts.PATH).body());
        assertThat(leader.dataBytes()).isPositive();
        assertThat(leader.copies()).singleElement().satisfies(copy -> {
            assertThat(copy).isEqualTo(new NodeFacts.Copy("orders-0", target, 0, copy.records()));
            assertThat(copy.records()).isGreaterThanOrEqualTo(300);
        });
        set(admin, broker, key, null);
        assertThat(settled(cluster, admin).isr()).containsExactlyInAnyOrder(4, 2, target);
        assertThat(bytesOf(cluster, target)).isPositive();
        reassign(admin, 4, 2);
        settled(cluster, admin);
        Awaitility.await()
                .atMost(BrokerCluster.PATIENCE)
                .untilAsserted(() -> assertThat(logsOf(cluster, target)).isEmpty());
    }

    private static void set(Admin admin, ConfigResource resource, String key, String value) throws Exception {
        AlterConfigOp.OpType kind = value == null ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET;
        admin.incrementalAlterConfigs(Map.of(resource, List.of(new AlterConfigOp(new ConfigEntry(key, value), kind))))
                .all()
                .get();
    }

    private static long bytesOf(BrokerCluster cluster, int broker) throws Exception {
        try (Stream<Path> files = Files.walk(cluster.directory(broker))) {
            return files.filter(file -> file.toString().contains("orders-0")
                            && file.toString().endsWith(".log"))
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }

    /** The target is a broker that does not run, so the move cannot complete. */
    private void calledBack(BrokerCluster cluster, Admin admin) throws Exception {
        cluster.stop(3);
        reassign(admin, 4, 3);
        cluster.awaitSameMetadata();
        assertThat(admin.listPartitionReassignments().reassignments().get()).hasEntrySatisfying(ORDERS, move -> {
            assertThat(move.replicas()).containsExactly(4, 3, 2);
            assertThat(move.addingReplicas()).containsExactly(3);
            assertThat(move.removingReplicas()).containsExactly(2);
        });
        admin.alterPartitionReassignments(Map.of(ORDERS, Optional.empty()))
                .all()
                .get();
        PartitionState back = settled(cluster, admin);
        assertThat(back.replicas()).containsExactly(4, 2);
        assertThatThrownBy(() -> admin.alterPartitionReassignments(Map.of(ORDERS, Optional.empty()))
                        .all()
                        .get())
                .hasCauseInstanceOf(NoReassignmentInProgressException.class);
        GroupClients.produce(cluster, "orders", 1, 200, 210);
        assertThat(count(cluster)).isEqualTo(410);
    }

    private static void reassign(Admin admin, Integer... target) throws Exception {
        admin.alterPartitionReassignments(Map.of(ORDERS, Optional.of(new NewPartitionReassignment(List.of(target)))))
                .all()
                .get();
    }

    private static PartitionState settled(BrokerCluster cluster, Admin admin) {
        // A broker that has not heard of the reassignment yet would list none.
        cluster.awaitSameMetadata();
        Awaitility.await()
                .atMost(BrokerCluster.PATIENCE)
                .until(() -> admin.listPartitionReassignments(Set.of(ORDERS))
                        .reassignments()
                        .get()
                        .isEmpty());
        return cluster.partition("orders", 0);
    }

    private static int count(BrokerCluster cluster) {
        try (KafkaConsumer<String, String> consumer = GroupClients.consumer(cluster, "classic", "g", "earliest")) {
            consumer.assign(List.of(ORDERS));
            consumer.seekToBeginning(List.of(ORDERS));
            long end = consumer.endOffsets(List.of(ORDERS)).get(ORDERS);
            int[] count = new int[1];
            Awaitility.await().atMost(BrokerCluster.PATIENCE).until(() -> {
                count[0] += consumer.poll(Duration.ofMillis(100)).count();
                return consumer.position(ORDERS) >= end;
            });
            return count[0];
        }
    }

    /** Returns the files and directories of a broker that belong to the topic. */
    private static List<String> logsOf(BrokerCluster cluster, int broker) throws Exception {
        List<String> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(cluster.directory(broker))) {
            files.filter(file -> file.getFileName().toString().startsWith("orders-0"))
                    .forEach(file -> found.add(file.toString()));
        } catch (UncheckedIOException e) {
            found.add(e.toString()); // it is being deleted, so check again
        }
        return found;
    }
}
