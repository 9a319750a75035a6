package io.tidemark.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("core")
class ConfigReaderTest {
    private static final Map<String, String> BROKER = Map.of(
            "process.roles", "broker",
            "node.id", "1",
            "controller.quorum.voters", "101@localhost:9101",
            "log.dirs", "/data",
            "listeners", "PLAINTEXT://localhost:9092");

    @Test
    void allProblemsAreReportedAtOnce() {
        ConfigException refused = refused(Map.of(
                "node.id", "minus one",
                "log.segment.bytes", "12",
                "log.durability", "maybe",
                "auto.create.topics.enable", "yes",
                "controller.quorum.voters", "localhost:9101",
                "log.dirs", "/a,/a/b",
                "replica.lag.tme.max.ms", "1"));
        assertThat(refused.problems())
                .containsExactlyInAnyOrder(
                        "node.id = 'minus one': expected a whole number of at least 0",
                        "log.segment.bytes = '12': expected a whole number of at least 1048576",
                        "log.durability = 'maybe': expected replicated or fsync",
                        "auto.create.topics.enable = 'yes': expected true or false",
                        "controller.quorum.voters = 'localhost:9101': expected id@host:port, separated by commas",
                        "log.dirs = '/a,/a/b': expected separate directories, but /a/b is named twice, or lies in another",
                        "replica.lag.tme.max.ms is an unknown key; did you mean replica.lag.time.max.ms?");
        assertThat(refused).hasMessageContaining("7 problems");
    }

    @Test
    void emptyCleanupPolicyKeepsRecordsForever() {
        Map<String, String> values = new HashMap<>(BROKER);
        values.put("log.cleanup.policy", "");
        BrokerConfig config = BrokerConfig.from(new ConfigReader("x", values));
        assertThat(config.log().records().cleanupPolicy()).isEmpty();
        assertThat(refused(Map.of("log.cleanup.policy", "delete,")).problems())
                .containsExactly("log.cleanup.policy = 'delete,': expected delete, compact, both or nothing");
    }

    @Test
    void missingKeysAreNamed() {
        ConfigException refused =
                catchThrowableOfType(ConfigException.class, () -> BrokerConfig.from(new ConfigReader("x", Map.of())));
        assertThat(refused.problems())
                .containsExactlyInAnyOrder(
                        "node.id is missing",
                        "process.roles is missing",
                        "controller.quorum.voters and controller.quorum.bootstrap.servers are missing: one of them must say"
                                + " where the controllers are",
                        "log.dirs is missing");
    }

    @Test
    void aSlipInTheNameOfAKeyIsRefused() {
        assertThat(refused(Map.of("offsets.topic.num.partition", "1", "log.retention.horus", "3"))
                        .problems())
                .containsExactly(
                        "log.retention.horus is an unknown key; did you mean log.retention.hours?",
                        "offsets.topic.num.partition is an unknown key; did you mean offsets.topic.num.partitions?");
        assertThat(refused(Map.of("log.durabillty", "fsync")).problems())
                .as("no other program has a key like this one of Tidemark")
                .containsExactly("log.durabillty is an unknown key; did you mean log.durability?");
    }

    @Test
    void keysWithoutAnEffectAndUnknownKeysCauseOneWarningEach() {
        ConfigReader reader = new ConfigReader(
                "x",
                with(Map.of(
                        "num.io.threads", "8",
                        "listener.name.plaintext.delegation.token.max.lifetime.ms", "1",
                        "sasl.enabled.mechanisms", "",
                        "quorum.election.timeout.min.ms", "300",
                        "max.request.size", "1048576",
                        "cruise.control.password", "hunter2")));
        assertThat(BrokerConfig.from(reader).nodeId()).isEqualTo(1);
        assertThat(reader.warnings())
                .containsExactly(
                        "these keys have no effect on this node (docs/reference/kafka-keys.md):"
                                + " listener.name.plaintext.delegation.token.max.lifetime.ms, num.io.threads,"
                                + " quorum.election.timeout.min.ms",
                        "unknown keys: cruise.control.password, max.request.size");
    }

