package io.tidemark.broker.coordinator.share;

import static io.tidemark.broker.coordinator.share.QueueClients.commit;
import static io.tidemark.broker.coordinator.share.QueueClients.numbers;
import static io.tidemark.broker.coordinator.share.QueueClients.take;
import static io.tidemark.broker.coordinator.share.QueueClients.values;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.model.metadata.PartitionState;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.GroupClients;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Share groups whose partitions get other replicas or another leader. */
@Tag("cluster")
class QueueMovesTest {
    private static BrokerCluster cluster;
    private static List<String> disks;
    private static Admin admin;
    private static QueueClients clients;

    @BeforeAll
    static void start(@TempDir Path root) {
        disks = List.of(root.resolve("a").toString(), root.resolve("b").toString());
        cluster = new BrokerCluster(
                root,
                1,
                3,
                Map.of("offsets.topic.num.partitions", "3"),
                id -> id == 1 ? Map.of("log.dirs", String.join(",", disks)) : Map.of());
        admin = GroupClients.admin(cluster);
        clients = new QueueClients(admin, Map.of("bootstrap.servers", cluster.bootstrap()));
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
        assertThat(cluster.fatal()).isEmpty();
    }

    /** Broker 1 leads all partitions. The first one has the records. */
    private static void create(String queue, int partitions, int records) throws Exception {
        admin.createTopics(List.of(new NewTopic(
                        queue,
                        IntStream.range(0, partitions)
                                .boxed()
                                .collect(Collectors.toMap(index -> index, index -> List.of(1, 2, 3))))))
                .all()
                .get();
        clients.seek(queue, 0);
        clients.write(queue, numbers(0, records));
    }

    /** Begins a reassignment; without replicas it cancels one. */
    private static void order(String queue, Integer... replicas) throws Exception {
        admin.alterPartitionReassignments(Map.of(
                        new TopicPartition(queue, 0),
                        replicas.length == 0
                                ? Optional.empty()
                                : Optional.of(new NewPartitionReassignment(List.of(replicas)))))
                .all()
                .get();
    }

    private static void reassign(String queue, Integer... replicas) throws Exception {
        order(queue, replicas);
        await().atMost(BrokerCluster.PATIENCE)
                .until(() -> cluster.partition(queue, 0).replicas().equals(List.of(replicas))
                        && !cluster.partition(queue, 0).reassigning());
        cluster.awaitSameMetadata();
    }

    private static void moveLeadersLog(String queue, String disk) throws Exception {
        admin.alterReplicaLogDirs(Map.of(new TopicPartitionReplica(queue, 0, 1), disk))
                .all()
                .get();
        await().atMost(BrokerCluster.PATIENCE).until(() -> Files.exists(Path.of(disk, queue + "-0")));
    }

    @Test
    void q3_11_locksOutlastAllMovesThatKeepTheLeader() throws Exception {
        create("kept", 1, 6);
        clients.set(ConfigResource.Type.GROUP, "kept", "share.record.lock.duration.ms", "60000");
        cluster.awaitSameMetadata();
        try (KafkaShareConsumer<String, String> member = clients.member("kept", QueueClients.EXPLICIT)) {
            List<ConsumerRecord<String, String>> held = take(member, 6);
            reassign("kept", 1, 2);
            reassign("kept", 1, 3);
            for (String disk : disks) {
                moveLeadersLog("kept", disk);
            }
            cluster.stop(2);
            order("kept", 1, 2);
            order("kept");
            cluster.start(2);
            cluster.awaitSameMetadata();
            PartitionState moved = cluster.partition("kept", 0);
            assertThat(moved.replicas()).containsExactlyInAnyOrder(1, 3);
            assertThat(moved.leader()).isOne();
            assertThat(moved.leaderEpoch()).isGreaterThan(2);
            held.forEach(member::acknowledge);
            commit(member);

            clients.write("kept", List.of("next"));
            assertThat(values(take(member, 1))).containsExactly("next");
        }
        assertThat(clients.stored("kept").startOffset()).isEqualTo(6);
    }

    @Test
    void q6_7_newLeaderWritesTheLettersOfAGroupWithoutMembers() throws Exception {
        create("left", 12, 2);
        create("dlq.left", 1, 0);
        clients.set(ConfigResource.Type.GROUP, "left", "errors.deadletterqueue.topic.name", "dlq.left");
        clients.set(ConfigResource.Type.GROUP, "left", "errors.deadletterqueue.copy.record.enable", "true");
        cluster.awaitSameMetadata();
        try (KafkaShareConsumer<String, String> member = clients.member("left", QueueClients.EXPLICIT)) {
            take(member, 2).forEach(record -> member.acknowledge(record, AcknowledgeType.REJECT));
            commit(member);
        }
        cluster.stop(1);

        clients.set(ConfigResource.Type.TOPIC, "dlq.left", "errors.deadletterqueue.group.enable", "true");
        clients.awaitStart("left", 2);
        assertThat(values(clients.workOff("dlq.left", 2))).isEqualTo(numbers(0, 2));
        cluster.start(1);
        cluster.awaitSameMetadata();
    }
}
