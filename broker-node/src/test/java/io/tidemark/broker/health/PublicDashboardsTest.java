package io.tidemark.broker.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.common.io.Resources;
import io.tidemark.broker.TestSoftware;
import io.tidemark.node.HealthServer;
import io.tidemark.quorum.app.ControllerPort;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.GroupClients;
import io.tidemark.server.Prometheus;
import io.tidemark.server.Scrape;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real Prometheus finds the series of Confluent's and kafka_exporter's dashboards. Skipped without Prometheus. */
@Tag("long")
class PublicDashboardsTest {
    private static final String CONFLUENT = "/metrics/confluent";

    /** The exit status with which promtool reports a valid page whose style it dislikes, as it does Kafka's names. */
    private static final int ONLY_STYLE = 3;

    @TempDir
    private Path root;

    @Test
    void promtoolAcceptsTheAlerts() throws Exception {
        promtool("", Set.of(0), "check", "rules", "../config/prometheus-alerts.yml");
    }

    @Test
    void everySeriesIsThereOnce() throws Exception {
        TestSoftware.require(TestSoftware.PROMETHEUS);
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 3, Map.of("health.port", "0"));
                HealthServer controller = ControllerPort.open(
                        cluster.quorum().leader(),
                        cluster.quorum().directory(cluster.quorum().leader().nodeId()));
                Admin admin = GroupClients.admin(cluster)) {
            List<Integer> ports =
                    List.of(controller.port(), cluster.healthPort(1), cluster.healthPort(2), cluster.healthPort(3));
            try (Prometheus prometheus = Prometheus.start(root, CONFLUENT, ports, List.of())) {
                use(cluster, admin);
                List<String> needed = Resources.readLines(
                        Resources.getResource(PublicDashboardsTest.class, "confluent-series.txt"),
                        StandardCharsets.UTF_8);
                Awaitility.await()
                        .atMost(BrokerCluster.PATIENCE)
                        .pollInterval(Duration.ofSeconds(1))
                        .untilAsserted(() -> assertThat(needed)
                                .filteredOn(series -> !series.startsWith("#")
                                        && prometheus.query(series).isEmpty())
                                .isEmpty());
                for (int port : ports.subList(0, 2)) {
                    pageIsValid(Scrape.get(port, "/metrics").body());
                    pageIsValid(Scrape.get(port, CONFLUENT).body());
                }
                awaitSum(prometheus, "kafka_server_brokertopicmetrics_messagesinpersec{topic='orders'}", 10);
                awaitSum(prometheus, "kafka_coordinator_group_groupmetadatamanager_numoffsets", 2);
                eachPartitionCountsOnce(cluster, admin, prometheus);
            }
        }
    }

    private static void use(BrokerCluster cluster, Admin admin) throws Exception {
        admin.createTopics(List.of(
                        new NewTopic("orders", Map.of(0, List.of(3, 2, 1), 1, List.of(1, 2, 3))),
                        new NewTopic("single", Map.of(0, List.of(3)))))
                .all()
                .get();
        GroupClients.produce(cluster, "orders", 2, 0, 10);
        try (KafkaConsumer<String, String> consumer =
                GroupClients.consumer(cluster, "classic", "billing", "earliest")) {
            consumer.subscribe(List.of("orders"));
            Awaitility.await()
                    .atMost(BrokerCluster.PATIENCE)
                    .until(() -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
            consumer.assignment().forEach(consumer::position);
            consumer.commitSync();
        }
    }

    private static void eachPartitionCountsOnce(BrokerCluster cluster, Admin admin, Prometheus prometheus)
            throws Exception {
        String both = "{topic=~'orders|single'}";
        awaitSum(prometheus, "kafka_topic_partition_in_sync_replica" + both, 7);
        awaitSum(prometheus, "kafka_topic_partition_under_replicated_partition" + both, 0);

        cluster.killAndAwaitFence(3);
        awaitSum(prometheus, "kafka_topic_partition_leader{topic='single'}", -1);
        awaitSum(prometheus, "kafka_topic_partitions" + both, 3);
        awaitSum(prometheus, "kafka_topic_partition_replicas" + both, 7);
        awaitSum(prometheus, "kafka_topic_partition_leader_is_preferred" + both, 1);
        awaitSum(prometheus, "kafka_topic_partition_under_replicated_partition" + both, 3);
        awaitSum(prometheus, "kafka_topic_partition_current_offset" + both, 10);
        awaitSum(prometheus, "kafka_topic_partition_oldest_offset" + both, 0);

        admin.deleteTopics(List.of("orders", "single")).all().get();
        awaitSum(prometheus, "absent(kafka_topic_partition_leader{topic!='__consumer_offsets'})", 1);
    }

    private static void awaitSum(Prometheus prometheus, String series, int sum) {
        Awaitility.await(series)
                .atMost(BrokerCluster.PATIENCE)
                .untilAsserted(() -> assertThat(prometheus
                                .query("sum(" + series + ")")
                                .at("/0/value/1")
                                .asText())
                        .isEqualTo(String.valueOf(sum)));
    }

    private void pageIsValid(String page) throws Exception {
        assertThat(page.lines().map(line -> line.substring(0, line.lastIndexOf(' '))))
                .isNotEmpty()
                .doesNotHaveDuplicates();
        promtool(page, Set.of(0, ONLY_STYLE), "check", "metrics");
    }

    private void promtool(String input, Set<Integer> statuses, String... arguments) throws Exception {
        Process process = new ProcessBuilder(Lists.asList(TestSoftware.PROMETHEUS.program("promtool"), arguments))
                .redirectInput(Files.writeString(root.resolve("input"), input).toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isIn(statuses);
    }
}
