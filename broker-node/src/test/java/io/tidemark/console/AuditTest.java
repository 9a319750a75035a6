package io.tidemark.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.broker.api.admin.AuditedCommands;
import io.tidemark.broker.api.admin.LogLevels;
import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.broker.net.Caller;
import io.tidemark.broker.net.ListenerSecurity;
import io.tidemark.broker.net.LogLines;
import io.tidemark.broker.net.RawClient;
import io.tidemark.broker.net.SampleRequests;
import io.tidemark.broker.security.access.AuditLog;
import io.tidemark.broker.security.login.ListenerValues;
import io.tidemark.broker.security.login.Principals;
import io.tidemark.common.schema.RecordedRegistry;
import io.tidemark.config.Listener;
import io.tidemark.config.SchemaRegistryConfig;
import io.tidemark.config.SecurityConfig;
import io.tidemark.config.SecurityProtocol;
import io.tidemark.console.http.Request;
import io.tidemark.console.login.Entrance;
import io.tidemark.model.metadata.BackupOrder;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.node.OwnAdmin;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.GroupClients;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.DeleteRecordsRequest;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.logging.log4j.Level;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Acts on real brokers as clients and as users of the console, and finds the actions in the audit log. */
@Tag("long")
class AuditTest {
    /** The APIs that change nothing. There are no delegation tokens, and logins have a test of their own. */
    private static final String HARMLESS =
            "Describe.*|.*Describe|List.*|ApiVersions|Metadata|FindCoordinator|OffsetFetch|OffsetForLeaderEpoch|Sasl.*|.*DelegationToken";

