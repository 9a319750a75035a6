package io.tidemark.broker.mirror.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.broker.core.mirror.driver.SourceCluster;
import io.tidemark.broker.core.mirror.driver.SourceCluster.Offset;
import io.tidemark.drill.run.SourceKafka;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.node.OwnAdmin;
import io.tidemark.server.BrokerCluster;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads the oldest and the newest Kafka as a user who may only read. */
@Tag("long")
class AdminSourceTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @ParameterizedTest
    @ValueSource(strings = {"2.8", "4.4"})
    @SuppressWarnings("removal") // A group without members has no other way to get its metadata.
    void readerSeesAllThatTheDriverCopies(String release, @TempDir Path root) throws Exception {
        try (SourceKafka kafka = new SourceKafka(release, 1, true, root.resolve("kafka"))) {
            kafka.up(settings -> {});
            Map<String, Object> keys = new HashMap<>(kafka.client("admin"));
            keys.put("transactional.id", "billing");
            try (Admin admin = Admin.create(keys);
                    var producer = new KafkaProducer<>(keys, new StringSerializer(), new StringSerializer());
                    AdminSource source = new AdminSource(() -> kafka.client("reader"))) {
                admin.createTopics(List.of(
                                new NewTopic("orders", 1, (short) 1).configs(Map.of("retention.ms", "7777777"))))
                        .all()
                        .get();
                producer.initTransactions();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("orders", "one")).get();
                admin.alterConsumerGroupOffsets("billing", Map.of(ORDERS, new OffsetAndMetadata(0)))
                        .all()
                        .get();
                producer.sendOffsetsToTransaction(
                        Map.of(ORDERS, new OffsetAndMetadata(1)), new ConsumerGroupMetadata("billing"));

                assertThat(source.clusterId())
                        .isEqualTo(admin.describeCluster().clusterId().get());
                assertThat(source.topics(any -> true).get("orders").ends()).containsExactly(new EpochAndOffset(0, 1));
                assertThat(source.settings(List.of("orders", "none")))
                        .hasSize(1)
                        .allSatisfy(
                                (name, settings) -> assertThat(settings.own()).containsExactly("retention.ms"));
                new OwnAdmin(admin)
                        .setForCluster("log.retention.bytes", 9_000_000)
                        .get();
                int broker =
                        admin.describeCluster().nodes().get().iterator().next().id();
                new OwnAdmin(admin)
                        .setForBroker(broker, "log.retention.bytes", 5_000)
                        .get();
                ConfigResource orders = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
                await().atMost(BrokerCluster.PATIENCE)
                        .until(() -> admin.describeConfigs(List.of(orders))
                                .all()
                                .get()
                                .get(orders)
                                .get("retention.bytes")
                                .value()
                                .equals("5000"));
                assertThat(source.settings(List.of("orders")).get("orders").values())
                        .as("W13")
                        .containsEntry("retention.bytes", "9000000");
                assertThat(source.acls()).anyMatch(acl -> acl.principal().equals("User:reader"));
                assertThat(source.users()).contains("app");
                assertThat(source.quotas()).isEmpty();
                assertThat(source.groupSettings().values()).allMatch(Map::isEmpty);
                await().atMost(BrokerCluster.PATIENCE)
                        .untilAsserted(() -> assertThat(offsets(source, false)).containsExactly(0L));
                assertThat(offsets(source, true)).containsExactly(Offset.UNSTABLE);
                producer.commitTransaction();
                await().atMost(BrokerCluster.PATIENCE)
                        .untilAsserted(() -> assertThat(offsets(source, true)).containsExactly(1L));
            }
        }
    }

    private static Stream<Long> offsets(AdminSource source, boolean markUnstable) {
        SourceCluster.Groups read = source.groups(markUnstable);
        assertThat(read.problems()).isEmpty();
        return read.groups().stream().flatMap(group -> group.offsets().stream()).map(Offset::offset);
    }
}
