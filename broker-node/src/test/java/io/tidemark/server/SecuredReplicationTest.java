package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.broker.net.LogLines;
import io.tidemark.quorum.FreePorts;
import io.tidemark.tls.KeyKind;
import io.tidemark.tls.TestIssuer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kerby.kerberos.kerb.server.SimpleKdcServer;
import org.apache.logging.log4j.Level;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** U4.5: real brokers replicate over each secured protocol, with Kafka's clients on the same listener. */
@Tag("long")
class SecuredReplicationTest {
    private static final TestIssuer NODES = new TestIssuer("nodes");
    private static final String PREFIX = "listener.name.inner.";

    @TempDir
    Path root;

    private Map<String, String> certificate(String prefix, String name, String host) {
        return certificate(prefix, name, host, KeyKind.P256);
    }

    private Map<String, String> certificate(String prefix, String name, String host, KeyKind kind) {
        try {
            return TestIssuer.keys(
                    prefix,
                    NODES.issue(kind, name, host).writePem(root.resolve(name + ".pem")),
                    NODES.writePem(root.resolve(name + "-trust.pem")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private BrokerCluster cluster(String protocol, Map<String, String> common, IntFunction<Map<String, String>> own) {
        Map<String, String> keys = new HashMap<>(common);
        keys.put("listeners", "INNER://127.0.0.1:0");
        keys.put("advertised.listeners", "INNER://localhost:0");
        keys.put("listener.security.protocol.map", "INNER:" + protocol);
        keys.put("inter.broker.listener.name", "INNER");
        keys.putAll(Scrape.token(root));
        return new BrokerCluster(root, 1, 2, keys, own);
    }

    private static Map<String, Object> client(BrokerCluster cluster, String protocol, Map<String, String> keys) {
        Map<String, Object> all = new HashMap<>(keys);
        all.put("bootstrap.servers", cluster.bootstrap());
        all.put("security.protocol", protocol);
        return all;
    }

    private static void createTopic(Map<String, Object> client) throws Exception {
        try (Admin admin = Admin.create(client)) {
            admin.createTopics(List.of(
                            new NewTopic("t", Map.of(0, List.of(1, 2))).configs(Map.of("min.insync.replicas", "2"))))
                    .all()
                    .get();
        }
    }

    /** Writes with acks=all, and reads all records back. */
    private static void replicates(Map<String, Object> client) throws Exception {
        createTopic(client);
        List<String> sent = new ArrayList<>();
        List<String> read = new ArrayList<>();
        try (KafkaProducer<String, String> producer =
                        new KafkaProducer<>(client, new StringSerializer(), new StringSerializer());
                KafkaConsumer<String, String> consumer =
                        new KafkaConsumer<>(client, new StringDeserializer(), new StringDeserializer())) {
            await().atMost(BrokerCluster.PATIENCE).pollInSameThread().until(() -> {
                sent.add(String.valueOf(sent.size() % 10).repeat(300_000));
                producer.send(new ProducerRecord<>("t", sent.getLast())).get();
                return sent.size() > 3;
            });
            consumer.assign(List.of(new TopicPartition("t", 0)));
            consumer.seek(new TopicPartition("t", 0), 0);
            await().atMost(BrokerCluster.PATIENCE).pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> read.add(record.value()));
                return read.size() >= sent.size();
            });
        }
        assertThat(read.equals(sent)).isTrue();
    }

    @Test
    void brokersReplicateWithTheirCertificates() throws Exception {
        try (BrokerCluster cluster = cluster(
                "SSL", Map.of("ssl.client.auth", "required"), id -> certificate(PREFIX, "broker-" + id, "localhost"))) {
            replicates(client(cluster, "SSL", certificate("", "alice", "elsewhere")));
        }
    }

    /** U1.3: the follower starts with BoringSSL, which cannot verify its leader. */
    @ParameterizedTest
    @EnumSource(names = {"ED25519", "P521"})
    void brokersReplicateWithDifferentKindsOfKeys(KeyKind ofLeader) throws Exception {
        try (BrokerCluster cluster = cluster(
                "SSL",
                Map.of("ssl.client.auth", "required"),
                id -> certificate(PREFIX, "broker-" + id, "localhost", id == 1 ? ofLeader : KeyKind.P256))) {
            replicates(client(cluster, "SSL", certificate("", "alice", "elsewhere")));
        }
    }

    /** X16: the name in the certificate counts, and no address is looked up. */
    @Test
    void followerRefusesALeaderWithAnotherHostName() throws Exception {
        try (LogLines log = new LogLines(Level.INFO);
                BrokerCluster cluster =
                        cluster("SSL", Map.of(), id -> certificate(PREFIX, "broker-" + id, "127.0.0.1"))) {
            Map<String, Object> client = client(cluster, "SSL", certificate("", "alice", "elsewhere"));
            client.put("ssl.endpoint.identification.algorithm", "");
            createTopic(client);

            await().atMost(BrokerCluster.PATIENCE)
                    .until(() -> log.all().stream().anyMatch(line -> line.contains("matching localhost")));
        }
    }

    /** U2.4: a follower renews its session on the same connection. */
    @Test
    void brokersReplicateWithALoginThatTheyRenew() throws Exception {
        String jaas = PlainLoginModule.class.getName() + " required username=\"b\" password=\"p\" user_b=\"p\";";
        Map<String, String> keys = Map.of(
                "sasl.enabled.mechanisms",
                "PLAIN",
                "sasl.mechanism.inter.broker.protocol",
                "PLAIN",
                PREFIX + "plain.sasl.jaas.config",
                jaas,
                "connections.max.reauth.ms",
                "2000");
        try (BrokerCluster cluster =
                cluster("SASL_SSL", keys, id -> certificate(PREFIX, "broker-" + id, "localhost"))) {
            Map<String, Object> client = client(cluster, "SASL_SSL", certificate("", "alice", "elsewhere"));
            client.putAll(Map.of("sasl.mechanism", "PLAIN", "sasl.jaas.config", jaas));
            replicates(client);

            // The clients are closed, so only the follower logs in again.
            double before = renewals(cluster);
            await().atMost(BrokerCluster.PATIENCE).until(() -> renewals(cluster) >= before + 2);
        }
    }

    private static double renewals(BrokerCluster cluster) throws IOException {
        return Scrape.withToken(cluster.healthPort(1), "/metrics")
                .lines()
                .filter(line -> line.startsWith("kafka_server_socket_server_metrics_successful_reauthentication"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    /** U2.1. */
    @Test
    void brokersAndClientsLogInWithKerberos() throws Exception {
        SimpleKdcServer kdc = new SimpleKdcServer();
        kdc.setWorkDir(root.toFile());
        kdc.setKdcHost("localhost");
        kdc.setAllowUdp(false);
        kdc.setKdcTcpPort(FreePorts.next());
        kdc.init();
        kdc.start();
        try {
            Path keytab = root.resolve("keytab");
            kdc.createAndExportPrincipals(keytab.toFile(), "kafka/localhost", "alice");
            String jaas = "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true"
                    + " refreshKrb5Config=true keyTab=\"" + keytab + "\" principal=\"%s\";";
            Map<String, String> keys = Map.of(
                    "sasl.kerberos.service.name",
                    "kafka",
                    PREFIX + "gssapi.sasl.jaas.config",
                    String.format(jaas, "kafka/localhost"));
            try (BrokerCluster cluster = cluster("SASL_PLAINTEXT", keys, id -> Map.of())) {
                Map<String, String> alice =
                        Map.of("sasl.kerberos.service.name", "kafka", "sasl.jaas.config", String.format(jaas, "alice"));
                replicates(client(cluster, "SASL_PLAINTEXT", alice));
            }
        } finally {
            kdc.stop();
            System.clearProperty("java.security.krb5.conf");
        }
    }
}