    private static RecordedRegistry registry;
    private static ConsoleCluster cluster;
    private final LogLines log = new LogLines(Level.INFO);

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        LogLevels.set(AuditLog.LOGGER, "INFO");
        registry = new RecordedRegistry();
        cluster = new ConsoleCluster(root, true, Map.of(SchemaRegistryConfig.URL, registry.url()));
    }

    @AfterAll
    static void stop() {
        registry.close();
        cluster.close();
        LogLevels.set(AuditLog.LOGGER, "WARN");
    }

    @AfterEach
    void stopCollecting() {
        log.close();
    }

    /** Returns the lines that have all these values. */
    private List<String> lines(String... values) {
        return log.all().stream()
                .filter(line -> line.startsWith(AuditLog.LOGGER)
                        && Stream.of(values).allMatch(value -> line.contains(":\"" + value + "\"")))
                .toList();
    }

    private void logged(String... values) {
        Awaitility.await(Arrays.toString(values))
                .pollDelay(Duration.ZERO)
                .until(() -> !lines(values).isEmpty());
    }

    @Test
    void consoleWithoutSaslLogsEachTlsSessionOnce() throws Exception {
        ListenerValues values =
                ListenerValues.of("WEB", SecurityProtocol.SSL, new SecurityConfig(Map.of(), Optional.empty()));
        Request request = new Request(
                "GET",
                List.of(),
                Map.of(),
                new byte[0],
                null,
                InetAddress.getByName("127.0.0.9"),
                Optional.of(SSLContext.getDefault().createSSLEngine().getSession()));
        try (AuditLog audit = AuditLog.open(9)) {
            ListenerSecurity rules = new ListenerSecurity(
                    values,
                    new Principals(values),
                    null,
                    null,
                    false,
                    chain -> false,
                    () -> true,
                    ListenerSecurity.Deadlines.USUAL,
                    audit);
            Entrance entrance = new Entrance(
                    new Listener("WEB", SecurityProtocol.SSL, "", 0), Optional.of(rules), ClusterImage.EMPTY::access);
            entrance.caller(request);
            entrance.caller(request);
        }
        assertThat(lines("login", "127.0.0.9", "tidemark-console")).hasSize(1);
    }

    @Test
    void recordIsFoundAndSkippedAndANewUserMayRead() throws Exception {
        cluster.topic("orders", 1);
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.brokers.bootstrap()),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            for (int i = 0; i < 3; i++) {
                producer.send(new ProducerRecord<>("orders", registry.record("Avro")))
                        .get();
            }
            producer.partitionsFor("automatic");
        }
        cluster.commit("billing", "orders", 0, 0);
        ConsoleClient admin = cluster.addUser("admin");
        admin.await(
                "topics/orders/records?contains=4711",
                page -> assertThat(page.get("records")).hasSize(3));
        admin.call(
                        "POST",
                        "groups/billing/seek",
                        "{'topic':'orders','partition':0,'from':0,'to':'1','confirm':'billing'}")
                .ok();
        ConsoleClient anna = cluster.addUser("anna");
        assertThat(anna.status("topics/orders/records")).isEqualTo(403);
        admin.call(
                        "POST",
                        "access",
                        ConsoleAccessTest.RULE.replace("User:a", "User:anna").replace("'a'", "'orders'"))
                .ok();

        logged("login", "User:admin", "127.0.0.1", Caller.CLIENT_ID, "ok");
        logged("access", "User:admin", "Fetch", "topic:orders", "ok");
        logged("offsets", "User:admin", "group:billing", "orders [0@1]", "ok");
        logged("refusal", "User:anna", "topic:orders", "READ", "denied");
        logged("change", "User:admin", "CreateAcls", "topic:orders", "LITERAL ALLOW READ User:anna from *", "ok");
        logged("change", "Metadata", "topic:automatic", "ok");
        assertThat(lines("Produce", "topic:orders")).hasSize(1);
    }

    @Test
    void secretsStayOutAndNoRequestSilencesTheLog() throws Exception {
        String secret = "hush".repeat(10) + "AAA=";
        cluster.addUser("bob");
        Map<String, Object> login = cluster.clientOf("bob");
        login.put("client.id", "adminclient");
        try (Admin bob = Admin.create(login)) {
            assertThatThrownBy(bob.deleteTopics(List.of("t")).all()::get)
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
        }
        login.compute("sasl.jaas.config", (key, jaas) -> jaas.toString().replace("password=bob", "password=hush"));
        try (Admin wrong = Admin.create(login)) {
            assertThatThrownBy(wrong.listTopics().names()::get).hasCauseInstanceOf(SaslAuthenticationException.class);
        }
        cluster.console(1).call("POST", "login", "{'user':'bob','password':'hush'}");
        OwnAdmin own = new OwnAdmin(cluster.admin);
        assertThatThrownBy(own.setForBroker(1, SchemaRegistryConfig.USER_INFO, secret)::get)
                .hasMessageContaining("node's files");
        own.editForBroker(1, AlterConfigOp.OpType.DELETE, "ssl.key.password", secret)
                .toCompletionStage()
                .exceptionally(refused -> null)
                .toCompletableFuture()
                .get();
        own.order(
                        OwnResource.BACKUP,
                        "User",
                        new ObjectMapper()
                                .writeValueAsString(
                                        new BackupOrder.User("carl", (byte) 1, secret, secret, secret, 4096)))
                .get();
        assertThatThrownBy(cluster.admin
                        .incrementalAlterConfigs(Map.of(
                                new ConfigResource(ConfigResource.Type.BROKER_LOGGER, "1"),
                                List.of(new AlterConfigOp(
                                        new ConfigEntry(AuditLog.LOGGER, "ERROR"), AlterConfigOp.OpType.SET))))
                        .all()::get)
                .hasMessageContaining("audit.log.enable");

        logged("refusal", "User:bob", "DeleteTopics", "topic:t", "TOPIC_AUTHORIZATION_FAILED");
        logged("failed_login", Caller.CLIENT_ID, "denied");
        logged("change", "topic:~backup", "[SET User]");
        logged("refusal", "broker_logger:1");
        assertThat(lines("login", "User:bob")).anyMatch(line -> line.contains("adminclient"));
        assertThat(lines("failed_login")).anyMatch(line -> line.contains("adminclient") && line.contains("bob"));
        assertThat(lines()).noneMatch(line -> line.contains("hush"));
    }

    @Test
    void changesOfAMirrorHaveALineForEachRow() {
        FakeAnswer quorum = new FakeAnswer(new QuorumReply.Rows(
                List.of(QuorumReply.Rows.Row.DONE, new QuorumReply.Rows.Row(ErrorCode.POLICY_VIOLATION, ""))));
        List<MirrorOrder.SourceTopic> topics = Stream.of("a", "b")
                .map(name -> new MirrorOrder.SourceTopic(name, "", 1, 0, Map.of()))
                .toList();
        try (AuditLog audit = AuditLog.open(9)) {
            assertThat(new AuditedCommands(quorum, audit)
                            .submit(new QuorumCommand.OrderMirror(
                                    new MirrorOrder.Follow("old", 1, topics), "mirror-old")))
                    .isCompleted();
        }
        logged("change", "mirror-old", "topic:a", "ok");
        logged("refusal", "mirror-old", "topic:b", "POLICY_VIOLATION");
    }

    private record FakeAnswer(QuorumReply reply) implements QuorumPort {
        @Override
        public CompletionStage<QuorumReply.Answer> submit(QuorumCommand command) {
            return CompletableFuture.completedFuture(new QuorumReply.Answer(0, reply));
        }

        @Override
        public CompletionStage<QuorumReply.Answer> attempt(QuorumCommand command) {
            return submit(command);
        }
    }

    /** An API that a later version adds fails here, until it has a line or is listed as harmless. */
    @Test
    void everyApiThatChangesSomethingYieldsALineEvenWithoutAnAuthorizer(@TempDir Path root) throws Exception {
        List<String> sent = new ArrayList<>();
        try (BrokerCluster plain = new BrokerCluster(root, 1, 1, Map.of("audit.log.enable", "true"));
                RawClient client =
                        new RawClient(plain.image().broker(1).endpoints().get(0).port())) {
            GroupClients.createTopic(plain, "sample", 2, 1);
            for (var offered : ((ApiVersionsResponse) client.call(new ApiVersionsRequest.Builder().build()))
                    .data()
                    .apiKeys()) {
                ApiKeys api = ApiKeys.forId(offered.apiKey());
                if (!api.name.matches(HARMLESS)) {
                    sent.add(api.name);
                    for (short version : List.of(api.oldestVersion(), offered.maxVersion())) {
                        client.send(RawClient.frame(
                                ByteBuffer.wrap(SampleRequests.bytes(api, version, 1, sample(api, version)))));
                        client.receive();
                    }
                }
            }
            Awaitility.await()
                    .untilAsserted(() -> assertThat(sent)
                            .hasSizeGreaterThan(40)
                            .filteredOn(api -> lines(api).isEmpty())
                            .isEmpty());
            assertThat(lines()).noneMatch(line -> line.contains("cannot be described"));
            assertThat(lines("none")).as("rows whose outcome is not found").isEmpty();

            // No right is checked for a topic without partitions, so anybody could leave this line.
            client.call(new DeleteRecordsRequest.Builder(new DeleteRecordsRequestData()
                            .setTopics(List.of(new DeleteRecordsRequestData.DeleteRecordsTopic().setName("untouched"))))
                    .build());
            logged("topic:untouched");
            assertThat(lines("topic:untouched", "ok")).isEmpty();
        }
    }

    private static ApiMessage sample(ApiKeys api, short version) throws ReflectiveOperationException {
        ApiMessage request = SampleRequests.filled(api, version);
        Map<String, Object> real = Map.of(
                "setValidateOnly", false, "setReplicaId", -1, "setBrokerId", 99, "setGenerationIdOrMemberEpoch", -1);
        for (Method setter : request.getClass().getMethods()) {
            if (real.containsKey(setter.getName())) {
                setter.invoke(request, real.get(setter.getName()));
            }
        }
        return request;
    }
}
