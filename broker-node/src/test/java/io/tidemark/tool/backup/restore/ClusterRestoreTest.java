package io.tidemark.tool.backup.restore;

import static io.tidemark.server.AuthorizedCluster.allow;
import static io.tidemark.server.BrokerCluster.PATIENCE;
import static io.tidemark.tool.backup.restore.LoginCluster.login;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.node.OwnAdmin;
import io.tidemark.server.AuthorizedCluster;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.TransactionClients;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster of three brokers with logins is backed up, and restored into one broker with other defaults (W9, W10). */
@Tag("long")
class ClusterRestoreTest {
    private static final String LONGEST_TOPIC = "t".repeat(249);
    private static final String LONGEST_GROUP = "g".repeat(Short.MAX_VALUE);
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final OffsetAndMetadata BILLED = new OffsetAndMetadata(2, Optional.of(0), "a \"note\" é");
    private static final ClientQuotaEntity SHOP = new ClientQuotaEntity(Map.of("user", "shop"));
    private static final Map<String, List<String>> RECORDS = new TreeMap<>();

    @TempDir
    static Path root;

    private static String restore;
    private static BrokerCluster cluster;
    private static TransactionClients clients;
    private static Shell shell;
    private static JsonNode report;

    @BeforeAll
    static void backUpAndRestore() throws Exception {
        restore = "backup restore " + root.resolve("backup");
        start("old", 3, Map.of("log.retention.ms", "-1", "log.cleaner.backoff.ms", "100"));
        writeTopics();
        writeGroupsAndAccess();
        shell.run(0, "backup create " + root.resolve("backup"));
        writeTransactions();
        shell.run(0, "backup create " + root.resolve("backup"));
        List.of("orders", "table", "emptied", LONGEST_TOPIC).forEach(topic -> RECORDS.put(topic, shell.records(topic)));
        stop();

        start("new", 1, LoginCluster.ONE_BROKER);
        addUser("root", "new-secret");
        setQuota("producer_byte_rate", 5e6);
        cluster.awaitSameMetadata();
        assertThat(shell.run(1, restore).err()).contains("this cluster has 1", "--replication-factor 1");
        assertThat(shell.run(0, restore + " -r 1 --dry-run").out()).contains("would restore 5 topics");
        assertThat(cluster.image().hiddenTopics()).isEmpty();
        assertThat(cluster.image().access().acls()).isEmpty();
        report = login(cluster, "root", "new-secret")
                .run(0, restore + " -r 1 --json")
                .json();
    }

    @AfterAll
    static void stop() {
        clients.close();
        cluster.close();
        assertThat(cluster.fatal()).isEmpty();
    }

    private static void start(String name, int brokers, Map<String, String> settings) {
        cluster = LoginCluster.start(root.resolve(name), brokers, settings);
        clients = new TransactionClients(cluster);
        shell = Shell.of(cluster);
    }

