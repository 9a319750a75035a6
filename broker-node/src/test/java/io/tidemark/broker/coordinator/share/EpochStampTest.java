package io.tidemark.broker.coordinator.share;

import static io.tidemark.broker.coordinator.share.QueueClients.numbers;
import static io.tidemark.broker.coordinator.share.QueueClients.values;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.server.BrokerCluster;
import io.tidemark.server.TieredCluster;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.coordinator.share.ShareCoordinatorRecordSerde;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class EpochStampTest {
    private static final String STAMP = "firstOffset=" + EpochStamp.FIRST_OFFSET;

    @Test
    void q4_16_kafkaReadsAStampedState(@TempDir Path root) throws Exception {
        Map<String, String> oneBroker = Map.of(
                "offsets.topic.num.partitions", "1",
                "offsets.topic.replication.factor", "1",
                "share.coordinator.state.topic.num.partitions", "1",
                "share.coordinator.state.topic.replication.factor", "1",
                "share.coordinator.state.topic.min.isr", "1");
        try (TieredCluster cluster = new TieredCluster(root, tier -> new BrokerCluster(root, 1, 1, oneBroker))) {
            QueueClients clients = new QueueClients(
                    cluster.admin(),
                    Map.of("bootstrap.servers", cluster.brokers().bootstrap()));
            cluster.create("jobs", Map.of("remote.storage.enable", "false"), 1);
            clients.write("jobs", numbers(0, 5));
            clients.seek("jobs", 1_000);
            try (KafkaShareConsumer<String, String> member = clients.member("jobs", Map.of())) {
                await().atMost(BrokerCluster.PATIENCE)
                        .pollInSameThread()
                        .until(() -> member.poll(QueueClients.POLL).isEmpty()
                                && clients.stored("jobs").startOffset() == 5);
            }
            clients.write("jobs", numbers(5, 10));
            assertThat(values(clients.workOff("jobs", 5))).isEqualTo(numbers(5, 10));
            assertThat(statesAsKafkaReadsThem(cluster)).contains("startOffset=10", STAMP);

            clients.write("jobs", numbers(10, 13));
            assertThat(clients.stored("jobs").lag()).contains(3L);
            assertThat(values(clients.workOff("jobs", 3))).isEqualTo(numbers(10, 13));
        }
    }

    private static String statesAsKafkaReadsThem(TieredCluster cluster) {
        ShareCoordinatorRecordSerde serde = new ShareCoordinatorRecordSerde();
        return cluster.read(new TopicPartition(Topic.SHARE_GROUP_STATE_TOPIC_NAME, 0), 0).stream()
                .map(record -> serde.deserialize(ByteBuffer.wrap(record.key()), ByteBuffer.wrap(record.value())))
                .map(String::valueOf)
                .collect(Collectors.joining("\n"));
    }
}
