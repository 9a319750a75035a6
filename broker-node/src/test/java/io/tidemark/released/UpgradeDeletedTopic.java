package io.tidemark.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.coordinator.share.QueueClients;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.node.OwnAdmin;
import io.tidemark.server.ProcessCluster;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/** A topic that one version deletes and another restores, with its id, records, settings and the offset of its group. */
record UpgradeDeletedTopic(QueueClients clients, String name, Uuid id) {
    private static final List<String> VALUES = QueueClients.numbers(0, 100);
    private static final OffsetAndMetadata COMMITTED = new OffsetAndMetadata(42, "before the deletion");
    private static final String RETENTION_MS = "123456789";

    /** Creates and fills the topic, commits an offset for a group of the same name, and deletes the topic. */
    static UpgradeDeletedTopic writeAndDelete(QueueClients clients, String name) throws Exception {
        Admin admin = clients.admin();
        NewTopic topic = new NewTopic(name, 1, (short) 3).configs(Map.of("retention.ms", RETENTION_MS));
        Uuid id = admin.createTopics(List.of(topic)).topicId(name).get();
        clients.write(name, VALUES);
        soon(() -> admin.alterConsumerGroupOffsets(name, Map.of(new TopicPartition(name, 0), COMMITTED))
                .all()
                .get());
        admin.deleteTopics(List.of(name)).all().get();
        return new UpgradeDeletedTopic(clients, name, id);
    }

    void restoreAndCheck() throws Exception {
        Admin admin = clients.admin();
        assertThat(admin.listTopics().names().get()).doesNotContain(name);
        new OwnAdmin(admin)
                .order(OwnResource.DELETED, OwnResource.RESTORE, id + " " + name)
                .get();
        TopicPartition partition = new TopicPartition(name, 0);
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, name);
        soon(() -> {
            var described = admin.describeTopics(List.of(name)).allTopicNames().get();
            assertThat(described.get(name).topicId()).isEqualTo(id);
            var settings = admin.describeConfigs(List.of(topic)).all().get();
            assertThat(settings.get(topic).get("retention.ms").value()).isEqualTo(RETENTION_MS);
        });
        Map<String, Object> member = new HashMap<>(clients.connection());
        member.putAll(Map.of("group.id", name, "enable.auto.commit", false));
        try (var consumer = new KafkaConsumer<>(member, new StringDeserializer(), new StringDeserializer())) {
            soon(() -> assertThat(consumer.committed(Set.of(partition))).containsEntry(partition, COMMITTED));
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            List<String> read = new ArrayList<>();
            soon(() -> {
                consumer.poll(QueueClients.POLL).forEach(record -> read.add(record.value()));
                assertThat(read).isEqualTo(VALUES);
            });
        }
    }

    /** The other brokers learn of a new or restored topic after the answer. */
    private static void soon(ThrowingRunnable assertion) {
        Awaitility.await()
                .atMost(ProcessCluster.PATIENCE)
                .pollInSameThread()
                .ignoreExceptionsMatching(e -> e.getCause() instanceof UnknownTopicOrPartitionException)
                .untilAsserted(assertion);
    }
}
