package io.tidemark.broker.net.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.server.BrokerCluster;
import io.tidemark.tls.SecretFile;
import io.tidemark.tls.TestIssuer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.provider.FileConfigProvider;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** M3: brokers reach a source with the properties of a Kafka client, and say what is wrong with them. */
@Tag("long")
class SourceLoginTest {
    private static final TestIssuer ISSUER = new TestIssuer("source");
    private static final String SECRET = "hush-hush";
    private static final String TOKENS =
            OAuthBearerLoginModule.class.getName() + " required unsecuredLoginStringClaim_sub=\"reader\";";

    @TempDir
    static Path root;

    private static BrokerCluster source;
    private static CopyingCluster copy;
    private static Path trust;

    @BeforeAll
    static void start() throws IOException {
        trust = ISSUER.writePem(root.resolve("trust.pem"));
        Map<String, String> keys =
                TestIssuer.keys("", ISSUER.issue("source", "127.0.0.1").writePem(root.resolve("source.pem")), trust);
        keys.put("listeners", "PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0,SASL_SSL://127.0.0.1:0");
        keys.put("advertised.listeners", keys.get("listeners"));
        keys.put("ssl.client.auth", "required");
        keys.put("sasl.enabled.mechanisms", "PLAIN,OAUTHBEARER");
        keys.put("connections.max.reauth.ms", "3000");
        keys.put(
                "listener.name.sasl_ssl.plain.sasl.jaas.config",
                PlainLoginModule.class.getName() + " required user_reader=\"" + SECRET + "\";");
        keys.put(
                "listener.name.sasl_ssl.oauthbearer.sasl.server.callback.handler.class",
                OAuthBearerUnsecuredValidatorCallbackHandler.class.getName());
        source = new BrokerCluster(root.resolve("source"), 1, 1, keys);
        copy = new CopyingCluster(root.resolve("copy"));
    }

    @AfterAll
    static void stop() {
        Utils.closeQuietly(copy, "copy");
        Utils.closeQuietly(source, "source");
    }

    private static Map<String, String> client(String protocol, Path key) {
        Map<String, String> keys = TestIssuer.keys("", key, trust);
        keys.put(
                "bootstrap.servers",
                "127.0.0.1:" + source.image().broker(1).endpoint(protocol).port());
        keys.put("security.protocol", protocol);
        return keys;
    }

    private static Map<String, String> login(String mechanism, String jaas) {
        return with(with(client("SASL_SSL", null), "sasl.mechanism", mechanism), "sasl.jaas.config", jaas);
    }

    private static Map<String, String> password(String password) {
        return login(
                "PLAIN",
                PlainLoginModule.class.getName() + " required username=\"reader\" password=\"" + password + "\";");
    }

    private static Map<String, String> with(Map<String, String> keys, String key, String value) {
        keys.put(key, value);
        return keys;
    }

    /** Starts a mirror for a new topic of the same name. */
    private static void copies(String name, Map<String, String> client) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", source.bootstrap()))) {
            admin.createTopics(List.of(new NewTopic(name, 1, (short) 1))).all().get();
        }
        copy.start(name, name, client);
        copiesNextRecord(name);
    }

    private static void copiesNextRecord(String name) throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", source.bootstrap()), new StringSerializer(), new StringSerializer())) {
            copy.awaitEnd(
                    name,
                    name,
                    1,
                    producer.send(new ProducerRecord<>(name, "x".repeat(300_000)))
                                    .get()
                                    .offset()
                            + 1);
        }
    }

    @Test
    void certificateLogsIn() throws Exception {
        copies("mutual", client("SSL", ISSUER.issue("reader", "elsewhere").writePem(root.resolve("reader.pem"))));
    }

    @Test
    void tokenLogsInAndOutlastsItsSession() throws Exception {
        copies("token", login("OAUTHBEARER", TOKENS));
        long sessionEndNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(4);
        while (System.nanoTime() - sessionEndNanos < 0) {
            copiesNextRecord("token");
        }
    }

    @Test
    void correctedFileNeedsNoRestart() throws Exception {
        Path secrets = root.resolve("secrets");
        SecretFile.write(secrets, Map.of("password", SECRET));
        Map<String, String> client = with(password("${file:" + secrets + ":password}"), "config.providers", "file");
        copies("plain", with(client, "config.providers.file.class", FileConfigProvider.class.getName()));

        SecretFile.write(secrets, Map.of("password", "wrong"));
        int leader = copy.brokers.awaitIsr("plain", 0, 2).leader();
        copy.brokers.stop(leader);
        copy.brokers.start(leader);
        copy.brokers.awaitSameMetadata();
        copy.awaitProgress(
                "plain",
                "plain",
                1,
                row -> row.stop() != null && row.stop().reason().contains("cannot log in"));

        SecretFile.write(secrets, Map.of("password", SECRET));
        copiesNextRecord("plain");
    }

    static Stream<Arguments> mistakes() throws IOException {
        String otherTrust =
                new TestIssuer("other").writePem(root.resolve("other.pem")).toString();
        return Stream.of(
                Arguments.of("bootstrap.servers is missing", Map.of()),
                Arguments.of("expected host:port", Map.of("bootstrap.servers", "127.0.0.1")),
                Arguments.of("cannot log in", password(SECRET + "x")),
                Arguments.of(
                        "sasl.jaas.config is not valid",
                        login("PLAIN", PlainLoginModule.class.getName() + " required " + SECRET + ";")),
                Arguments.of(
                        "sasl.jaas.config is not valid",
                        login("PLAIN", PlainLoginModule.class.getName() + " " + SECRET + ";")),
                Arguments.of("is not accepted", with(password(SECRET), "ssl.truststore.location", otherTrust)),
                Arguments.of("nowhere.pem", with(password(SECRET), "ssl.truststore.location", root + "/nowhere.pem")),
                Arguments.of("security.protocol", with(client("SSL", null), "security.protocol", "PLAINTEXT")),
                Arguments.of("cannot read from the source", client("SSL", null)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mistakes")
    void checkNamesTheMistakeAndNoSecret(String words, Map<String, String> client) throws Exception {
        copy.writeFiles("wrong", client);
        assertThat(copy.check("wrong"))
                .hasSize(2)
                .allSatisfy(check -> assertThat(check.problem())
                        .contains(words, check.file())
                        .doesNotContain(SECRET));
    }

    @Test
    void checkNamesAMissingFileAndStaysInItsDirectory() throws Exception {
        assertThat(copy.check("new").get(1).problem())
                .startsWith(copy.brokers.directory(2) + "/mirror-sources/new.properties is missing");
        assertThatThrownBy(() -> copy.check("../meta")).hasMessageContaining("the name of a mirror");
    }
}
