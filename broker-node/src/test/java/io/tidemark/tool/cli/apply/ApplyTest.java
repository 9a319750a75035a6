package io.tidemark.tool.cli.apply;

import static io.tidemark.tool.apply.Yaml.acls;
import static io.tidemark.tool.apply.Yaml.secret;
import static io.tidemark.tool.apply.Yaml.settings;
import static io.tidemark.tool.apply.Yaml.topic;
import static io.tidemark.tool.apply.Yaml.user;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.config.PolicyConfig;
import io.tidemark.model.metadata.Ownership;
import io.tidemark.server.BrokerCluster;
import io.tidemark.tool.backup.restore.LoginCluster;
import io.tidemark.tool.backup.restore.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.server.policy.AlterConfigPolicy.RequestMetadata;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code export}, {@code diff} and {@code apply} against three brokers with an authorizer and a policy. */
@Tag("long")
class ApplyTest {
    private static final String SCRAM = "authentication: {type: scram-sha-512}, ";

    @TempDir
    static Path root;

    private static BrokerCluster cluster;
    private static Shell shell;

    /** Demands two replicas of the topics whose names begin with "safe". */
    public static final class Rules implements CreateTopicPolicy {
        @Override
        public void configure(Map<String, ?> keys) {}

        @Override
        public void validate(RequestMetadata topic) {
            if (topic.topic().startsWith("safe") && topic.replicationFactor() < 2) {
                throw new PolicyViolationException("needs two replicas");
            }
        }

        @Override
        public void close() {}
    }

    @BeforeAll
    static void start() {
        cluster = LoginCluster.start(root.resolve("cluster"), 3, Map.of(PolicyConfig.CREATE, Rules.class.getName()));
        shell = Shell.of(cluster);
    }

    @AfterAll
    static void stop() {
        cluster.close();
        assertThat(cluster.fatal()).isEmpty();
    }

    private static Shell.Result run(Shell client, int status, String command, String files) {
        Shell.Result result = client.run(status, command + " -f -", files);
        cluster.awaitSameMetadata();
        return result;
    }

    private static Shell.Result run(int status, String command, String files) {
        return run(shell, status, command, files);
    }

    @Test
    void secondApplyChangesNothingAndAChangeByHandShows() throws IOException {
        String files = topic(
                        "orders",
                        "partitions: 2, replicas: 3, config: {retention.ms: 9223372036854775807, min.cleanable.dirty.ratio: 0.50}")
                + user("shop", SCRAM + acls("allow Write topic orders") + ", quotas: {producerByteRate: 1048576}")
                + settings("defaults: {message.max.bytes: 2000000}, groups: {jobs: {share.auto.offset.reset: latest}}");
        Path clients = root.resolve("clients");
        assertThat(run(1, "diff --owner shop", files).out())
                .contains("+ topic orders: 2 partitions, 3 replicas", "6 changes");
        assertThat(run(1, "apply --owner shop", files).err()).contains("no place for a generated password of shop");

        Shell.Result applied = run(0, "apply --owner shop --commit 4f2a9c1 --client-files " + clients, files);

        String password = Files.readString(clients.resolve("shop/password")).strip();
        LoginCluster.login(cluster, "shop", password).run(0, "produce orders", "a");
        Map<String, String> marks = cluster.image().configs(io.tidemark.model.metadata.ConfigResource.OWNERS);
        assertThat(run(0, "apply --owner shop", files).out()).isEqualTo("no change\n");
        assertThat(cluster.image().configs(io.tidemark.model.metadata.ConfigResource.OWNERS))
                .isEqualTo(marks);
        assertThat(Ownership.ownerOf(cluster.image(), cluster.image().topic("orders")))
                .contains("shop");
        String exported = shell.run(0, "export").out();
        assertThat(applied + exported).doesNotContain(password).contains("'9223372036854775807'");
        assertThat(run(0, "diff --json", exported).json().get("equal").asBoolean())
                .isTrue();
        run(0, "diff", shell.run(0, "export --json").out());
        shell.run(0, "topic config orders segment.ms=60000");
        cluster.awaitSameMetadata();
        assertThat(run(1, "diff --owner shop", files).out()).contains("- topic orders: segment.ms=60000");
    }

