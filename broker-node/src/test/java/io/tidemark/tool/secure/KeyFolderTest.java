package io.tidemark.tool.secure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.api.TestBroker;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.ScramKeys;
import io.tidemark.model.metadata.ScramUser;
import io.tidemark.node.ClientSettings;
import io.tidemark.tls.Issued;
import io.tidemark.tls.SecretFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Tests the commands that need only the folder of secrets: no node listens on the ports of this cluster. */
@Tag("long")
class KeyFolderTest {
    @TempDir
    private Path root;

    private Desk desk;
    private Path directory;
    private KeyFolder folder;

    @BeforeEach
    void keys() throws IOException {
        desk = new Desk(root, "first");
        directory = desk.directory;
        folder = new KeyFolder(
                directory, Desk.NODES.stream().map(ClusterNode::parse).toList());
        assertThat(run("create")).isEmpty();
    }

    private String run(String... command) throws IOException {
        return desk.run(command);
    }

    private String rotate(String... steps) throws IOException {
        return desk.rotate(steps);
    }

    private Map<String, String> files() throws IOException {
        Map<String, String> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                files.put(directory.relativize(file).toString(), Files.readString(file));
            }
        }
        return files;
    }

    private X509Certificate certificate(String file) throws IOException {
        return Issued.read(directory.resolve(file)).certificate();
    }

    private boolean trusts(String store, X509Certificate certificate) throws IOException {
        return Issued.certificates(directory.resolve(store)).stream()
                .anyMatch(issuer -> issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal()));
    }

    /** U7.1. */
    @Test
    void folderOfANodeHasOnlyItsOwnKey() throws IOException {
        Map<String, String> files = files();
        assertThat(files.keySet())
                .filteredOn(name -> name.startsWith("nodes/") && files.get(name).contains("PRIVATE KEY"))
                .containsExactly("nodes/1/node.pem", "nodes/101/node.pem");
        assertThat(files.keySet())
                .allSatisfy(name -> assertThat(
                                PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve(name))))
                        .isEqualTo("rw-------"));
        CertificateFacts broker = CertificateFacts.of(certificate("nodes/1/node.pem"));
        assertThat(broker.subject()).isEqualTo("CN=broker-1");
        assertThat(broker.names()).containsExactly("127.0.0.2", "127.0.0.3");
    }

    @Test
    void repetitionCreatesOnlyWhatIsMissing() throws IOException {
        Map<String, String> before = files();
        Files.delete(directory.resolve("nodes/1/node.pem"));
        assertThat(run("keys")).isEmpty();
        Map<String, String> after = files();
        assertThat(after.remove("nodes/1/node.pem")).isNotNull().isNotEqualTo(before.remove("nodes/1/node.pem"));
        assertThat(after).isEqualTo(before);
    }

    @Test
    void renewalOfOneNodeLeavesTheOthers() throws IOException {
        X509Certificate controller = certificate("nodes/101/node.pem");
        assertThat(run("rotate", "RENEW", "1", "--valid", "2h")).isEmpty();
        assertThat(certificate("nodes/101/node.pem")).isEqualTo(controller);
        assertThat(certificate("nodes/1/node.pem").getNotAfter().toInstant())
                .isBetween(Instant.now().plusSeconds(3_600), Instant.now().plusSeconds(7_200));
        assertThat(run("rotate", "RENEW", "--valid", "soon")).contains("'soon' is no length of time");
    }

    @Test
    void expiredCertificateIsReportedAndRenewed() throws IOException {
        Keyring keyring = desk.keyring();
        NodeKeys.renew(
                keyring.nodes().folders().get(1),
                keyring.issuers(),
                Instant.now().minusSeconds(60));
        assertThat(SecurityStatus.of(keyring, true).problems())
                .anyMatch(problem -> problem.contains("CN=broker-1 is valid only until"));
        assertThat(rotate("RENEW", "CONFIRM")).isEmpty();
        assertThat(certificate("nodes/1/node.pem").getNotAfter()).isInTheFuture();
    }

    /** U7.2. Each step runs twice, as after an interruption. */
    @Test
    void bothIssuersAreTrustedBetweenTheTwoSteps() throws IOException {
        desk.keyring().issueToClient("ann", KeyFolder.YEAR, folder.user("ann").key());
        X509Certificate oldUser = certificate("users/ann/user.pem");
        X509Certificate oldNode = certificate("nodes/1/node.pem");
        assertThat(trusts("nodes/1/nodes-ca.pem", oldUser)).as("U4.1").isFalse();
        assertThat(rotate("SWITCH")).contains("--issuers begin");
        assertThat(rotate("ADD", "SWITCH")).as("no node is known to trust them").contains("--issuers begin");

        assertThat(rotate("ADD", "TRUST", "ADD", "TRUST")).isEmpty();
        X509Certificate newUser = certificate("users/ann/user.pem");
        String clientsTrust = files().get("users/ann/ca.pem");
        assertThat(certificate("nodes/1/node.pem")).isEqualTo(oldNode);
        assertThat(trusts("nodes/1/clients-ca.pem", oldUser)).isTrue();
        assertThat(trusts("nodes/1/clients-ca.pem", newUser)).isTrue();

        assertThat(rotate("SWITCH")).isEmpty();
        assertThat(files()).containsEntry("users/ann/ca.pem", clientsTrust);
        assertThat(trusts("users/ann/ca.pem", certificate("nodes/1/node.pem"))).isTrue();
        assertThat(rotate("ADD")).contains("--issuers finish");
        assertThat(rotate("RETIRE", "SWITCH", "RETIRE", "DELETE")).isEmpty();
        assertThat(trusts("nodes/1/clients-ca.pem", oldUser)).isFalse();
        assertThat(trusts("nodes/101/nodes-ca.pem", oldNode)).isFalse();
        assertThat(trusts("nodes/1/clients-ca.pem", newUser)).isTrue();
        assertThat(trusts("nodes/101/nodes-ca.pem", certificate("operator.pem")))
                .isTrue();
        assertThat(Secret.read(desk.secret).issuers().all()).hasSize(1);
    }

    /** U7.2. */
    @Test
    void healthTokenEndsWithTheOldIssuers() throws IOException {
        String old = files().get("health.token");
        assertThat(rotate("RENEW", "ADD", "TRUST", "SWITCH")).isEmpty();
        assertThat(files()).containsEntry("health.token", old);
        assertThat(rotate("RETIRE")).isEmpty();
        assertThat(files().get("health.token"))
                .isNotEqualTo(old)
                .isEqualTo(files().get("nodes/1/health.token"))
                .isEqualTo(files().get("nodes/101/health.token"));
    }

    /** U7.1. */
    @Test
    void setUpDeletesThePasswordsOfReservedNames() throws Exception {
        try (TestBroker broker = new TestBroker();
                Admin admin = Admin.create(Map.of("bootstrap.servers", broker.address()))) {
            broker.quorum.apply(new MetadataRecord.LevelFinalized(MetadataLevel.LOWEST));
            ScramUser impostor = new ScramUser("operator-admin", ScramUser.SHA_256);
            ScramKeys keys = new ScramKeys(new byte[1], new byte[1], new byte[1], 4_096);
            broker.quorum.apply(
                    new MetadataRecord.UserScramCredentialSet(impostor, keys),
                    new MetadataRecord.UserScramCredentialSet(new ScramUser("ann", ScramUser.SHA_256), keys));
            assertThat(new Users(desk.keyring(), admin).impostors()).containsExactly("operator-admin");
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            new SetUp(desk.keyring(), admin, new PrintStream(out, true, StandardCharsets.UTF_8)).deleteImpostors();
            assertThat(out.toString(StandardCharsets.UTF_8)).contains("deleted the password of operator-admin");
            assertThat(broker.quorum.commands)
                    .flatMap(command -> ((QuorumCommand.AlterScramCredentials) command).changes())
                    .containsExactly(new QuorumCommand.CredentialChange(impostor, null));
        }
    }

    @Test
    void rotationCreatesNoIssuersWhereThereAreNone() throws IOException {
        Files.delete(desk.secret);
        assertThat(rotate("RENEW")).contains(desk.secret + " is missing");
        assertThat(desk.secret).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"operator-admin", "broker-1", "controller-101", "ANONYMOUS", "CN=ann", "../ann", "a\"b", "*"})
    void nameThatCouldPoseAsAnotherIsRefused(String name) {
        assertThatThrownBy(() -> Users.checkName(name)).hasMessageContaining(name);
    }

    @Test
    void starEndsAPrefix() {
        Rights rights = CommandLine.populateCommand(
                new Rights(), "--produce", "a,b*", "--consume", "*", "--group", "g", "--transactional-id", "x*");
        assertThat(rights.acls("User:ann"))
                .extracting(acl -> Rights.words(acl) + " " + acl.pattern().patternType())
                .containsExactly(
                        "write topic a LITERAL",
                        "write topic b* PREFIXED",
                        "read topic * LITERAL",
                        "read group g LITERAL",
                        "write transactional-id x* PREFIXED");
    }

    /** U7.5. */
    @Test
    void settingsOfAllClientsHaveThePasswordAndSurviveAnyPath() throws IOException {
        ClientFiles ann = new ClientFiles("ann", directory.resolve("a b\\c"), folder.nodes());
        SecretFile.write(ann.passwordFile(), "sesame\n");
        ann.write("");
        assertThat(ClientSettings.read(ann.folder().resolve("ann.properties"))).isEqualTo(ann.java());
        for (String file : List.of("ann.properties", "librdkafka.conf", "kafka-python.json", "application.yml")) {
            assertThat(ann.folder().resolve(file)).content().contains("127.0.0.3:2", "SASL_SSL", "sesame");
        }
    }
}
