package io.tidemark.quorum.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.codec.SnapshotCodec;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.AclFilter;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord.AclCreated;
import io.tidemark.model.metadata.MetadataRecord.UserScramCredentialSet;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.CredentialChange;
import io.tidemark.model.metadata.QuorumCommand.QuotaChange;
import io.tidemark.model.metadata.QuorumCommand.QuotaEdit;
import io.tidemark.model.metadata.QuotaEntity;
import io.tidemark.model.metadata.Requester;
import io.tidemark.model.metadata.ScramKeys;
import io.tidemark.model.metadata.ScramUser;
import io.tidemark.model.metadata.Secret;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tool shows who changed ACLs, users and quotas (U3.8), and no secret (U4.9). */
@Tag("core")
class AccessWordsTest {
    private static final String CLIENT = new Requester("cli", "10.0.0.7", "User:admin").encoded();
    private static final ScramUser ADMIN = new ScramUser("admin", ScramUser.SHA_512);
    private static final String SECRET = "secret".repeat(6).substring(0, Secret.RANDOM_BYTES);
    private static final String HUSH = "hush-hush-hush!";

    @TempDir
    private Path folder;

    private FixtureLog log;
    private long middle;

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static ScramKeys keys(String suffix) {
        return new ScramKeys(bytes(HUSH + suffix), bytes(HUSH + "stored"), bytes(HUSH + "server"), 4096);
    }

    private static AclCreated reader(int id, String principal) {
        return new AclCreated(
                new UUID(0, id), new Acl((byte) 2, "ord", Acl.PREFIXED, principal, "*", (byte) 3, (byte) 3));
    }

    private long quota(double value) {
        QuotaEntity entity = QuotaEntity.of(Map.of("user", "bob", "client-id", QuotaEntity.DEFAULT));
        return log.run(new QuorumCommand.AlterClientQuotas(
                List.of(new QuotaChange(entity, List.of(new QuotaEdit("producer_byte_rate", value)))), false, CLIENT));
    }

    @BeforeEach
    void someChanges() {
        log = new FixtureLog(folder.resolve("log"));
        Secret secret = new Secret(bytes(SECRET));
        log.run(new QuorumCommand.Bootstrap(
                MetadataLevel.LATEST, Map.of(), List.of(new UserScramCredentialSet(ADMIN, keys("1"))), secret));
        log.run(new QuorumCommand.CreateAcls(List.of(reader(1, "User:bob"), reader(2, "User:eve")), CLIENT));
        middle = quota(1000);
        log.run(new QuorumCommand.AlterScramCredentials(
                List.of(new CredentialChange(ADMIN, keys("2"))), secret, CLIENT));
        log.run(new QuorumCommand.DeleteAcls(
                List.of(new AclFilter(Acl.ANY, null, Acl.ANY, "User:eve", null, Acl.ANY, Acl.ANY)), CLIENT));
        log.run(new QuorumCommand.CreateAcls(List.of(reader(3, "User:new\nline")), CLIENT));
        quota(10_485_760);
        log.committed();
        log.flush();
    }

    @AfterEach
    void close() {
        log.close();
    }

    private String out(Object... words) {
        Tool tool = Tool.run(Stream.concat(Arrays.stream(words), Stream.of("--dir", log.directory()))
                .toArray());
        assertThat(tool.status()).as(tool.err()).isZero();
        return tool.out();
    }

    @Test
    void whyNamesThePrincipalAndTheChange() {
        String by = "User:admin with client cli (10.0.0.7) ";
        assertThat(out("why", "--entries"))
                .contains(
                        "the history of the cluster begins; formatting set the password of admin (SCRAM-SHA-512)",
                        by + "created the ACL ALLOW User:bob READ from * on TOPIC PREFIXED ord; created the ACL",
                        by + "deleted the ACL ALLOW User:eve READ from * on TOPIC PREFIXED ord",
                        by + "set the password of admin (SCRAM-SHA-512)",
                        by + "set the quota producer_byte_rate=10485760 for client-id=<default>,user=bob");
    }

    @Test
    void dumpShowsTheFieldsOfEveryRecord() {
        assertThat(out("dump"))
                .contains(
                        "ClusterSecretSet secret=[hidden]",
                        "user=admin mechanism=SCRAM-SHA-512 iterations=4096 salt=[hidden] storedKey=[hidden]",
                        "AclRemoved resourceType=TOPIC patternType=PREFIXED name=ord permission=ALLOW principal=User:eve",
                        "principal=User:new?line",
                        "ClientQuotaSet entity=client-id:<default>,user:bob key=producer_byte_rate value=1000");
        assertThat(out("dump", "--json", "--kind", "ClientQuotaSet"))
                .hasLineCount(2)
                .contains("\"principal\":\"User:admin\"", "\"entity\":{\"client-id\":null,\"user\":\"bob\"}");
    }

    @Test
    void showListsAclsUsersAndQuotas() {
        assertThat(out("show").lines())
                .endsWith(
                        "acl TOPIC PREFIXED ord: ALLOW User:bob READ from *",
                        "acl TOPIC PREFIXED ord: ALLOW User:new?line READ from *",
                        "quota client-id=<default>,user=bob producer_byte_rate: 10485760",
                        "user admin (SCRAM-SHA-512): 4096 iterations, salt and keys [hidden]");
        assertThat(out("show", "--json"))
                .contains("\"acls\":[{\"resourceType\":", "\"users\":[{\"user\":\"admin\"", "\"value\":10485760}]");
    }

    @Test
    void diffNoticesAnotherPassword() {
        assertThat(out("diff", middle, log.last()).lines().skip(1))
                .containsExactly(
                        "- acl TOPIC PREFIXED ord: ALLOW User:eve READ from *",
                        "~ quota client-id=<default>,user=bob producer_byte_rate: 1000 -> 10485760",
                        "~ user admin (SCRAM-SHA-512): password [hidden] -> another password [hidden]",
                        "+ acl TOPIC PREFIXED ord: ALLOW User:new?line READ from *");
    }

    @Test
    void noCommandShowsASaltAKeyOrTheSecret() {
        StringBuilder all = new StringBuilder(out("export", "--json"));
        for (List<Object> command : List.<List<Object>>of(
                List.of("dump", "--raft"),
                List.of("show"),
                List.of("why"),
                List.of("why", "--entries"),
                List.of("verify"),
                List.of("diff", 0, middle))) {
            all.append(out(command.toArray()));
            all.append(out(Stream.concat(command.stream(), Stream.of("--json")).toArray()));
        }
        for (String hidden : List.of(HUSH, SECRET.substring(0, 12))) {
            assertThat(all.toString())
                    .doesNotContain(
                            hidden,
                            Base64.getEncoder().encodeToString(bytes(hidden)),
                            HexFormat.of().formatHex(bytes(hidden)));
        }
    }

    @Test
    void exportedSnapshotKeepsTheKeysAndOnlyItsOwnerReadsIt() throws IOException {
        Path file = folder.resolve("image");
        out("export", file);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        assertThat(SnapshotCodec.decode(Files.readAllBytes(file))
                        .access()
                        .credentials()
                        .get(ADMIN))
                .isEqualTo(keys("2"));
    }
}
