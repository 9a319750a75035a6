package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.broker.partition.loop.OnLoops;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.tls.KeyKind;
import io.tidemark.tls.TestIssuer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Broker 2 follows one partition of broker 1, and connects again whenever it changes its threads. */
@Tag("cluster")
class FollowerConnectionTest {
    private static final TestIssuer NODES = new TestIssuer("nodes");
    private static final String TOPIC = "orders";
    private static final int CHANGES = 10;

    @TempDir
    Path root;

    @ParameterizedTest
    @ValueSource(strings = {"PLAINTEXT", "SSL"})
    void sessionLivesOnTheLoopOfItsPartition(String protocol) throws Exception {
        try (BrokerCluster cluster = cluster(protocol)) {
            replicateWhileThreadsChange(cluster, protocol);

            PartitionLoop home = cluster.loopOf(1, TOPIC, 0);
            await().untilAsserted(() -> assertThat(
                            OnLoops.ask(List.of(home), loop -> loop.readers().size())
                                    .get(0))
                    .isPositive()
                    .isEqualTo(sessions(cluster)));
            assertThat(cluster.fatal()).isEmpty();
        }
    }

    /** A loop has few slots for sessions, and a follower that finds none free has to name all partitions in each fetch. */
    @Test
    void changesOfThreadsLeaveNoSessionsBehind() throws Exception {
        try (BrokerCluster cluster = cluster("PLAINTEXT")) {
            replicateWhileThreadsChange(cluster, "PLAINTEXT");

            assertThat(sessions(cluster)).isLessThan(CHANGES / 2);
        }
    }

    private static int sessions(BrokerCluster cluster) {
        return Scrape.metrics(cluster.healthPort(1)).entrySet().stream()
                .filter(metric -> metric.getKey().endsWith("numincrementalfetchsessions"))
                .findAny()
                .orElseThrow()
                .getValue()
                .intValue();
    }

    private void replicateWhileThreadsChange(BrokerCluster cluster, String protocol) throws Exception {
        Map<String, Object> client = new HashMap<>(certificate("", "alice"));
        client.put("bootstrap.servers", cluster.bootstrap());
        client.put("security.protocol", protocol);
        try (Admin admin = Admin.create(client);
                KafkaProducer<String, String> producer =
                        new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
            NewTopic topic = new NewTopic(TOPIC, Map.of(0, List.of(1, 2))).configs(Map.of("min.insync.replicas", "2"));
            admin.createTopics(List.of(topic)).all().get();
            for (int i = 0; i < CHANGES; i++) {
                cluster.threads(2).step(i % 2 == 0).join();
                assertThat(producer.send(new ProducerRecord<>(TOPIC, "order"))
                                .get()
                                .offset())
                        .isEqualTo(i);
            }
        }
    }

    private BrokerCluster cluster(String protocol) {
        Map<String, String> keys = Map.of(
                "num.network.threads", "4",
                "num.network.threads.min", "1",
                "listeners", "INNER://127.0.0.1:0",
                "advertised.listeners", "INNER://localhost:0",
                "listener.security.protocol.map", "INNER:" + protocol,
                "inter.broker.listener.name", "INNER");
        return new BrokerCluster(
                root,
                1,
                2,
                keys,
                id -> protocol.equals("SSL") ? certificate("listener.name.inner.", "broker-" + id) : Map.of());
    }

    private Map<String, String> certificate(String prefix, String name) {
        try {
            return TestIssuer.keys(
                    prefix,
                    NODES.issue(KeyKind.P256, name, "localhost").writePem(root.resolve(name + ".pem")),
                    NODES.writePem(root.resolve(name + "-trust.pem")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