    /** Their names are near those of keys that exist, and files still have them. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "advertised.host.name",
                "advertised.port",
                "controlled.shutdown.max.retries",
                "controlled.shutdown.retry.backoff.ms",
                "host.name",
                "inter.broker.protocol.version",
                "log.cleaner.min.cleanable.ratio.dirty",
                "log.message.downconversion.enable",
                "log.message.format.version",
                "log.message.timestamp.difference.max.ms",
                "max.request.size",
                "offsets.commit.required.acks",
                "port",
                "quota.consumer.default",
                "quota.producer.default",
                "reserved.broker.max.id",
                "broker.id.generation.enable",
                "zookeeper.connection.timeout.ms",
                "zookeeper.session.timeout.ms",
                "zookeeper.set.acl",
                "confluent.support.metrics.enable",
                "group.new.enable",
                "eligible.leader.replicas.enable",
                "log.dir.name"
            })
    void keysOfOlderVersionsAndPluginsAreNoSlips(String key) {
        ConfigReader reader = new ConfigReader("x", with(Map.of(key, "1")));
        BrokerConfig.from(reader);
        assertThat(reader.warnings()).containsExactly("unknown keys: " + key);
    }

    @Test
    void ofARepeatedKeyTheLastValueCounts(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("broker.properties");
        List<String> lines = new ArrayList<>(List.of("node.id=7"));
        BROKER.forEach((key, value) -> lines.add(key + "=" + value));
        Files.write(file, lines);
        ConfigReader reader = ConfigReader.load(file);
        assertThat(BrokerConfig.from(reader).nodeId()).isEqualTo(1);
        assertThat(reader.warnings()).containsExactly("given more than once, and the last value counts: node.id");
    }

    @Test
    void theOldNameOfANodesNumberCounts() {
        Map<String, String> values = with(Map.of("broker.id", "4"));
        assertThat(refused(Map.of("broker.id", "4")).problems())
                .containsExactly("broker.id and node.id differ: remove broker.id");
        values.remove("node.id");
        assertThat(BrokerConfig.from(new ConfigReader("x", values)).nodeId()).isEqualTo(4);
    }

    @Test
    void aFileForZooKeeperIsTold() {
        Map<String, String> values = with(Map.of("zookeeper.connect", "localhost:2181"));
        values.remove("process.roles");
        assertThatThrownBy(() -> BrokerConfig.from(new ConfigReader("x", values)))
                .hasMessageContaining("this file is for Kafka with ZooKeeper");
    }

    @Test
    void aBrokerCanKnowOnlyTheAddressesOfSomeControllers() {
        Map<String, String> values = with(Map.of("controller.quorum.bootstrap.servers", "a:1, b:2"));
        values.remove("controller.quorum.voters");
        assertThat(BrokerConfig.from(new ConfigReader("x", values)).voters())
                .noneMatch(QuorumVoter::named)
                .extracting(QuorumVoter::toString)
                .containsExactly("a:1", "b:2");
    }

    @Test
    void missingFileIsNamed(@TempDir Path directory) {
        Path file = directory.resolve("none.properties");
        assertThatThrownBy(() -> BrokerConfig.load(file))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(file.toString())
                .hasMessageContaining("the file does not exist");
    }

    @Test
    void aHeartbeatSlowerThanAQuarterOfTheSessionIsRefused() {
        assertThat(refused(Map.of("broker.heartbeat.interval.ms", "626")).problems())
                .containsExactly("broker.heartbeat.interval.ms = 626 must be at most a quarter of"
                        + " broker.session.timeout.ms = 2500");
        assertThat(BrokerConfig.from(new ConfigReader("x", with(Map.of("broker.heartbeat.interval.ms", "625"))))
                        .session()
                        .heartbeatIntervalMs())
                .isEqualTo(625);
    }

    @Test
    void finerUnitOfTimeTakesPrecedence() {
        LogConfig log = BrokerConfig.from(new ConfigReader(
                        "x",
                        with(Map.of(
                                "log.retention.hours", "1",
                                "log.retention.minutes", "2",
                                "log.roll.hours", "1",
                                "log.roll.ms", "77"))))
                .log();
        assertThat(log.retentionMs()).isEqualTo(120_000);
        assertThat(log.rollMs()).isEqualTo(77);
    }

    @Test
    void unlimitedRetentionIsMinusOneInAnyUnit() {
        for (String key : List.of("log.retention.hours", "log.retention.minutes", "log.retention.ms")) {
            LogConfig log = BrokerConfig.from(new ConfigReader("x", with(Map.of(key, "-1"))))
                    .log();
            assertThat(log.retentionMs()).as(key).isEqualTo(-1);
        }
    }

    @Test
    void anUnknownReplicaSelectorIsRefused() {
        assertThat(refused(Map.of("replica.selector.class", "org.example.A")).problems())
                .singleElement()
                .asString()
                .contains("RackAwareReplicaSelector");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/c", "/a,/c", "*,/a"})
    void cordonTakesOnlyAStarOrEntriesOfLogDirs(String value) {
        assertThat(refused(Map.of("log.dirs", "/a,/b", DiskConfig.CORDONED, value))
                        .problems())
                .singleElement()
                .asString()
                .contains(DiskConfig.CORDONED);
    }

    @ParameterizedTest
    @CsvSource({
        "'', '', true",
        "'', false, true",
        "'', true, false",
        "file:///cold, '', true",
        "s3://bucket/a, true, true",
        "s3://bucket, false, false",
        "cold, '', false",
        "file://cold, '', false",
        "S3://bucket/Cold/, '', true",
        "s3a://bucket, '', true",
        "FILE:///Cold, '', true",
        "s3://me:secret@bucket, '', false"
    })
    void theUrlOfAStoreTurnsTheTierOn(String url, String enable, boolean accepted) {
        Map<String, String> keys = Map.of(TierConfig.URL, url, "remote.log.storage.system.enable", enable);
        if (accepted) {
            assertThat(BrokerConfig.from(new ConfigReader("x", with(keys)))
                            .tier()
                            .url()
                            .orElse(""))
                    .isEqualTo(url);
        } else {
            assertThat(refused(keys).problems())
                    .singleElement()
                    .asString()
                    .contains(TierConfig.URL)
                    .doesNotContain("secret");
        }
    }

    /** A node without them would let through what Kafka stops. */
    @ParameterizedTest
    @ValueSource(strings = {"client.quota.callback.class=org.example.A"})
    void aPromiseThatCannotBeKeptIsRefusedWithTheRemedy(String line) {
        String key = line.substring(0, line.indexOf('='));
        assertThat(refused(Map.of(key, line.substring(key.length() + 1))).problems())
                .singleElement()
                .asString()
                .startsWith(key + ": there ")
                .contains(": remove the key, and ");
        assertThat(BrokerConfig.from(new ConfigReader("x", with(Map.of(key, ""))))
                        .nodeId())
                .isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {PolicyConfig.CREATE, PolicyConfig.ALTER})
    void policyOfAControllerMustMoveToTheBrokers(String key) {
        assertThatThrownBy(() -> ControllerConfig.from(
                        new ConfigReader("x", with(Map.of("process.roles", "controller", key, "a.B")))))
                .hasMessageContaining(key + ": brokers apply the policies");
    }

