package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.PartitionState;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A replica goes out of service on a broker that stays alive. The controllers once saw a healthy broker and elected no
 * other leader, so the partition was unavailable until an operator restarted the broker (R7.24).
 */
@Tag("cluster")
class FailedPartitionTest {
    /** A client for each request would leave its connection open, and a health port accepts only 64. */
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static final String TOPIC = "orders";

    @Test
    void failedLeaderReplicaIsReplacedByAnotherBroker(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 3, 3, Map.of())) {
            PartitionState before = created(cluster);
            write(cluster);

            cluster.failReplica(before.leader(), TOPIC, 0);

            write(cluster);
            PartitionState after = cluster.awaitIsr(TOPIC, 0, 2);
            assertThat(after.leader()).isNotEqualTo(before.leader());
            assertThat(after.isr()).doesNotContain(before.leader());
            assertThat(problems(cluster, before.leader()))
                    .startsWith(TOPIC + "-0: out of service until this broker is restarted: ");
            assertThat(cluster.fatal()).isEmpty();

            cluster.stop(before.leader());
            cluster.start(before.leader());
            cluster.awaitIsr(TOPIC, 0, 3);
        }
    }

    /** A record that no replica can store would cause this. */
    @Test
    void lastReplicaKeepsItsRoleIfAllFailInTheSameWay(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 3, Map.of())) {
            int first = created(cluster).leader();
            cluster.failReplica(first, TOPIC, 0);
            int second = cluster.awaitIsr(TOPIC, 0, 2).leader();

            cluster.awaitSameMetadata();
            cluster.failReplica(second, TOPIC, 0);

            Awaitility.await("the broker hears that it keeps its role")
                    .atMost(BrokerCluster.PATIENCE)
                    .until(() -> problems(cluster, second)
                            .contains("another replica failed in the same way shortly before"));
            assertThat(cluster.partition(TOPIC, 0).leader()).isEqualTo(second);
            assertThat(cluster.partition(TOPIC, 0).isr()).hasSize(2);

            cluster.stop(second);
            cluster.start(second);
            write(cluster);
        }
    }

    private static PartitionState created(BrokerCluster cluster) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            NewTopic topic = new NewTopic(TOPIC, 1, (short) 3).configs(Map.of("min.insync.replicas", "2"));
            admin.createTopics(List.of(topic)).all().get();
        }
        return cluster.awaitIsr(TOPIC, 0, 3);
    }

    /** Writes one record that all members of the ISR acknowledge. */
    private static void write(BrokerCluster cluster) throws Exception {
        Map<String, Object> properties = Map.of(
                "bootstrap.servers", cluster.bootstrap(), "request.timeout.ms", 2_000, "delivery.timeout.ms", 30_000);
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(TOPIC, 0, null, "value")).get();
        }
    }

    private static String problems(BrokerCluster cluster, int broker) throws Exception {
        URI page = URI.create("http://127.0.0.1:" + cluster.healthPort(broker) + "/problems");
        return HTTP.send(HttpRequest.newBuilder(page).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