    private static void writeTopics() throws Exception {
        clients.create(new NewTopic("orders", 2, (short) 3));
        clients.create(new NewTopic("payments", 2, (short) 3));
        clients.create(new NewTopic("emptied", 1, (short) 2));
        clients.create(new NewTopic(LONGEST_TOPIC, 1, (short) 3)
                .configs(Map.of("retention.ms", "3600000", "deletion.protection", "true")));
        clients.create(new NewTopic("table", 1, (short) 3)
                .configs(Map.of(
                        "cleanup.policy", "compact", "max.compaction.lag.ms", "100", "delete.retention.ms", "1")));
        shell.run(
                0,
                "produce orders -p 0 --json -z zstd",
                "{\"value\":\"trimmed\"}",
                "{\"value\":\"a\",\"headers\":[{\"key\":\"h\",\"value\":null},{\"key\":\"h\",\"value\":\"\"}]}",
                "{\"key\":\"\",\"value\":\"b\"}");
        shell.run(0, "produce emptied", "a", "b");
        shell.run(0, "produce " + LONGEST_TOPIC, "a");
        clients.admin()
                .deleteRecords(Map.of(
                        ORDERS,
                        RecordsToDelete.beforeOffset(1),
                        new TopicPartition("emptied", 0),
                        RecordsToDelete.beforeOffset(2)))
                .all()
                .get();
        shell.run(0, "produce table -K =", "stays=1", "erased=2", "changes=3");
        shell.run(0, "produce table --json", "{\"key\":\"erased\",\"value\":null}");
        shell.run(0, "produce table -K =", "changes=4");
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(clients.read("table")).containsExactly("1", "4"));
    }

    private static void writeGroupsAndAccess() throws Exception {
        Admin admin = clients.admin();
        admin.alterConsumerGroupOffsets("billing", Map.of(ORDERS, BILLED)).all().get();
        admin.alterConsumerGroupOffsets(
                        LONGEST_GROUP, Map.of(new TopicPartition(LONGEST_TOPIC, 0), new OffsetAndMetadata(1)))
                .all()
                .get();
        admin.alterShareGroupOffsets("workers", Map.of(ORDERS, 2L)).all().get();
        addUser("shop", "secret");
        addUser("root", "old-secret");
        setQuota("producer_byte_rate", 1e6);
        setQuota("consumer_byte_rate", 2e6);
        admin.createAcls(List.of(
                        allow("shop", AclOperation.READ, ResourceType.TOPIC, "orders"),
                        new AclBinding(
                                new ResourcePattern(ResourceType.GROUP, "bill", PatternType.PREFIXED),
                                new AccessControlEntry("User:intern", "*", AclOperation.ALL, AclPermissionType.DENY))))
                .all()
                .get();
        new OwnAdmin(admin).setForCluster("message.max.bytes", 2_000_000).get();
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.GROUP, "workers"),
                                List.of(new AlterConfigOp(
                                        new ConfigEntry("share.isolation.level", "read_committed"),
                                        AlterConfigOp.OpType.SET)),
                        new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "all"),
                                List.of(new AlterConfigOp(
                                        new ConfigEntry("interval.ms", "60000"), AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    private static void writeTransactions() {
        KafkaProducer<String, String> producer = clients.producer("till");
        pay(producer, "committed").commitTransaction();
        pay(producer, "aborted").abortTransaction();
        pay(producer, "open");
    }

    private static KafkaProducer<String, String> pay(KafkaProducer<String, String> producer, String value) {
        producer.beginTransaction();
        List.of(0, 1)
                .forEach(
                        partition -> assertThat(producer.send(new ProducerRecord<>("payments", partition, null, value)))
                                .succeedsWithin(PATIENCE));
        return producer;
    }

    private static void addUser(String name, String password) throws Exception {
        clients.admin()
                .alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                        name, new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), password)))
                .all()
                .get();
    }

    private static void setQuota(String key, double value) throws Exception {
        clients.admin()
                .alterClientQuotas(
                        List.of(new ClientQuotaAlteration(SHOP, List.of(new ClientQuotaAlteration.Op(key, value)))))
                .all()
                .get();
    }

    /** Null header values came back empty in osodevops/kafka-backup 155. */
    @Test
    void recordsKeepTheirOffsetsTimesKeysAndHeaders() {
        assertThat(RECORDS.get("orders")).hasSize(2).first().asString().contains("\"offset\":1", "\"value\":null");
        RECORDS.forEach(
                (topic, records) -> assertThat(shell.records(topic)).as(topic).isEqualTo(records));
    }

    /** An empty partition failed the restore in itadventurer/kafka-backup 17. */
    @Test
    void emptyPartitionsKeepTheirOffsets() {
        Map<TopicPartition, Long> offsets =
                Map.of(new TopicPartition("orders", 1), 0L, new TopicPartition("emptied", 0), 2L);
        try (var consumer = clients.consumer(Map.of())) {
            assertThat(consumer.beginningOffsets(offsets.keySet())).isEqualTo(offsets);
            assertThat(consumer.endOffsets(offsets.keySet())).isEqualTo(offsets);
        }
    }

    /** Redpanda's manual says that its restore leaves topics without the tier empty, and can tear transactions. */
    @Test
    void openTransactionIsAbortedAndItsProducerStartsAgain() {
        pay(clients.producer("till"), "new").commitTransaction();
        await().atMost(PATIENCE)
                .untilAsserted(() ->
                        assertThat(clients.read("payments")).containsExactly("committed", "new", "committed", "new"));
    }

    /** A restore succeeded without committing any offset in osodevops/kafka-backup 148. */
    @Test
    void groupsAreListedAndContinueAtTheirOffsets() throws Exception {
        assertThat(clients.admin().listGroups().all().get())
                .extracting(GroupListing::groupId)
                .containsOnly("billing", "workers", LONGEST_GROUP);
        assertThat(clients.admin()
                        .listConsumerGroupOffsets("billing")
                        .partitionsToOffsetAndMetadata()
                        .get())
                .isEqualTo(Map.of(ORDERS, BILLED));
        assertThat(shell.run(0, "consume orders -g billing -n 1").out()).isEqualTo("b\n");
    }

    @Test
    void shareGroupContinuesAtItsStartOffset() {
        try (var worker = new KafkaShareConsumer<>(
                Map.of("bootstrap.servers", cluster.bootstrap(), "group.id", "workers"),
                new StringDeserializer(),
                new StringDeserializer())) {
            worker.subscribe(List.of("orders"));
            assertThat(worker.poll(PATIENCE)).extracting(ConsumerRecord::value).containsExactly("b");
        }
    }

    /** Restored topics lost their retention and cleanup policy in osodevops/kafka-backup 136. */
    @Test
    void settingsKeepTheirEffect() {
        assertThat(shell.run(0, "topic config table").out())
                .containsPattern("cleanup.policy +compact")
                .containsPattern("\nretention.ms +-1")
                .containsPattern("max.message.bytes +2000000");
        assertThat(List.<Map<String, String>>copyOf(cluster.image().configs().values()))
                .contains(
                        Map.of("retention.ms", "-1"),
                        Map.of("share.isolation.level", "read_committed"),
                        Map.of("interval.ms", "60000"));
        assertThat(report.get("expiring")).extracting(JsonNode::asText).containsExactly(LONGEST_TOPIC);
        assertThat(shell.run(1, restore + " -r 1 --replace -y -t " + LONGEST_TOPIC)
                        .err())
                .contains("is protected");
    }

    @Test
    void usersLogInWithTheirRightsAndNothingIsOverwritten() throws Exception {
        assertThat(login(cluster, "shop", "secret").values("orders")).containsExactly("a", "b");
        assertThat(login(cluster, "shop", "secret").run(1, restore).err()).contains("ALTER on the cluster");
        login(cluster, "root", "new-secret").run(0, "topic list");
        assertThat(clients.admin()
                        .describeClientQuotas(ClientQuotaFilter.all())
                        .entities()
                        .get())
                .containsEntry(SHOP, Map.of("producer_byte_rate", 5e6, "consumer_byte_rate", 2e6));
        assertThat(report.get("differing").toString()).contains("the user root", "producer_byte_rate of user=shop");
    }

    @Test
    void userIsNotLockedOutAndAFailureAfterTheNamingIsContinued(@TempDir Path folder) throws Exception {
        try (AuthorizedCluster secured = new AuthorizedCluster(folder, 3)) {
            secured.add(
                    allow("intern", AclOperation.ALL, ResourceType.CLUSTER, "kafka-cluster"),
                    allow("intern", AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, "*"),
                    allow("intern", AclOperation.DESCRIBE, ResourceType.TOPIC, "*"),
                    allow("intern", AclOperation.ALL, ResourceType.GROUP, "*"));
            Shell intern = new Shell(secured.client("intern"));
            assertThat(intern.run(1, restore).err()).contains("could lock out User:intern");
            assertThat(secured.image().hiddenTopics()).isEmpty();

            assertThat(intern.run(1, restore + " --no-acls").err())
                    .contains("the group workers lacks offsets", "The topics are restored");
            secured.admin()
                    .alterConsumerGroupOffsets("billing", Map.of(ORDERS, new OffsetAndMetadata(3)))
                    .all()
                    .get();
            Shell admin = new Shell(secured.client(AuthorizedCluster.ADMIN));
            assertThat(admin.run(0, restore).err())
                    .contains("continues", "an earlier run has restored", "the group billing has moved");
            assertThat(admin.run(0, "group describe workers").out()).containsPattern("orders +0 +2");
            assertThat(new Shell(secured.client("shop")).records("orders")).isEqualTo(RECORDS.get("orders"));
        }
    }
}