    /** U0.5, U4.4. */
    @ParameterizedTest
    @CsvSource({
        "authorizer.class.name, org.example.A, plain port",
        "allow.everyone.if.no.acl.found, true, set an authorizer"
    })
    void protectionThatWouldNotHoldIsAWarningAndRefusedIfStrict(String key, String value, String words) {
        assertThat(refused(Map.of(key, value, "security.strict", "true")).problems())
                .isEqualTo(BrokerConfig.from(new ConfigReader("x", with(Map.of(key, value))))
                        .security()
                        .gaps())
                .singleElement()
                .asString()
                .startsWith(key)
                .contains(words);
    }

    @Test
    void listenersKeyWinsAndSecretsAreNotPrinted() {
        BrokerConfig config = BrokerConfig.from(new ConfigReader(
                "x",
                with(Map.of(
                        "ssl.keystore.password", "hunter2",
                        "listeners", "OUTER://localhost:9092",
                        "inter.broker.listener.name", "OUTER",
                        "listener.security.protocol.map", "OUTER:SASL_SSL",
                        "listener.name.outer.ssl.keystore.password", "hunter3",
                        "listener.name.outer.scram-sha-512.sasl.jaas.config", "hunter4"))));

        assertThat(config.security().ofListener("OUTER")).containsEntry("ssl.keystore.password", "hunter3");
        assertThat(config.security().ofListener("INNER")).containsEntry("ssl.keystore.password", "hunter2");
        assertThat(config.toString()).doesNotContain("hunter");
    }

    private static Map<String, String> with(Map<String, String> more) {
        Map<String, String> values = new HashMap<>(BROKER);
        values.putAll(more);
        return values;
    }

    private static ConfigException refused(Map<String, String> more) {
        ConfigException refused = catchThrowableOfType(
                ConfigException.class, () -> BrokerConfig.from(new ConfigReader("test", with(more))));
        assertThat(refused).isNotNull();
        return refused;
    }
}
