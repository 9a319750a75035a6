package io.tidemark.broker.app;

import static io.tidemark.broker.app.QueueClients.commit;
import static io.tidemark.broker.app.QueueClients.numbers;
import static io.tidemark.broker.app.QueueClients.take;
import static io.tidemark.broker.app.QueueClients.values;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.model.metadata.PartitionState;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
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
    private static Admin admin;
    private static QueueClients clients;

    @BeforeAll
    static void start(@TempDir Path root) {
        cluster = new BrokerCluster(root, 1, 3, Map.of("offsets.topic.num.partitions", "3"));
        admin = GroupClients.admin(cluster);
        clients = new QueueClients(admin, Map.of("bootstrap.servers", cluster.bootstrap()));
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
        assertThat(cluster.fatal()).isEmpty();
    }

    private static void create(String queue, int records) throws Exception {
        admin.createTopics(List.of(new NewTopic(queue, Map.of(0, List.of(1, 2, 3)))))
                .all()
                .get();
        clients.seek(queue, 0);
        clients.write(queue, numbers(0, records));
    }

    private static PartitionState reassign(String queue, Integer... replicas) throws Exception {
        admin.alterPartitionReassignments(Map.of(
                        new TopicPartition(queue, 0), Optional.of(new NewPartitionReassignment(List.of(replicas)))))
                .all()
                .get();
        await().atMost(BrokerCluster.PATIENCE)
                .until(() -> cluster.partition(queue, 0).replicas().equals(List.of(replicas))
                        && !cluster.partition(queue, 0).reassigning());
        cluster.awaitSameMetadata();
        return cluster.partition(queue, 0);
    }

    private static void lead(String queue, Integer... replicas) throws Exception {
        reassign(queue, replicas);
        admin.electLeaders(ElectionType.PREFERRED, Set.of(new TopicPartition(queue, 0)))
                .partitions()
                .get();
        await().until(() -> cluster.partition(queue, 0).leader() == replicas[0]);
        cluster.awaitSameMetadata();
    }

    @Test
    void q3_11_locksOutlastReassignmentsThatKeepTheLeader() throws Exception {
        create("kept", 6);
        try (KafkaShareConsumer<String, String> member = clients.member("kept", QueueClients.EXPLICIT)) {
            List<ConsumerRecord<String, String>> held = take(member, 6);
            reassign("kept", 1, 2);
            PartitionState moved = reassign("kept", 1, 3);
            assertThat(moved.leader()).isOne();
            assertThat(moved.leaderEpoch()).isGreaterThan(1);
            held.forEach(member::acknowledge);
            commit(member);

            clients.write("kept", List.of("next"));
            assertThat(values(take(member, 1))).containsExactly("next");
        }
        assertThat(clients.stored("kept").startOffset()).isEqualTo(6);
    }

    @Test
    void q6_7_newLeaderWritesTheLettersOfAGroupWithoutMembers() throws Exception {
        create("left", 2);
        create("dlq.left", 0);
        clients.set(ConfigResource.Type.GROUP, "left", "errors.deadletterqueue.topic.name", "dlq.left");
        clients.set(ConfigResource.Type.GROUP, "left", "errors.deadletterqueue.copy.record.enable", "true");
        try (KafkaShareConsumer<String, String> member = clients.member("left", QueueClients.EXPLICIT)) {
            take(member, 2).forEach(record -> member.acknowledge(record, AcknowledgeType.REJECT));
            commit(member);
        }
        lead("left", 2, 1, 3);
        lead("left", 3, 1, 2);

        clients.set(ConfigResource.Type.TOPIC, "dlq.left", "errors.deadletterqueue.group.enable", "true");
        clients.awaitStart("left", 2);
        assertThat(values(clients.workOff("dlq.left", 2))).isEqualTo(numbers(0, 2));
    }
}
