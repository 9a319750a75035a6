package io.tidemark.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.coordinator.share.QueueClients;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.GroupClients;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The daily tasks work, and their pages fit, with 10,000 partitions of a topic that has the longest name. */
@Tag("long")
class TasksOnManyPartitionsTest {
    private static final String TOPIC = "wide-" + "n".repeat(244);
    private static final int PARTITIONS = 10_000;

    @Test
    void groupsAreMovedAndDeletedAndTheTopicIsEmptied(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 3, Map.of());
                Admin admin = GroupClients.admin(cluster);
                Browser browser = new Browser(cluster.console(1))) {
            QueueClients clients = new QueueClients(admin, Map.of("bootstrap.servers", cluster.bootstrap()));
            ConsoleClient console = new ConsoleClient(cluster.console(1));
            admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1))).all().get();
            admin.alterConsumerGroupOffsets("billing", Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(0)))
                    .all()
                    .get();
            clients.seek(TOPIC, 0);
            browser.open("topics/" + TOPIC)
                    .click("Add partitions")
                    .type("partitions", PARTITIONS + "\n")
                    .shows("10,000");
            console.await(
                    "groups/billing/seek?to=start",
                    effect -> assertThat(effect.path("partitions").asInt()).isEqualTo(PARTITIONS));
            try (KafkaProducer<String, String> producer = clients.producer(Map.of())) {
                for (int partition = 0; partition < PARTITIONS; partition += 100) {
                    producer.send(new ProducerRecord<>(TOPIC, partition, "key", "value"));
                }
            }
            console.call("POST", "groups/billing/seek", "{'to':'start','confirm':'billing'}")
                    .ok();
            browser.open("groups/billing")
                    .shows("of 10,000")
                    .fits("many-group")
                    .click("Skip")
                    .shows("will never get")
                    .fits("many-skip")
                    .type("confirm", "billing\n")
                    .shows("skipped offset 0");
            browser.click("Delete").type("confirm", "billing\n").shows("deleted the group billing");
            assertThat(admin.listConsumerGroupOffsets("billing")
                            .partitionsToOffsetAndMetadata()
                            .get())
                    .isEmpty();

            clients.set(ConfigResource.Type.GROUP, TOPIC, "share.auto.offset.reset", "earliest");
            try (KafkaShareConsumer<String, String> member = clients.member(TOPIC, Map.of())) {
                QueueClients.take(member, 30);
                browser.open("groups/" + TOPIC)
                        .shows("Lock ends in", "of 10,000")
                        .fits("many-queue");
            }
            browser.open("topics/" + TOPIC)
                    .click("Empty")
                    .fits("many-empty")
                    .type("confirm", TOPIC + "\n")
                    .shows("emptied the topic");
            assertThat(console.records(TOPIC, "from=start")).isEmpty();
            assertThat(browser.errors()).isEmpty();
        }
    }
}
