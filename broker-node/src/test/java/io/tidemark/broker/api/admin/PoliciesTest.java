package io.tidemark.broker.api.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.broker.coordinator.share.QueueClients;
import io.tidemark.broker.net.LogLines;
import io.tidemark.broker.net.RawClient;
import io.tidemark.broker.security.access.AuditLog;
import io.tidemark.config.PolicyConfig;
import io.tidemark.console.ConsoleClient;
import io.tidemark.model.metadata.BackupOrder;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.MirrorOrder.SourceTopic;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.node.OwnAdmin;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.GroupClients;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.apache.logging.log4j.Level;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tries each way of creating or changing a topic against a broker with both policies. */
@Tag("long")
class PoliciesTest {
    private static final List<String> SEEN = new CopyOnWriteArrayList<>();
    private static BrokerCluster cluster;
    private static Admin admin;

    /** Refuses names that begin with "bad", many partitions, and both kinds of cleanup together. */
    public static final class Rules implements CreateTopicPolicy, AlterConfigPolicy {
        private int most;

        @Override
        public void configure(Map<String, ?> keys) {
            most = Integer.parseInt((String) keys.get("rules.most"));
        }

        @Override
        public void validate(CreateTopicPolicy.RequestMetadata topic) {
            SEEN.add(topic.topic() + " " + topic.numPartitions() + "x" + topic.replicationFactor() + " "
                    + new TreeMap<>(topic.configs()));
            if (topic.topic().startsWith("bad") || topic.numPartitions() > most) {
                throw new PolicyViolationException("not here");
            }
        }

        @Override
        public void validate(AlterConfigPolicy.RequestMetadata change) {
            SEEN.add(change.resource().name() + " " + change.configs());
            if (change.configs().containsValue("delete,compact")) {
                throw new PolicyViolationException("not here");
            }
        }

        @Override
        public void close() {
            SEEN.clear();
        }
    }

    @BeforeAll
    static void start(@TempDir Path root) {
        cluster = new BrokerCluster(
                root,
                1,
                1,
                Map.of(
                        PolicyConfig.CREATE,
                        Rules.class.getName(),
                        PolicyConfig.ALTER,
                        Rules.class.getName(),
                        "offsets.topic.replication.factor",
                        "1",
                        "share.coordinator.state.topic.replication.factor",
                        "1",
                        "share.coordinator.state.topic.min.isr",
                        "1",
                        "audit.log.enable",
                        "true",
                        "errors.deadletterqueue.auto.create.topics.enable",
                        "true",
                        "errors.deadletterqueue.topic.name.prefix",
                        "bad",
                        "rules.most",
                        "3"));
        admin = GroupClients.admin(cluster);
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
    }

    private static void refused(Future<?> answer) {
        assertThatThrownBy(answer::get)
                .hasCauseInstanceOf(PolicyViolationException.class)
                .hasMessageContaining("not here");
    }

    private static NewTopic topic(String name) {
        return new NewTopic(name, Optional.empty(), Optional.of((short) 1));
    }

    private static Future<Void> order(String resource, Object order) throws IOException {
        return new OwnAdmin(admin)
                .order(resource, order.getClass().getSimpleName(), new ObjectMapper().writeValueAsString(order));
    }

