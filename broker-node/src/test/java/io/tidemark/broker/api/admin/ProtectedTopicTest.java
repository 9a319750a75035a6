package io.tidemark.broker.api.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.coordinator.share.QueueClients;
import io.tidemark.model.metadata.Protection;
import io.tidemark.node.KafkaIds;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.GroupClients;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a topic with {@code deletion.protection} keeps its records and the broker's configured retention. */
@Tag("cluster")
class ProtectedTopicTest {
    @ParameterizedTest
    @CsvSource({"2, 7200000", "-1, -1"})
    void keepsTheRetentionOfTheBrokersFileAndItsRecords(String hours, String ms, @TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 1, Map.of("log.retention.hours", hours));
                Admin admin = GroupClients.admin(cluster)) {
            QueueClients clients = new QueueClients(admin, Map.of());
            admin.createTopics(List.of(
                            new NewTopic("later", 1, (short) 1),
                            new NewTopic("born", 1, (short) 1).configs(Map.of(Protection.KEY, "true"))))
                    .all()
                    .get();
            clients.set(ConfigResource.Type.TOPIC, "later", Protection.KEY, "true");
            clients.set(ConfigResource.Type.BROKER, "", "log.retention.ms", "1");
            for (String topic : List.of("later", "born")) {
                ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
                Config settings =
                        admin.describeConfigs(List.of(resource)).all().get().get(resource);
                assertThat(settings.get("retention.ms").value()).isEqualTo(ms);
                assertThat(settings.get(Protection.KEY).value()).isEqualTo("true");
                assertThat(List.<Future<?>>of(
                                admin.deleteTopics(List.of(topic)).all(),
                                admin.deleteTopics(TopicCollection.ofTopicIds(List.of(KafkaIds.uuid(
                                                cluster.image().topic(topic).id()))))
                                        .all(),
                                admin.deleteRecords(
                                                Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(-1)))
                                        .all()))
                        .allSatisfy(refused ->
                                assertThatThrownBy(refused::get).hasCauseInstanceOf(PolicyViolationException.class));

                clients.set(ConfigResource.Type.TOPIC, topic, Protection.KEY, "false");
                admin.deleteTopics(List.of(topic)).all().get();
            }
        }
    }
}
