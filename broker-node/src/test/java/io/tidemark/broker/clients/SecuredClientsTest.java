package io.tidemark.broker.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.oracle.SecuredNodes;
import io.tidemark.broker.oracle.SecuredNodes.Port;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Clients in other languages log in over TLS in every way, at a broker whose ACLs allow only their user (U8.3, U2.6).
 * The system property {@code tidemark.clients.secured-table} names a file for this part of {@code docs/internals/clients.md}.
 */
@Tag("long")
class SecuredClientsTest {
    private static final String USER = "shop";
    private static final String PASSWORD = "open-sesame";
    private static final List<String> MECHANISMS = List.of("SCRAM-SHA-512", "SCRAM-SHA-256", "PLAIN");
    private static final int RECORDS = 500;

    private static final ClientTable TABLE = new ClientTable();
    private static final String SECTION = """

            ## TLS and logins

            `SecuredClientsTest` runs the same programs against a broker with an authorizer. Its ACLs allow only what the
            user needs: WRITE and READ on the topic, READ on the group.

            %s
            librdkafka before 2.6.1, and with it the kcat of Debian 12, repeats its own nonce in the last message of SCRAM.
            Kafka 4 refuses that login. Tidemark accepts it if the broker's part of the nonce is whole (U2.6 in
            [the rules](security-rules.md)). franz-go has not been tried.

            `TlsScanTest` runs sslscan against the listeners with both engines, the quorum's port and the health ports. It
            fails if a port accepts a version below TLS 1.2, a cipher suite with CBC or without forward secrecy, or a
            renegotiation.
            """;

    @TempDir
    private static Path root;

    private static SecuredNodes nodes;

    @BeforeAll
    static void start() throws Exception {
        String plain = PlainLoginModule.class.getName() + " required ";
        String scram = ScramLoginModule.class.getName() + " required;";
        nodes = new SecuredNodes(root, "SASL_SSL");
        nodes.start(Map.of(
                "sasl.enabled.mechanisms",
                String.join(",", MECHANISMS),
                "listener.name.clients.scram-sha-256.sasl.jaas.config",
                scram,
                "listener.name.clients.scram-sha-512.sasl.jaas.config",
                scram,
                "listener.name.clients.plain.sasl.jaas.config",
                plain + "user_admin=admin user_shop=" + PASSWORD + ";",
                "offsets.topic.replication.factor",
                "1"));
        try (Admin admin = Admin.create(Map.of(
                "bootstrap.servers",
                address(Port.CLIENTS),
                "security.protocol",
                "SASL_SSL",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                nodes.trusted().toString(),
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                plain + "username=admin password=admin;"))) {
            for (ScramMechanism mechanism : List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512)) {
                admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                                USER, new ScramCredentialInfo(mechanism, 4096), PASSWORD)))
                        .all()
                        .get();
            }
            admin.createAcls(List.of(
                            allow(USER, AclOperation.WRITE, ResourceType.TOPIC),
                            allow(USER, AclOperation.READ, ResourceType.TOPIC),
                            allow(USER, AclOperation.READ, ResourceType.GROUP),
                            allow("CN=" + USER, AclOperation.WRITE, ResourceType.TOPIC)))
                    .all()
                    .get();
            admin.createTopics(clients()
                            .map(which -> new NewTopic("shop-" + which, 2, (short) 1))
                            .toList())
                    .all()
                    .get();
        }
    }

    private static AclBinding allow(String user, AclOperation operation, ResourceType type) {
        return new AclBinding(
                new ResourcePattern(type, "shop-", PatternType.PREFIXED),
                new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
    }

    @AfterAll
    static void stop() throws IOException {
        nodes.close();
        String table = System.getProperty("tidemark.clients.secured-table", "");
        if (!table.isEmpty()) {
            Files.writeString(Path.of(table), SECTION.formatted(TABLE));
        }
    }

    static Stream<String> clients() {
        return Stream.of("kcat", "newer-librdkafka", "kafka-python", "newer-python", "kafkajs")
                .filter(InstalledClients::isWanted);
    }

    @ParameterizedTest
    @MethodSource("clients")
    void logsInAndWritesAndReads(String which) throws Exception {
        ProgramClient client = (ProgramClient) InstalledClients.require(which);
        ProgramClient trusting =
                client.with(Map.of("CLIENT_TRUST", nodes.trusted().toString()));
        String topic = "shop-" + which;
        int written = 0;
        for (String mechanism : MECHANISMS) {
            Outcome outcome = produce(trusting.with(login(mechanism)), Port.CLIENTS, topic, written);
            TABLE.put(client, "write, SASL_SSL with " + mechanism, outcome);
            written += RECORDS;
        }
        ProgramClient certified =
                trusting.with(Map.of("CLIENT_KEY", nodes.clientKey(USER).toString()));
        TABLE.put(client, "write, SSL with a certificate", produce(certified, Port.CERTIFICATES, topic, written));
        List<String> all = List.of(topic, topic, String.valueOf(written + RECORDS));
        TABLE.put(
                client,
                "read by group and commit, SASL_SSL with " + MECHANISMS.get(0),
                trusting.with(login(MECHANISMS.get(0))).run("group", address(Port.CLIENTS), all, sent -> {}));
        assertThat(TABLE.failures(client)).isEmpty();
    }

    private static Map<String, String> login(String mechanism) {
        return Map.of("CLIENT_MECHANISM", mechanism, "CLIENT_USER", USER, "CLIENT_PASSWORD", PASSWORD);
    }

    private static Outcome produce(RealClient client, Port port, String topic, int first) {
        List<String> arguments = List.of(topic, String.valueOf(first), String.valueOf(RECORDS), "all");
        return client.run("produce", address(port), arguments, sent -> {});
    }

    private static String address(Port port) {
        return "127.0.0.1:" + nodes.port(port);
    }
}
