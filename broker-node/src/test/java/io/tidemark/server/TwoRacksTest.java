package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.console.ConsoleClient;
import io.tidemark.model.metadata.RackSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real brokers in east (1, 2) and west (3, 4) serve a real client while west is lost and returns. */
@Tag("cluster")
class TwoRacksTest {
    private static final String TOPIC = "orders";

    @Test
    void writesWaitForTheWaiverAndAreProtectedAgainWhenTheRackReturns(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster =
                        new BrokerCluster(root, 1, 4, Map.of(), id -> Map.of("broker.rack", id < 3 ? "east" : "west"));
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()));
                KafkaProducer<String, String> producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", cluster.bootstrap(), "enable.idempotence", "false", "retries", "0"),
                        new StringSerializer(),
                        new StringSerializer())) {
            NewTopic topic = new NewTopic(TOPIC, Map.of(0, List.of(1, 2, 3, 4)))
                    .configs(Map.of("min.insync.replicas", "2", RackSettings.MIN, "2"));
            admin.createTopics(List.of(topic)).all().get();
            cluster.awaitIsr(TOPIC, 0, 4);
            ThrowingCallable write =
                    () -> producer.send(new ProducerRecord<>(TOPIC, "value")).get();
            assertThatCode(write).doesNotThrowAnyException();
            assertThat(Scrape.get(cluster.healthPort(1), "/metrics").body())
                    .containsPattern("tidemark_rack_bytes_total\\{to=\"west\",kind=\"follower\"} [1-9]");
            ConsoleClient console = new ConsoleClient(cluster.console(1));
            console.await("racks", page -> assertThat(page.toString()).contains("the ISR waits until west is back"));

            cluster.killAndAwaitFence(3);
            cluster.killAndAwaitFence(4);
            cluster.awaitSameMetadata();
            await(() -> assertThatThrownBy(write)
                    .hasCauseInstanceOf(NotEnoughReplicasException.class)
                    .hasMessageContaining("only in east"));

            AlterConfigOp waive = new AlterConfigOp(new ConfigEntry(RackSettings.WAIVE, "0"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, TOPIC), List.of(waive)))
                    .all()
                    .get();
            await(() -> assertThatCode(write).doesNotThrowAnyException());
            console.await("cluster", page -> assertThat(page.toString()).contains("commits in east alone since"));
            console.await("racks", page -> assertThat(page.toString()).contains("RECORDS WOULD BE LOST NOW"));

            cluster.start(3);
            assertThat(cluster.awaitIsr(TOPIC, 0, 3).racks().waived()).isFalse();
            await(() -> assertThat(Scrape.get(cluster.healthPort(1), "/metrics").body())
                    .contains("tidemark_rack_roundtripms{to=\"west\"}"));
        }
    }

    private static void await(ThrowingRunnable expectation) {
        Awaitility.await().atMost(BrokerCluster.PATIENCE).untilAsserted(expectation);
    }
}
