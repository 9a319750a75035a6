package io.tidemark.console;

import static io.tidemark.server.AuthorizedCluster.allow;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.apache.kafka.common.resource.ResourceType.CLUSTER;
import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import io.tidemark.console.api.Routes;
import io.tidemark.console.cluster.Backend;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.node.OwnAdmin;
import io.tidemark.server.BrokerCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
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
import org.assertj.core.api.Assertions;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares each path of the console, for users with no, some and all rights, with what Kafka's protocol gives them. */
@Tag("cluster")
class ConsoleAccessTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final ConfigResource SETTINGS = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
    private static final Map<String, ConsoleClient> USERS = new HashMap<>();
    private static ConsoleCluster cluster;

    private interface Equivalent {
        void run(Admin admin, String user) throws Exception;
    }

    private record Row(String method, String path, String body, Equivalent kafka) {}

    private static Stream<Row> reads(Equivalent kafka, String... paths) {
        return Stream.of(paths).map(path -> new Row("GET", path, "", kafka));
    }

    private static final Equivalent COMMIT =
            (admin, user) -> admin.alterConsumerGroupOffsets("billing", Map.of(ORDERS, new OffsetAndMetadata(0)))
                    .all()
                    .get();

    private static final Equivalent SET_PASSWORD =
            (admin, user) -> admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                            "b", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), "b")))
                    .all()
                    .get();

    static final String RULE = "{'principal':'User:a','permission':'ALLOW','operation':'READ','resourceType':'TOPIC',"
            + "'patternType':'LITERAL','name':'a','host':'*'}";

    private static final List<Row> TABLE = Streams.concat(
                    reads(
                            (admin, user) -> new OwnAdmin(admin)
                                    .describe(OwnResource.LATENCY)
                                    .get(),
                            "latency"),
                    reads(
                            (admin, user) -> admin.listTopics().names().get(),
                            "cluster",
                            "cluster/status",
                            "find",
                            "deleted",
                            "losses",
                            "topics",
                            "groups"),
                    reads(
                            (admin, user) -> admin.describeAcls(AclBindingFilter.ANY)
                                    .values()
                                    .get(),
                            "charts",
                            "brokers",
                            "brokers/2/partitions",
                            "balance",
                            "balance/plan",
                            "brokers/2/retirement",
                            "racks",
                            "mirrors",
                            "history",
                            "history/outline",
                            "history/incidents",
                            "state",
                            "access",
                            "access/decision?principal=User:reader&resource=orders",
                            "access/users"),
                    reads(
                            (admin, user) -> admin.describeClientQuotas(ClientQuotaFilter.all())
                                    .entities()
                                    .get(),
                            "access/quotas",
                            "brokers/2/settings"),
                    reads(
                            (admin, user) -> admin.describeTopics(List.of("orders"))
                                    .allTopicNames()
                                    .get(),
                            "topics/orders",
                            "topics/orders/charts",
                            "topics/orders/bounds?partitions=0",
                            "topics/orders/partitions",
                            "topics/orders/partitions/0"),
                    reads(
                            (admin, user) -> admin.describeConfigs(List.of(SETTINGS))
                                    .all()
                                    .get(),
                            "topics/orders/settings"),
                    reads(
                            (admin, user) -> consume(user),
                            "topics/orders/records",
                            "topics/orders/records/0/0",
                            "topics/orders/records/0/0/schemas"),
                    reads(
                            (admin, user) -> admin.describeConsumerGroups(List.of("billing"))
                                    .all()
                                    .get(),
                            "groups/billing",
                            "groups/billing/charts"),
                    reads(COMMIT, "groups/billing/seek?to=start"),
                    Stream.of(
                            new Row("POST", "groups/billing/seek", "{'to':'start','confirm':'billing'}", COMMIT),
                            new Row("POST", "topics/orders/records", "{}", (admin, user) -> produce(user)),
                            new Row(
                                    "POST",
                                    "topics/orders/settings",
                                    "{'name':'segment.ms'}",
                                    (admin, user) -> admin.incrementalAlterConfigs(Map.of(
                                                    SETTINGS,
                                                    List.of(new AlterConfigOp(
                                                            new ConfigEntry("segment.ms", ""),
                                                            AlterConfigOp.OpType.DELETE))))
                                            .all()
                                            .get()),
                            new Row(
                                    "POST",
                                    "topics",
                                    "{'name':'a'}",
                                    (admin, user) -> admin.createTopics(List.of(new NewTopic("b", 1, (short) 1)))
                                            .all()
                                            .get()),
                            new Row(
                                    "POST",
                                    "topics/a/partitions",
                                    "{'partitions':2}",
                                    (admin, user) -> admin.createPartitions(Map.of("b", NewPartitions.increaseTo(2)))
                                            .all()
                                            .get()),
                            new Row(
                                    "DELETE",
                                    "topics/spare/records",
                                    "{'confirm':'spare'}",
                                    (admin, user) -> admin.deleteRecords(Map.of(
                                                    new TopicPartition("spare", 0), RecordsToDelete.beforeOffset(0)))
                                            .all()
                                            .get()),
                            new Row(
                                    "POST",
                                    "access",
                                    RULE,
                                    (admin, user) -> admin.createAcls(List.of(allow("b", READ, TOPIC, "b")))
                                            .all()
                                            .get()),
                            new Row(
                                    "DELETE",
                                    "access",
                                    RULE,
                                    (admin, user) -> admin.deleteAcls(List.of(
                                                    allow("b", READ, TOPIC, "b").toFilter()))
                                            .all()
                                            .get()),
                            new Row(
                                    "DELETE",
                                    "losses",
                                    "{'index':0}",
                                    (admin, user) -> new OwnAdmin(admin)
                                            .order(OwnResource.LOSS, OwnResource.DISMISS, 0)
                                            .get()),
                            new Row("POST", "access/users", "{'name':'a','password':'a'}", SET_PASSWORD),
                            new Row("DELETE", "access/users", "{'name':'a','confirm':'a'}", SET_PASSWORD),
                            new Row(
                                    "POST",
                                    "access/quotas",
                                    "{'parts':{'user':'a'},'name':'producer_byte_rate'}",
                                    (admin, user) -> admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                                                    new ClientQuotaEntity(Map.of("user", "b")),
                                                    List.of(new ClientQuotaAlteration.Op("producer_byte_rate", null)))))
                                            .all()
                                            .get()),
                            new Row(
                                    "DELETE",
                                    "topics/a",
                                    "{'confirm':'a'}",
                                    (admin, user) -> admin.deleteTopics(List.of("b"))
                                            .all()
                                            .get())))
            .toList();

    /** These have tests of their own; those of groups are in {@link DailyTasksTest}. */
    private static final List<Row> OWN = List.of(
            new Row("POST", "brokers/9/retirement", "{'confirm':'9'}", null),
            new Row("DELETE", "brokers/9/retirement", "{}", null),
            new Row("GET", "groups/G/queue", "", null),
            new Row("DELETE", "groups/G", "", null),
            new Row("POST", "deleted/ID/restore", "", null));

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        cluster = new ConsoleCluster(root, true);
        for (String topic : List.of("orders", "salaries")) {
            cluster.topic(topic, 1);
            cluster.fill(topic, 0, 10);
            cluster.commit("mixed", topic, 0, 0);
        }
        cluster.topic("spare", 1);
        cluster.commit("billing", "orders", 0, 0);
        cluster.commit("payroll", "salaries", 0, 0);
        USERS.put("admin", cluster.addUser("admin"));
        USERS.put("nobody", cluster.addUser("nobody"));
        USERS.put(
                "reader",
                cluster.addUser(
                        "reader",
                        allow("reader", READ, TOPIC, "orders"),
                        allow("reader", READ, GROUP, "billing"),
                        allow("reader", DESCRIBE, GROUP, "mixed")));
        USERS.put(
                "writer",
                cluster.addUser(
                        "writer",
                        allow("writer", WRITE, TOPIC, "orders"),
                        allow("writer", ALTER_CONFIGS, TOPIC, "orders")));
        USERS.put(
                "watcher",
                cluster.addUser(
                        "watcher",
                        allow("watcher", DESCRIBE, CLUSTER, "kafka-cluster"),
                        allow("watcher", DESCRIBE, TOPIC, "orders"),
                        allow("watcher", DESCRIBE, GROUP, "billing")));
        USERS.get("admin")
                .await(
                        "groups",
                        groups -> assertThat(groups.findValuesAsText("records"))
                                .containsExactlyInAnyOrder("10", "10", "20"));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    static List<Routes.Route> routes() {
        return new Routes(new Backend(0, null, null, null, null, null, null, null, null, null), null).all();
    }

    private static void consume(String user) {
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(cluster.clientOf(user), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(ORDERS));
            consumer.seek(ORDERS, 0);
            assertThat(consumer.poll(BrokerCluster.PATIENCE)).isNotEmpty();
        }
    }

    private static void produce(String user) throws Exception {
        try (KafkaProducer<String, String> producer = cluster.producer(cluster.clientOf(user))) {
            producer.send(new ProducerRecord<>("orders", "v")).get();
        }
    }

    @Test
    void everyPathHasARowHereAndInTheManualAndNeedsALogin() throws IOException {
        String manual = Files.readString(Path.of("../docs/reference/console-api.md"));
        ConsoleClient stranger = cluster.console(1);
        assertThat(routes()).allSatisfy(route -> {
            String pattern = route.method() + " " + route.path().replace("*", "\\w+");
            assertThat(Iterables.concat(TABLE, OWN))
                    .anyMatch(row -> (row.method() + " " + row.path()).matches(pattern + "(\\?.*)?"));
            assertThat(manual).containsPattern("`" + pattern + "`");
            assertThat(stranger.call(route.method(), route.path(), "{}").status())
                    .isEqualTo(401);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"nobody", "reader", "writer", "watcher", "admin"})
    void consoleGivesWhatTheProtocolGives(String user) throws Exception {
        ConsoleClient console = USERS.get(user);
        try (Admin admin = Admin.create(cluster.clientOf(user))) {
            assertThat(console.get("topics").findValuesAsText("name"))
                    .containsExactlyInAnyOrderElementsOf(admin.listTopics(new ListTopicsOptions().listInternal(true))
                            .names()
                            .get());
            assertThat(console.get("groups").findValuesAsText("name"))
                    .containsExactlyInAnyOrderElementsOf(admin.listGroups().all().get().stream()
                            .map(GroupListing::groupId)
                            .toList());
            for (Row row : TABLE) {
                Throwable refusal = Assertions.catchThrowable(() -> row.kafka().run(admin, user));
                ConsoleClient.Answer answer = console.call(row.method(), row.path(), row.body());
                assertThat(answer.status())
                        .as("%s: %s, %s", row, answer.text(), refusal)
                        .isEqualTo(refusal == null ? 200 : 403);
                if (!user.equals("admin")) {
                    assertThat(answer.text()).doesNotContain("salaries");
                }
                cluster.brokers.awaitSameMetadata();
            }
        }
    }

    @Test
    void hiddenTopicsAndSettingsLeaveNoTrace() throws Exception {
        ConsoleClient reader = USERS.get("reader");
        JsonNode mixed = reader.get("groups/mixed");
        assertThat(mixed.toString()).doesNotContain("salaries");
        assertThat(mixed.at("/group/lag/records")).isEqualTo(mixed.at("/partitions/rows/0/lag/records"));
        assertThat(List.of(
                        "groups/mixed/charts",
                        "topics/salaries",
                        "topics/none",
                        "groups/none",
                        "groups/billing?name=payroll"))
                .allSatisfy(path -> assertThat(reader.status(path)).isEqualTo(403));
        assertThat(USERS.get("watcher").get("brokers/2/partitions").findValuesAsText("topic"))
                .containsExactly("orders");
        assertThat(USERS.get("watcher").get("state").at("/settings/rows")).isEmpty();
    }

    @Test
    void metadataLogNamesTheUser() throws Exception {
        USERS.get("writer")
                .call("POST", "topics/orders/settings", "{'name':'segment.ms','value':'999999'}")
                .ok();
        assertThat(USERS.get("admin")
                        .get("history?topic=orders")
                        .at("/events/0/cause")
                        .asText())
                .startsWith("User:writer with client tidemark-console (127.0.0.1)");
    }

    @Test
    void quotaOfTheUserAppliesAtAnotherBroker() throws Exception {
        cluster.admin
                .alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of("user", "slow")),
                        List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 100.0)))))
                .all()
                .get();
        ConsoleClient slow =
                cluster.addUser("slow", allow("slow", WRITE, TOPIC, "orders"), allow("slow", READ, TOPIC, "orders"));
        slow.call("POST", "topics/orders/records", "{'value':'" + "v".repeat(50_000) + "'}")
                .ok();
        assertThat(slow.call("POST", "topics/orders/records", "{}").text()).contains("used up a quota on broker 2");
        assertThat(slow.get("topics/orders/records").path("pauseMs").asInt())
                .as("a search is not over")
                .isPositive();
    }

    @Test
    void sessionEndsWithItsPasswordOrALogoutAndIsOfOneBroker() throws Exception {
        ConsoleClient before = cluster.addUser("bob");
        ConsoleClient after = cluster.addUser("bob");
        assertThat(before.status("topics")).isEqualTo(401);
        assertThat(after.status("topics")).isEqualTo(200);
        assertThat(new ConsoleClient(after.http(), cluster.brokers.console(2), after.token()).status("topics"))
                .isEqualTo(401);
        after.call("DELETE", "login", "").ok();
        assertThat(after.status("topics")).isEqualTo(401);
    }

    @Test
    void wrongPasswordAndUnknownUserLookAlikeAndAreSlowed() throws Exception {
        ConsoleClient third = cluster.console(3);
        assertThat(third.call("POST", "login", "{'user':'admin','password':'x'}")
                        .text())
                .contains("is wrong")
                .isEqualTo(third.call("POST", "login", "{'user':'none','password':'x'}")
                        .text());
        Awaitility.await()
                .atMost(BrokerCluster.PATIENCE)
                .until(() -> third.call("POST", "login", "{'user':'admin','password':'x'}")
                                .status()
                        == 429);
        assertThat(new ConsoleClient(third.address().replace("https", "http"))
                        .call("GET", "login", "")
                        .text())
                .contains("https://");
    }

    @Test
    void retiringNeedsAlterOnTheCluster() throws Exception {
        for (Row row : OWN.subList(0, 2)) {
            assertThat(USERS.get("watcher")
                            .call(row.method(), row.path(), row.body())
                            .status())
                    .isEqualTo(403);
            assertThat(USERS.get("admin")
                            .call(row.method(), row.path(), row.body())
                            .text())
                    .contains("broker 9 is not registered");
        }
    }

    @Test
    void lastBackupIsShownOnlyToAUserWhoMayDescribeTheCluster() throws Exception {
        cluster.noteBackup(1_000, 300_000);
        Awaitility.await()
                .untilAsserted(() -> assertThat(
                                USERS.get("admin").call("GET", "cluster", "").text())
                        .contains(
                                "\"lastBackup\":{\"timeMs\":1000,",
                                "\"topics\":2,\"clusterTopics\":3",
                                "a backup is overdue"));
        assertThat(cluster.addUser("visitor").call("GET", "cluster", "").text())
                .contains("\"operator\":false")
                .doesNotContain("timeMs", "overdue");
    }

    @Test
    void refusalToRetireNamesATopicOnlyToAUserWhoMayDescribeIt() throws Exception {
        ConsoleClient operator =
                cluster.addUser("operator", allow("operator", AclOperation.ALTER, CLUSTER, "kafka-cluster"));
        assertThat(USERS.get("admin")
                        .call("POST", "brokers/1/retirement", "{'confirm':'1'}")
                        .text())
                .containsPattern("topic \\S+ has a replication factor of 3");
        assertThat(operator.call("POST", "brokers/1/retirement", "{'confirm':'1'}")
                        .text())
                .contains("broker 1 cannot retire", "add a broker")
                .doesNotContainPattern("topic \\S+ has");
    }

    @Test
    void onlyTheUserWhoDeletedATopicRestoresItAndOnlyUnderItsName() throws Exception {
        Function<String, AclBinding> all = user -> new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "team", PatternType.PREFIXED),
                new AccessControlEntry("User:" + user, "*", AclOperation.ALL, AclPermissionType.ALLOW));
        ConsoleClient owner = cluster.addUser("owner", all.apply("owner"));
        ConsoleClient colleague = cluster.addUser("colleague", all.apply("colleague"));
        cluster.topic("team", 1);
        String path = "deleted/" + cluster.brokers.image().topic("team").id() + "/restore";
        owner.call("DELETE", "topics/team", "{'confirm':'team'}");
        assertThat(colleague.get("deleted").toString()).contains("User:owner");
        assertThat(USERS.get("nobody").get("deleted").toString()).doesNotContain("team");
        assertThat(List.of(
                        USERS.get("nobody").call("POST", path, "{'name':'team'}"),
                        colleague.call("POST", path, "{'name':'team'}"),
                        owner.call("POST", path, "{'name':'team2'}"),
                        owner.call("POST", path, "{'name':'team','confirm':'team'}"),
                        owner.call("POST", path, "{'name':'team'}")))
                .map(ConsoleClient.Answer::status)
                .containsExactly(404, 403, 403, 403, 200);
        owner.call("DELETE", "topics/team", "{'confirm':'team'}");
        cluster.brokers.awaitSameMetadata();
    }
}