    @Test
    void eachRowHasItsOwnOutcomeAndAPolicyThatFailsRefuses() throws Exception {
        var answers = admin.createTopics(
                        List.of(topic("bad"), topic("good"), new NewTopic("assigned", Map.of(0, List.of(1)))))
                .values();
        refused(answers.get("bad"));
        answers.get("good").get();
        assertThatThrownBy(answers.get("assigned")::get).hasMessageContaining("Rules failed");
        assertThat(SEEN).contains("good 1x1 {}");
        assertThat(admin.listTopics().names().get()).contains("good").doesNotContain("bad", "assigned");

        refused(admin.createPartitions(Map.of("good", NewPartitions.increaseTo(4)))
                .all());
        admin.createPartitions(Map.of("good", NewPartitions.increaseTo(3)))
                .all()
                .get();
        refused(admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.TOPIC, "good"),
                        List.of(new AlterConfigOp(
                                new ConfigEntry("cleanup.policy", "compact"), AlterConfigOp.OpType.APPEND))))
                .all());
    }

    @Test
    void automaticCreationAndTheConsoleAreChecked() throws Exception {
        try (RawClient client =
                new RawClient(cluster.image().broker(1).endpoints().get(0).port())) {
            client.call(new MetadataRequest.Builder(List.of("bad-auto", "auto"), true).build());
        }
        Awaitility.await()
                .atMost(BrokerCluster.PATIENCE)
                .until(() -> cluster.image().topic("auto") != null);
        assertThat(cluster.image().topic("bad-auto")).isNull();
        assertThat(new ConsoleClient(cluster.console(1))
                        .call("POST", "topics", "{'name':'bad-page','replicas':1}")
                        .raw()
                        .body())
                .asString()
                .contains("not here");
    }

    @Test
    void restoresAreChecked() throws Exception {
        Map<String, String> kept = Map.of("undo.retention.ms", "3600000");
        Uuid id = admin.createTopics(List.of(topic("gone").configs(kept)))
                .topicId("gone")
                .get();
        admin.deleteTopics(List.of("gone")).all().get();
        refused(new OwnAdmin(admin).order(OwnResource.DELETED, OwnResource.RESTORE, id + " bad-back"));
        new OwnAdmin(admin)
                .order(OwnResource.DELETED, OwnResource.RESTORE, id + " back")
                .get();
        assertThat(SEEN).contains("back 1x1 " + kept);
        refused(order(
                OwnResource.BACKUP,
                new BackupOrder.Begin(
                        "key", List.of(new BackupOrder.NewCopy("large", 4, 1, Map.of(), 0, 0)), false, false)));
    }

    @Test
    void mirrorLeavesOutRefusedTopicsAndSettings() throws Exception {
        order(
                        OwnResource.MIRROR,
                        new MirrorOrder.Start(
                                "old",
                                Mirror.NO_VERSION,
                                new Mirror.Settings("other", List.of("*copy"), 0, 1, Map.of(), false)))
                .get();
        long version = cluster.image().mirrors().named("old").version();
        String id = Uuid.randomUuid().toString();
        Map<String, String> first = Map.of("cleanup.policy", "compact");
        order(
                        OwnResource.MIRROR,
                        new MirrorOrder.Follow("old", version, List.of(new SourceTopic("copy", id, 1, 0, first))))
                .get();
        order(
                        OwnResource.MIRROR,
                        new MirrorOrder.Follow(
                                "old",
                                version,
                                List.of(
                                        new SourceTopic(
                                                "bad-copy", Uuid.randomUuid().toString(), 1, 0, Map.of()),
                                        new SourceTopic("copy", id, 5, 0, Map.of("cleanup.policy", "delete,compact")))))
                .get();
        assertThat(cluster.image().topic("bad-copy")).isNull();
        assertThat(cluster.image().topic("copy").partitions()).hasSize(5);
        assertThat(cluster.image().configs(io.tidemark.model.metadata.ConfigResource.topic("copy")))
                .isEqualTo(first);
    }

    @Test
    void missingClassStopsTheStart() {
        assertThatThrownBy(() -> new Policies(new PolicyConfig(Map.of(PolicyConfig.ALTER, "no.Such"))))
                .hasMessageContainingAll(PolicyConfig.ALTER, "no.Such", "class path");
    }

    @Test
    void automaticTopicOfDeadLettersIsCheckedAndAudited() throws Exception {
        QueueClients clients = new QueueClients(admin, Map.of("bootstrap.servers", cluster.bootstrap()));
        GroupClients.createTopic(cluster, "jobs", 1, 1);
        clients.set(ConfigResource.Type.GROUP, "jobs", "errors.deadletterqueue.topic.name", "bad-letters");
        clients.seek("jobs", 0);
        clients.write("jobs", List.of("poison"));
        LogLevels.set(AuditLog.LOGGER, "INFO");
        try (LogLines log = new LogLines(Level.INFO);
                var member = clients.member("jobs", Map.of("share.acknowledgement.mode", "explicit"))) {
            member.acknowledge(QueueClients.take(member, 1).get(0), AcknowledgeType.REJECT);
            QueueClients.commit(member);
            Awaitility.await()
                    .atMost(BrokerCluster.PATIENCE)
                    .failFast(() -> cluster.image().topic("bad-letters") != null)
                    .untilAsserted(() -> assertThat(log.all())
                            .anyMatch(line -> line.contains("topic:bad-letters") && line.contains("POLICY_VIOLATION")));
        } finally {
            LogLevels.reset(AuditLog.LOGGER);
        }
        assertThat(SEEN).noneMatch(question -> question.startsWith("__"));
    }
}
