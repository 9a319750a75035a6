package io.tidemark.tool.cli.apply;

import static io.tidemark.tool.apply.Yaml.acls;
import static io.tidemark.tool.apply.Yaml.secret;
import static io.tidemark.tool.apply.Yaml.settings;
import static io.tidemark.tool.apply.Yaml.topic;
import static io.tidemark.tool.apply.Yaml.user;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.config.PolicyConfig;
import io.tidemark.server.BrokerCluster;
import io.tidemark.tool.backup.restore.LoginCluster;
import io.tidemark.tool.backup.restore.Shell;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs plans whose steps affect each other, and plans of operators with few rights. */
@Tag("long")
class ApplyEdgesTest {
    private static final String SCRAM = "authentication: {type: scram-sha-512}, ";

    @TempDir
    static Path root;

    private static BrokerCluster cluster;
    private static Shell shell;
    private static Admin admin;

    /** Demands that a topic whose name begins with "spare" has more replicas than it needs in sync. */
    public static final class Rules implements CreateTopicPolicy {
        @Override
        public void configure(Map<String, ?> keys) {}

        @Override
        public void validate(RequestMetadata topic) {
            if (topic.topic().startsWith("spare")
                    && topic.replicationFactor()
                            <= Integer.parseInt(topic.configs().get("min.insync.replicas"))) {
                throw new PolicyViolationException("needs a spare replica");
            }
        }

        @Override
        public void close() {}
    }

    @BeforeAll
    static void start() {
        cluster = LoginCluster.start(root.resolve("cluster"), 3, Map.of(PolicyConfig.CREATE, Rules.class.getName()));
        shell = Shell.of(cluster);
        admin = Admin.create(shell.client());
    }

    @AfterEach
    void resetDefaults() throws Exception {
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.BROKER, ""),
                        List.of(
                                new AlterConfigOp(
                                        new ConfigEntry("log.retention.ms", null), AlterConfigOp.OpType.DELETE),
                                new AlterConfigOp(
                                        new ConfigEntry("undo.retention.ms", "86400000"), AlterConfigOp.OpType.SET))))
                .all()
                .get();
        cluster.awaitSameMetadata();
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
    }

    private static Shell.Result run(Shell client, int status, String command, String files) {
        try {
            return client.run(status, command + " -f -", files);
        } finally {
            cluster.awaitSameMetadata();
        }
    }

    private static Shell.Result run(int status, String command, String files) {
        return run(shell, status, command, files);
    }

    private static Shell operator(String name, String... rules) {
        run(0, "apply --owner staff", user(name, SCRAM + acls(rules)) + secret(name, "x"));
        return LoginCluster.login(cluster, name, "x");
    }

    @Test
    void shorterDefaultNeedsAConfirmationAlsoForTopicsThatTheOperatorCannotSee() {
        run(0, "apply --owner unseen", topic("unseen", "partitions: 1"));
        shell.run(0, "produce unseen", "a");
        Shell platform = operator("platform", "allow All cluster x");

        run(platform, 2, "apply --owner platform", settings("defaults: {log.retention.ms: 1}"));

        assertThat(cluster.image().configs(io.tidemark.model.metadata.ConfigResource.CLUSTER_DEFAULT))
                .doesNotContainKey("log.retention.ms");
    }

    @Test
    void topicIsNotPrunedByAPlanThatAlsoEndsUndo() {
        run(0, "apply --owner undo", topic("undone", "partitions: 1"));

        assertThat(run(1, "apply --owner undo --prune -y", settings("defaults: {undo.retention.ms: 0}"))
                        .err())
                .contains("may end undo");
        assertThat(cluster.image().topic("undone")).isNotNull();
    }

    @Test
    void pruneAndAShorterDefaultFitIntoOnePlan() {
        run(0, "apply --owner both", topic("both", "partitions: 1"));

        run(1, "diff --owner both --prune", settings("defaults: {log.retention.ms: 1d}"));
    }

    @Test
    void policyJudgesTheReplicasWithTheNewSettings() {
        run(0, "apply --owner spare", topic("spare", "replicas: 3, config: {min.insync.replicas: 1}"));

        Shell.Result result =
                run(1, "apply --owner spare -y", topic("spare", "replicas: 2, config: {min.insync.replicas: 2}"));

        assertThat(cluster.image().topicConfig("spare", "min.insync.replicas"))
                .as(result.err())
                .isEqualTo("1");
    }

    @Test
    void rightForTheMarksIsCheckedFirst() {
        run(0, "apply --owner marks", topic("marks-a", ""));
        Shell pruner = operator("pruner", "allow Delete topic marks-", "allow DescribeConfigs topic marks-");

        Shell.Result result = run(pruner, 1, "apply --owner marks --prune -y", settings(""));

        assertThat(cluster.image().topic("marks-a")).as(result.err()).isNotNull();
    }

    @Test
    void passwordAmongTheDefaultsIsNotPrinted() {
        assertThat(run(2, "diff", settings("defaults: {listener.name.clients.ssl.key.password: hunter2}"))
                        .toString())
                .doesNotContain("hunter2");
    }

    @Test
    void filesCanEndAProtection() {
        run(0, "apply --owner kept", topic("kept", "config: {deletion.protection: true}"));

        run(0, "apply --owner kept -y", topic("kept", "config: {deletion.protection: false}"));
        run(0, "diff --owner kept", topic("kept", "config: {deletion.protection: false}"));
    }

    @Test
    void userWithoutTheMechanismOfItsDocumentDiffers() throws Exception {
        String files = user("half", SCRAM + acls()) + secret("half", "x");
        run(0, "apply --owner half", files);
        admin.alterUserScramCredentials(List.of(new UserScramCredentialDeletion("half", ScramMechanism.SCRAM_SHA_512)))
                .all()
                .get();
        cluster.awaitSameMetadata();

        run(1, "diff --owner half", files);
    }

    @Test
    void topicsWhoseNamesCollideChangeNothing() {
        run(1, "apply --owner dots", topic("dots.a", "") + topic("dots_a", ""));

        assertThat(cluster.image().topic("dots.a") == null)
                .isEqualTo(cluster.image().topic("dots_a") == null);
    }
}
