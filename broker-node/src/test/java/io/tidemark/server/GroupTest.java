package io.tidemark.server;

import static io.tidemark.server.GroupClients.coordinatorOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.server.GroupClients.Member;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Consumer groups of both protocols with unmodified clients, over the faults a group is to outlive. */
@Tag("long")
class GroupTest {
    private static final String TOPIC = "orders";
    private static final String OFFSETS = "__consumer_offsets";
    private static final int PARTITIONS = 6;

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void aGroupSharesItsPartitionsAndOutlivesItsCoordinator(String protocol, @TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 3, Map.of())) {
            GroupClients.createTopic(cluster, TOPIC, PARTITIONS, 3);
            GroupClients.produce(cluster, TOPIC, PARTITIONS, 0, 60);
            List<Member> members = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                members.add(new Member(cluster, protocol, "g", TOPIC, "earliest"));
            }
            awaitShared(members);
            awaitRead(members, 60);
            awaitCommitted(cluster, protocol, 10);

            int coordinator = coordinatorOf(cluster, "g").leader();
            cluster.kill(coordinator);
            GroupClients.produce(cluster, TOPIC, PARTITIONS, 60, 120);
            awaitRead(members, 120);
            awaitCommitted(cluster, protocol, 20);
            assertThat(coordinatorOf(cluster, "g").leader()).isNotEqualTo(coordinator);
            // Each was read once: what was committed before the coordinator was lost was not read again.
            assertThat(members.stream().flatMap(member -> member.values.stream()))
                    .containsExactlyInAnyOrderElementsOf(values(0, 120));

            members.get(2).close();
            awaitShared(members.subList(0, 2));
            for (Member member : members) {
                member.close();
            }
            assertThat(cluster.fatal()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void committedOffsetsOutliveAllBrokers(String protocol, @TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 3, Map.of())) {
            GroupClients.createTopic(cluster, TOPIC, PARTITIONS, 3);
            GroupClients.produce(cluster, TOPIC, PARTITIONS, 0, 60);
            try (Member member = new Member(cluster, protocol, "g", TOPIC, "earliest")) {
                awaitRead(List.of(member), 60);
                awaitCommitted(cluster, protocol, 10);
            }
            Map<TopicPartition, OffsetAndMetadata> before =
                    GroupClients.committed(cluster, protocol, "g", TOPIC, PARTITIONS);
            assertThat(before.values()).allSatisfy(offset -> {
                assertThat(offset.leaderEpoch()).isPresent();
                assertThat(offset.metadata()).isEqualTo("note");
            });
            for (int id = 1; id <= 3; id++) {
                cluster.stop(id);
            }
            for (int id = 3; id >= 1; id--) {
                cluster.start(id);
            }
            assertThat(GroupClients.committed(cluster, protocol, "g", TOPIC, PARTITIONS))
                    .isEqualTo(before);
            GroupClients.produce(cluster, TOPIC, PARTITIONS, 60, 66);
            try (Member member = new Member(cluster, protocol, "g", TOPIC, "none")) {
                awaitRead(List.of(member), 6);
                assertThat(member.values).containsExactlyInAnyOrderElementsOf(values(60, 66));
            }
        }
    }

    @Test
    void offsetsTopicMayBeCreatedAgainWithMorePartitions(@TempDir Path root) throws Exception {
        Map<TopicPartition, OffsetAndMetadata> offsets = Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(5));
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 1, single())) {
            GroupClients.createTopic(cluster, TOPIC, 1, 1);
            try (Admin admin = GroupClients.admin(cluster)) {
                admin.alterConsumerGroupOffsets("g", offsets).all().get();
                admin.deleteTopics(List.of(OFFSETS)).all().get();
                GroupClients.createTopic(cluster, OFFSETS, 70, 1);
                admin.alterConsumerGroupOffsets("g", offsets).all().get();
            }
            cluster.stop(1);
            cluster.start(1);
            try (Admin admin = GroupClients.admin(cluster)) {
                assertThat(admin.listConsumerGroupOffsets("g")
                                .partitionsToOffsetAndMetadata()
                                .get())
                        .isEqualTo(offsets);
            }
            assertThat(cluster.fatal()).isEmpty();
        }
    }

    @Test
    void groupsAreListedDescribedAndDeleted(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 1, single());
                Admin admin = GroupClients.admin(cluster)) {
            assertThat(admin.listGroups().all().get()).isEmpty();
            assertThat(cluster.image().topic(OFFSETS)).isNull();
            GroupClients.createTopic(cluster, TOPIC, PARTITIONS, 1);
            GroupClients.produce(cluster, TOPIC, PARTITIONS, 0, 12);
            for (String protocol : List.of("classic", "consumer")) {
                try (Member member = new Member(cluster, protocol, protocol, TOPIC, "earliest")) {
                    awaitRead(List.of(member), 12);
                    ConsumerGroupDescription described = describe(admin, protocol);
                    assertThat(described.groupState()).isEqualTo(GroupState.STABLE);
                    assertThat(described.coordinator().id()).isEqualTo(1);
                    assertThat(described.members()).hasSize(1);
                    assertThat(described
                                    .members()
                                    .iterator()
                                    .next()
                                    .assignment()
                                    .topicPartitions())
                            .hasSize(PARTITIONS);
                    assertFailsWith(
                            () -> admin.deleteConsumerGroups(List.of(protocol))
                                    .all()
                                    .get(),
                            GroupNotEmptyException.class);
                }
                assertThat(describe(admin, protocol).groupState()).isEqualTo(GroupState.EMPTY);
            }
            assertThat(admin.listGroups().all().get().stream().map(GroupListing::groupId))
                    .containsExactlyInAnyOrder("classic", "consumer");

            TopicPartition first = new TopicPartition(TOPIC, 0);
            admin.alterConsumerGroupOffsets("classic", Map.of(first, new OffsetAndMetadata(1)))
                    .all()
                    .get();
            assertThat(offsets(admin, "classic").get(first).offset()).isEqualTo(1);
            admin.deleteConsumerGroupOffsets("classic", Set.of(first)).all().get();
            assertThat(offsets(admin, "classic")).hasSize(PARTITIONS - 1).doesNotContainKey(first);

            admin.deleteConsumerGroups(List.of("classic", "consumer")).all().get();
            assertThat(admin.listGroups().all().get()).isEmpty();
            assertFailsWith(() -> describe(admin, "classic"), GroupIdNotFoundException.class);
        }
    }

    /** The coordinator gives up the offsets of a topic that is deleted, also while other groups go on. */
    @Test
    void offsetsOfADeletedTopicGoWithIt(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 1, single());
                Admin admin = GroupClients.admin(cluster)) {
            GroupClients.createTopic(cluster, TOPIC, 1, 1);
            GroupClients.createTopic(cluster, "other", 1, 1);
            TopicPartition kept = new TopicPartition("other", 0);
            admin.alterConsumerGroupOffsets(
                            "g",
                            Map.of(
                                    new TopicPartition(TOPIC, 0),
                                    new OffsetAndMetadata(0),
                                    kept,
                                    new OffsetAndMetadata(0)))
                    .all()
                    .get();
            admin.deleteTopics(List.of(TOPIC)).all().get();
            Awaitility.await()
                    .atMost(BrokerCluster.PATIENCE)
                    .until(() -> offsets(admin, "g").keySet().equals(Set.of(kept)));
        }
    }

    /** Nobody removes the offsets of a topic that is deleted while their coordinator is dead, so the next one has to. */
    @Test
    void aNewTopicInheritsNoOffsetsOfADeletedOne(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 2, single())) {
            TopicPartition anew = new TopicPartition(TOPIC, 0);
            TopicPartition gone = new TopicPartition("gone", 0);
            TopicPartition kept = new TopicPartition("kept", 0);
            for (TopicPartition partition : List.of(anew, gone, kept)) {
                GroupClients.createTopic(cluster, partition.topic(), 1, 2);
            }
            OffsetAndMetadata five = new OffsetAndMetadata(5);
            try (Admin admin = GroupClients.admin(cluster)) {
                admin.alterConsumerGroupOffsets("g", Map.of(anew, five, gone, five, kept, five))
                        .all()
                        .get();
            }
            int coordinator = coordinatorOf(cluster, "g").leader();
            cluster.kill(coordinator);
            try (Admin admin = GroupClients.admin(cluster)) {
                // Otherwise the new topic may be placed on the broker that was killed.
                Awaitility.await("the killed broker is fenced")
                        .atMost(BrokerCluster.PATIENCE)
                        .until(() -> admin.describeCluster().nodes().get().stream()
                                .noneMatch(node -> node.id() == coordinator));
                admin.deleteTopics(List.of(anew.topic(), gone.topic())).all().get();
                GroupClients.createTopic(cluster, anew.topic(), 1, 1);
            }
            cluster.start(coordinator);
            try (Admin admin = GroupClients.admin(cluster)) {
                assertThat(offsets(admin, "g")).containsOnlyKeys(kept);
            }
        }
    }

    /** Below the min ISR the coordinator cannot remove them. */
    @Test
    void offsetsThatCannotBeRemovedAreNotGivenToANewTopic(@TempDir Path root) throws Exception {
        Map<String, String> config = single();
        config.put("offsets.topic.replication.factor", "2");
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 2, config)) {
            GroupClients.createTopic(cluster, TOPIC, 1, 2);
            TopicPartition partition = new TopicPartition(TOPIC, 0);
            try (Admin admin = GroupClients.admin(cluster)) {
                admin.alterConsumerGroupOffsets("g", Map.of(partition, new OffsetAndMetadata(5)))
                        .all()
                        .get();
                ConfigResource offsets = new ConfigResource(ConfigResource.Type.TOPIC, OFFSETS);
                AlterConfigOp two =
                        new AlterConfigOp(new ConfigEntry("min.insync.replicas", "2"), AlterConfigOp.OpType.SET);
                admin.incrementalAlterConfigs(Map.of(offsets, List.of(two)))
                        .all()
                        .get();
            }
            cluster.kill(3 - coordinatorOf(cluster, "g").leader());
            cluster.awaitIsr(OFFSETS, GroupClients.offsetsPartition(cluster, "g"), 1);
            try (Admin admin = GroupClients.admin(cluster)) {
                admin.deleteTopics(List.of(TOPIC)).all().get();
                GroupClients.createTopic(cluster, TOPIC, 1, 1);
                assertThat(offsets(admin, "g")).isEmpty();
            }
            assertThat(GroupClients.committed(cluster, "classic", "g", TOPIC, 1))
                    .containsEntry(partition, null);
        }
    }

    @Test
    void clientsDoNotWriteToTheOffsets(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 1, single());
                Admin admin = GroupClients.admin(cluster)) {
            GroupClients.createTopic(cluster, TOPIC, 1, 1);
            TopicPartition partition = new TopicPartition(TOPIC, 0);
            admin.alterConsumerGroupOffsets("g", Map.of(partition, new OffsetAndMetadata(5)))
                    .all()
                    .get();
            assertThat(admin.describeTopics(List.of(OFFSETS))
                            .allTopicNames()
                            .get()
                            .get(OFFSETS)
                            .isInternal())
                    .isTrue();
            try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                    Map.of("bootstrap.servers", cluster.bootstrap()), new StringSerializer(), new StringSerializer())) {
                assertFailsWith(
                        () -> producer.send(new ProducerRecord<>(OFFSETS, 0, "key", "value"))
                                .get(),
                        InvalidTopicException.class);
            }
            assertThat(offsets(admin, "g").get(partition).offset()).isEqualTo(5);
        }
    }

    private static Map<String, String> single() {
        Map<String, String> config = new java.util.HashMap<>();
        config.put("offsets.topic.replication.factor", "1");
        return config;
    }

    private interface Attempt {
        void run() throws Exception;
    }

    private static void assertFailsWith(Attempt attempt, Class<? extends Exception> expected) {
        assertThatThrownBy(attempt::run).isInstanceOf(ExecutionException.class).hasCauseInstanceOf(expected);
    }

    private static ConsumerGroupDescription describe(Admin admin, String group) throws Exception {
        return admin.describeConsumerGroups(List.of(group)).all().get().get(group);
    }

    private static Map<TopicPartition, OffsetAndMetadata> offsets(Admin admin, String group) throws Exception {
        return admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get();
    }

    private static List<String> values(int from, int to) {
        return IntStream.range(from, to).mapToObj(String::valueOf).toList();
    }

    private static void awaitShared(List<Member> members) {
        Awaitility.await("each member has its share")
                .atMost(BrokerCluster.PATIENCE)
                .until(() ->
                        members.stream().allMatch(member -> member.assigned().size() == PARTITIONS / members.size()));
    }

    private static void awaitRead(List<Member> members, int count) {
        Awaitility.await(count + " records read").atMost(BrokerCluster.PATIENCE).until(() -> {
            members.forEach(member -> assertThat(member.failure.get()).isNull());
            return members.stream()
                            .flatMap(member -> member.values.stream())
                            .distinct()
                            .count()
                    >= count;
        });
    }

    private static void awaitCommitted(BrokerCluster cluster, String protocol, long offset) {
        Awaitility.await("all committed")
                .atMost(BrokerCluster.PATIENCE)
                .until(() -> GroupClients.committed(cluster, protocol, "g", TOPIC, PARTITIONS).values().stream()
                        .allMatch(committed -> committed != null && committed.offset() == offset));
    }
}