    @Test
    void oneRefusalOfAPolicyOrOfTheControllersChangesNothing() {
        run(0, "apply --owner safe", topic("safe-old", "replicas: 2"));
        String sound = topic("sound", "") + user("sound", acls("allow Read topic sound"));

        assertThat(run(1, "apply --owner safe", sound + topic("safe-new", "replicas: 1"))
                        .err())
                .contains("line 12", "needs two replicas");
        assertThat(run(1, "apply --owner safe -y", sound + topic("safe-old", "replicas: 1"))
                        .err())
                .contains("needs two replicas");
        assertThat(run(1, "apply --owner safe", sound + topic("safe-old", "replicas: 4"))
                        .err())
                .contains("only 3 brokers");
        assertThat(run(2, "diff --owner safe", sound + topic("safe-old", "config: {retension.ms: 1}"))
                        .err())
                .contains("retension.ms");

        assertThat(cluster.image().topic("sound")).isNull();
        assertThat(cluster.image().access().acls().values())
                .noneMatch(acl -> acl.name().equals("sound"));
    }

    @Test
    void lossIsCountedAndNeedsAConfirmationAndAPrunedTopicComesBack() throws IOException {
        run(0, "apply --owner logs", topic("logs", "partitions: 1"));
        String line = "{\"key\":\"k\",\"value\":\"v\",\"timestamp\":%d}";
        long old = System.currentTimeMillis() - 7_200_000;
        shell.run(0, "produce --json logs", line.formatted(old), line.formatted(old), line.formatted(old + 7_000_000));

        assertThat(run(1, "diff --owner logs --json", topic("logs", "config: {retention.ms: 1h}"))
                        .json()
                        .at("/changes/0/records")
                        .asLong())
                .isEqualTo(2);
        assertThat(run(2, "apply --owner logs", topic("logs", "config: {cleanup.policy: compact}"))
                        .toString())
                .contains("up to 3 records", "--yes");
        assertThat(run(0, "apply --owner logs", settings("")).out()).contains("--prune would delete it");
        run(2, "apply --prune -y", settings(""));
        assertThat(run(2, "apply --owner logs --prune", settings("")).out())
                .contains("- topic logs", "up to 3 records");
        run(0, "apply --owner logs --prune -y", settings(""));

        assertThat(cluster.image().topic("logs")).isNull();
        assertThat(run(1, "diff --owner logs", topic("logs", "")).out()).contains("tidemark topic restore logs");
        shell.run(0, "topic restore logs");
        assertThat(shell.values("logs")).hasSize(3);
    }

    @Test
    void topicThatCouldNotBeRestoredIsNotPruned() {
        run(0, "apply --owner final", topic("final", "config: {undo.retention.ms: 0}"));

        assertThat(run(1, "apply --owner final --prune -y", settings("")).err()).contains("nobody could undo that");
    }

