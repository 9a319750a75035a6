package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.docs.MetricsPage;
import io.tidemark.node.MetricName;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The metrics that public dashboards and alerts for Kafka read, from /metrics and from the usual exporter. */
@Tag("long")
class CustomaryMetricsTest {
    private static final String RULES = "jmx-exporter.yaml";
    private static final String BYTES_IN = "kafka_server_brokertopicmetrics_bytesin_total";

    @Test
    void dashboardsFindTheirMetrics(@TempDir Path folder) throws Exception {
        try (NodeScripts scripts = new NodeScripts(folder)) {
            String id = scripts.run(Map.of(), "random-uuid").output().strip();
            scripts.run(
                    Map.of(), "format", "-t", id, "-c", scripts.file("combined").toString());
            Path rules = Files.writeString(folder.resolve(RULES), resource(RULES));
            String agent = "-javaagent:" + agent() + "=" + scripts.port(5) + ":" + rules;
            scripts.start(
                    "combined", Map.of("TIDEMARK_JVM_OPTS", agent), "--override", "health.port=" + scripts.port(6));
            String bootstrap = "127.0.0.1:" + scripts.port(1);
            writeTo(bootstrap, "orders", "silent");

            Set<String> customary = resource("customary-metrics.txt").lines().collect(Collectors.toSet());
            assertThat(names(Scrape.metrics(scripts.port(6)))).containsAll(customary);
            assertThat(names(Scrape.metrics(scripts.port(6))))
                    .as("docs/reference/metrics.md lists every metric")
                    .filteredOn(name -> !name.matches("(jvm|process|kafka_topic)_.*|.*requestmetrics.*_count"))
                    .isSubsetOf(MetricsPage.metrics().stream()
                            .map(MetricName::prometheusName)
                            .toList());
            assertThat(Scrape.metrics(scripts.port(6)))
                    .as("a topic without traffic")
                    .containsEntry(BYTES_IN + "{topic=\"silent\"}", 0.0);
            assertThat(Scrape.metrics(scripts.port(6)).get(BYTES_IN + "{topic=\"orders\"}"))
                    .isEqualTo(Scrape.metrics(scripts.port(6)).get(BYTES_IN))
                    .isPositive();
            Awaitility.await("the list of MBeans is refreshed")
                    .atMost(ProcessCluster.PATIENCE)
                    .untilAsserted(() ->
                            assertThat(names(Scrape.metrics(scripts.port(5)))).containsAll(customary));

            try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
                admin.deleteTopics(List.of("silent")).all().get();
            }
            Awaitility.await("its metrics go with the topic")
                    .atMost(ProcessCluster.PATIENCE)
                    .until(() -> !Scrape.metrics(scripts.port(6)).containsKey(BYTES_IN + "{topic=\"silent\"}"));
        }
    }

    private static void writeTo(String bootstrap, String topic, String silent)
            throws ExecutionException, InterruptedException {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
                KafkaProducer<String, String> producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", bootstrap), new StringSerializer(), new StringSerializer())) {
            admin.createTopics(Stream.of(topic, silent)
                            .map(name -> new NewTopic(name, 1, (short) 1))
                            .toList())
                    .all()
                    .get();
            producer.send(new ProducerRecord<>(topic, "value")).get();
        }
    }

    private static Set<String> names(Map<String, Double> metrics) {
        return metrics.keySet().stream()
                .map(name -> name.replaceAll("\\{.*", ""))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static String agent() {
        return Stream.of(System.getProperty("java.class.path").split(":"))
                .filter(entry -> entry.contains("jmx_prometheus_javaagent"))
                .findFirst()
                .orElseThrow();
    }

    private static String resource(String name) throws IOException {
        try (InputStream in = Objects.requireNonNull(CustomaryMetricsTest.class.getResourceAsStream(name), name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
