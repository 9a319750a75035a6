package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tidemark.quorum.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** U2.13, on two brokers that replicate over the SCRAM listener of their clients. A user's first password is its name. */
@Tag("cluster")
class ReplacedPasswordTest {
    @TempDir
    static Path root;

    private static BrokerCluster cluster;
    private static Admin plain;

    @BeforeAll
    static void start() throws Exception {
        cluster = new BrokerCluster(root, 1, 2, Map.of(), id -> keys());
        plain = Admin.create(Map.of("bootstrap.servers", address("PLAINTEXT")));
        for (String user : List.of("broker", "replaced", "deleted", "self", "writer")) {
            alter(plain, password(user, user));
        }
        plain.createTopics(List.of(
                        new NewTopic("t", Map.of(0, List.of(1, 2))).configs(Map.of("min.insync.replicas", "2"))))
                .all()
                .get();
    }

    private static Map<String, String> keys() {
        String listeners =
                "PLAINTEXT://127.0.0.1:%d,SASL_PLAINTEXT://127.0.0.1:%d".formatted(FreePorts.next(), FreePorts.next());
        return Map.of(
                "listeners",
                listeners,
                "advertised.listeners",
                listeners,
                "inter.broker.listener.name",
                "SASL_PLAINTEXT",
                "sasl.enabled.mechanisms",
                "SCRAM-SHA-256",
                "sasl.mechanism.inter.broker.protocol",
                "SCRAM-SHA-256",
                "listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config",
                jaas("broker"));
    }

    @AfterAll
    static void stop() {
        plain.close();
        cluster.close();
    }

    private static String jaas(String user) {
        return ScramLoginModule.class.getName() + " required username=\"" + user + "\" password=\"" + user + "\";";
    }

    private static String address(String listener) {
        return "127.0.0.1:" + cluster.image().broker(1).endpoint(listener).port();
    }

    private static Map<String, Object> client(String user) {
        return Map.of(
                "bootstrap.servers",
                address("SASL_PLAINTEXT"),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "SCRAM-SHA-256",
                "sasl.jaas.config",
                jaas(user));
    }

    private static UserScramCredentialAlteration password(String user, String password) {
        return new UserScramCredentialUpsertion(
                user, new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), password);
    }

    private static void alter(Admin admin, UserScramCredentialAlteration change) throws Exception {
        admin.alterUserScramCredentials(List.of(change)).all().get();
        cluster.awaitSameMetadata();
    }

    private static KafkaProducer<String, String> writing(String user) throws Exception {
        var producer = new KafkaProducer<>(client(user), new StringSerializer(), new StringSerializer());
        write(producer);
        return producer;
    }

    private static void write(KafkaProducer<String, String> producer) throws Exception {
        producer.send(new ProducerRecord<>("t", "x")).get();
    }

    private static void endsAfter(String user, UserScramCredentialAlteration change) throws Exception {
        try (Admin admin = Admin.create(client(user))) {
            admin.describeCluster().clusterId().get();
            alter(user.equals("self") ? admin : plain, change);
            await().atMost(BrokerCluster.PATIENCE)
                    .untilAsserted(() -> assertThatThrownBy(
                                    () -> admin.describeCluster().clusterId().get())
                            .hasCauseInstanceOf(SaslAuthenticationException.class));
        }
    }

    @Test
    void replacedPasswordEndsItsConnections() throws Exception {
        endsAfter("replaced", password("replaced", "new"));
    }

    @Test
    void deletedPasswordEndsItsConnections() throws Exception {
        endsAfter("deleted", new UserScramCredentialDeletion("deleted", ScramMechanism.SCRAM_SHA_256));
    }

    @Test
    void userWhoReplacesTheOwnPasswordGetsTheAnswer() throws Exception {
        endsAfter("self", password("self", "new"));
    }

    @Test
    void newPasswordOfTheBrokersEndsItsClientsButNotReplication() throws Exception {
        try (var writer = writing("writer")) {
            endsAfter("broker", password("broker", "new"));
            write(writer);
            assertThat(cluster.image().topic("t").partition(0).isr()).hasSize(2);
        }
    }
}