    @Test
    void replicationFactorRisesAndFallsWithAllRecords() {
        run(0, "apply --owner wide", topic("wide", "partitions: 3, replicas: 1"));
        shell.run(0, "produce wide", "a", "b");

        for (int replicas : List.of(2, 3, 1)) {
            String files = topic("wide", "partitions: 4, replicas: " + replicas);
            run(0, "apply --owner wide -y", files);
            run(0, "diff --owner wide", files);
            Awaitility.await()
                    .atMost(BrokerCluster.PATIENCE)
                    .untilAsserted(
                            () -> assertThat(cluster.image().topic("wide").partitions())
                                    .hasSize(4)
                                    .allMatch(state -> state.replicas().size() == replicas
                                            && state.isr().size() == replicas));
            cluster.awaitSameMetadata();
        }

        assertThat(shell.values("wide")).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void withdrawnRightNamesItsClientsAndAChangedPasswordShows() {
        String rest = topic("pay", "") + topic("idle", "");
        String both = user("billing", SCRAM + acls("allow Write topic pay", "allow Write topic idle"));
        run(0, "apply --owner pay", rest + both + secret("billing", "first"));
        Map<String, Object> client =
                new HashMap<>(LoginCluster.login(cluster, "billing", "first").client());
        client.put("client.id", "billing-7");
        String none = rest + user("billing", SCRAM + acls());

        try (var producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
            assertThat(producer.send(new ProducerRecord<>("pay", "a"))).succeedsWithin(BrokerCluster.PATIENCE);
            assertThat(run(1, "diff --owner pay", none).out())
                    .containsOnlyOnce("in use by")
                    .contains("allow Write on topic pay\n!   in use by User:billing with client billing-7 (127.0.0.1)");
        }

        Awaitility.await()
                .untilAsserted(
                        () -> assertThat(run(1, "diff --owner pay", none).out()).doesNotContain("in use"));
        run(0, "diff --owner pay", rest + both + secret("billing", "first"));
        assertThat(run(0, "apply --owner pay", rest + both + secret("billing", "second"))
                        .toString())
                .contains("another password")
                .doesNotContain("second");
        LoginCluster.login(cluster, "billing", "second").run(0, "produce pay", "b");
    }

    @Test
    void teamNeedsRightsOnlyForItsTopicsAndAnOperatorCannotLockItselfOut() {
        String ci = user("ci", SCRAM + acls("allow All cluster x"));
        run(
                0,
                "apply --owner platform",
                user("team", SCRAM + acls("allow All topic team-")) + secret("team", "t") + ci + secret("ci", "c"));
        Shell team = LoginCluster.login(cluster, "team", "t");
        Shell operator = LoginCluster.login(cluster, "ci", "c");

        run(team, 0, "apply --owner team", topic("team-a", ""));
        run(team, 1, "apply --owner team", topic("team-b", "") + topic("foreign", ""));
        assertThat(run(operator, 1, "apply --owner platform", user("ci", SCRAM + acls()))
                        .err())
                .contains("its own operator");
        assertThat(run(operator, 1, "apply --owner platform", ci + secret("ci", "d"))
                        .err())
                .contains("its own operator");

        assertThat(cluster.image().topic("team-a")).isNotNull();
        assertThat(cluster.image().topic("team-b")).isNull();
    }

    @Test
    void userWhoMayOnlyDescribeSeesThePlanOfAPrune() {
        String rights = acls("allow Describe topic seen-", "allow DescribeConfigs topic seen-");
        run(0, "apply --owner readers", user("reader", SCRAM + rights) + secret("reader", "r"));
        run(0, "apply --owner seen", topic("seen-old", ""));
        Shell reader = LoginCluster.login(cluster, "reader", "r");

        assertThat(run(reader, 1, "diff --owner seen --prune", topic("seen-new", ""))
                        .out())
                .contains("+ topic seen-new", "- topic seen-old", "has not checked");
        assertThat(run(reader, 2, "diff --owner seen", topic("seen-new", "replicas: 5, config: {retention.sm: 1}"))
                        .err())
                .contains("only 3 brokers", "retention.sm");
        assertThat(run(reader, 1, "apply --owner seen --prune -y", settings("")).err())
                .contains("needs the right Delete");
    }

    @Test
    void manyTopicsAndAclsTakeFewEntriesOfTheMetadataLog() {
        String files = IntStream.range(0, 200)
                .mapToObj(n -> topic("many-" + n, "partitions: 1, replicas: 1")
                        + user(
                                "many-" + n,
                                acls(IntStream.range(0, 10)
                                        .mapToObj(i -> "allow Read group g" + i)
                                        .toArray(String[]::new))))
                .collect(Collectors.joining());
        long before = cluster.image().index();

        assertThat(run(0, "apply --owner many", files).out()).endsWith("applied 2,200 changes\n");

        assertThat(cluster.image().index() - before).isLessThan(100);
        run(0, "diff --owner many", files);
        run(0, "apply --owner many --prune -y", settings(""));
        assertThat(cluster.image().access().acls().values())
                .noneMatch(acl -> acl.principal().startsWith("User:many"));
    }
}
