package io.tidemark.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.codec.CommandCodec;
import io.tidemark.model.codec.RecordCodec;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.AclFilter;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord.AclCreated;
import io.tidemark.model.metadata.MetadataRecord.ClusterSecretSet;
import io.tidemark.model.metadata.MetadataRecord.UserScramCredentialSet;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.AlterClientQuotas;
import io.tidemark.model.metadata.QuorumCommand.AlterScramCredentials;
import io.tidemark.model.metadata.QuorumCommand.Bootstrap;
import io.tidemark.model.metadata.QuorumCommand.CreateAcls;
import io.tidemark.model.metadata.QuorumCommand.CredentialChange;
import io.tidemark.model.metadata.QuorumCommand.DeleteAcls;
import io.tidemark.model.metadata.QuorumCommand.QuotaChange;
import io.tidemark.model.metadata.QuorumCommand.QuotaEdit;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.QuotaEntity;
import io.tidemark.model.metadata.ScramKeys;
import io.tidemark.model.metadata.ScramUser;
import io.tidemark.model.metadata.Secret;
import io.tidemark.node.ScramSecrets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules of ACLs, credentials and quotas for which Kafka's controller is no oracle ({@link AccessOracleTest}). */
@Tag("core")
class AccessChangesTest {
    private static final byte TOPIC = 2;
    private static final byte READ = 3;
    private static final byte ALLOW = 3;
    private static final String CLIENT = "admin@10.0.0.7 as User:root";
    private static final ScramUser ALICE = new ScramUser("alice", ScramUser.SHA_256);
    private static final ScramKeys KEYS = new ScramKeys(new byte[] {1}, new byte[] {2}, new byte[] {3}, 4096);

    private TestCluster cluster = TestCluster.bootstrapped(Map.of());

    private static Acl reader(int user) {
        return new Acl(TOPIC, "orders", Acl.LITERAL, "User:u" + user, "*", READ, ALLOW);
    }

    private static CreateAcls create(Stream<Acl> acls) {
        return new CreateAcls(
                acls.map(acl -> new AclCreated(UUID.randomUUID(), acl)).toList(), CLIENT);
    }

    private static CreateAcls readers(int from, int to) {
        return create(IntStream.range(from, to).mapToObj(AccessChangesTest::reader));
    }

    private static AclFilter exactly(int user) {
        return new AclFilter(TOPIC, "orders", Acl.LITERAL, "User:u" + user, "*", READ, ALLOW);
    }

    private static AclFilter allOf(String principal) {
        return new AclFilter(Acl.ANY, null, Acl.ANY, principal, null, Acl.ANY, Acl.ANY);
    }

    private static AlterScramCredentials set(ScramKeys keys, Secret secret) {
        return new AlterScramCredentials(List.of(new CredentialChange(ALICE, keys)), secret, CLIENT);
    }

    private static QuotaChange quota(String type, String name, String key, double value) {
        return new QuotaChange(QuotaEntity.of(Map.of(type, name)), List.of(new QuotaEdit(key, value)));
    }

    private static List<QuorumCommand> oneOfEach() {
        return List.of(
                readers(0, 1),
                new DeleteAcls(List.of(exactly(0)), CLIENT),
                set(KEYS, ScramSecrets.random()),
                new AlterClientQuotas(List.of(quota("user", "a", "producer_byte_rate", 5)), false, CLIENT));
    }

    private List<ErrorCode> errors(QuorumCommand command) {
        return ((QuorumReply.Rows) cluster.run(command))
                .rows().stream().map(QuorumReply.Rows.Row::error).toList();
    }

    private void refused(QuorumCommand command, ErrorCode error, String words) {
        assertThat(cluster.run(command)).isInstanceOfSatisfying(QuorumReply.Refused.class, refusal -> {
            assertThat(refusal.error()).isEqualTo(error);
            assertThat(refusal.message()).contains(words);
        });
        assertThat(cluster.lastRecords).isEmpty();
    }

    /** U3.8. */
    @Test
    void causeNamesTheCommandAndThePrincipal() {
        for (QuorumCommand command : oneOfEach()) {
            cluster.run(command);
            assertThat(cluster.lastRecords).isNotEmpty();
            assertThat(cluster.lastCause.kind()).isEqualTo(command.getClass().getSimpleName());
            assertThat(cluster.lastCause.client()).isEqualTo(CLIENT);
        }
    }

    /** Kafka refuses these before its controller sees them (U3.7). */
    @ParameterizedTest
    @CsvSource({
        "4, kafka-cluster, 3, 3, 3, NONE",
        "4, other,         3, 3, 3, INVALID_REQUEST",
        "1, orders,        3, 3, 3, INVALID_REQUEST",
        "8, orders,        3, 3, 3, INVALID_REQUEST",
        "2, orders,        1, 3, 3, INVALID_REQUEST",
        "2, orders,        2, 3, 3, INVALID_REQUEST",
        "2, orders,        3, 1, 3, INVALID_REQUEST",
        "2, orders,        3, 3, 1, INVALID_REQUEST"
    })
    void aclHasSpecificCodes(byte type, String name, byte pattern, byte operation, byte permission, ErrorCode error) {
        assertThat(errors(create(Stream.of(new Acl(type, name, pattern, "User:a", "*", operation, permission)))))
                .containsExactly(error);
    }

    @Test
    void existingAclSucceedsWithoutARecord() {
        CreateAcls first = readers(0, 1);
        cluster.run(first);
        assertThat(errors(create(Stream.of(reader(0), reader(1), reader(1))))).containsOnly(ErrorCode.NONE);
        assertThat(cluster.lastRecords).hasSize(1);
        // Its record would stop every node that applies it.
        AclCreated sameId = new AclCreated(first.acls().get(0).id(), reader(2));
        assertThat(errors(new CreateAcls(List.of(sameId), CLIENT))).containsExactly(ErrorCode.INVALID_REQUEST);
    }

    /** X13. */
    @Test
    void removingOneAclOfAResourceKeepsTheOthers() {
        cluster.run(readers(0, 4));
        cluster.run(new DeleteAcls(List.of(exactly(1), allOf("User:u1"), allOf("User:u2")), CLIENT));
        assertThat(cluster.lastRecords).hasSize(2);
        assertThat(List.copyOf(cluster.image.access().acls().values())).containsOnly(reader(0), reader(3));
    }

    /** U3.7. */
    @Test
    void commandsAndTheClusterHaveBounds() {
        refused(readers(0, 10_001), ErrorCode.POLICY_VIOLATION, "at most 10000 changes");
        for (int from = 0; from < AclChanges.MAX_ACLS; from += 10_000) {
            cluster.run(readers(from, from + 10_000));
        }
        assertThat(cluster.image.access().acls().size()).isEqualTo(100_000);
        refused(readers(100_000, 100_001), ErrorCode.POLICY_VIOLATION, "at most 100000");
        assertThat(errors(readers(0, 1))).containsExactly(ErrorCode.NONE);
        refused(new DeleteAcls(List.of(allOf(null)), CLIENT), ErrorCode.INVALID_REQUEST, "none was deleted");
        refused(
                new DeleteAcls(Collections.nCopies(51, allOf("User:u1")), CLIENT),
                ErrorCode.INVALID_REQUEST,
                "at most 50 filters");

        DeleteAcls largest = new DeleteAcls(
                IntStream.range(0, 10_000).mapToObj(AccessChangesTest::exactly).toList(), CLIENT);
        cluster.run(CommandCodec.decodeCommand(CommandCodec.encode(largest)));
        assertThat(cluster.lastRecords).hasSize(10_000);
        assertThat(RecordCodec.encode(cluster.entries.getLast()).length).isLessThan(EntryBound.USUAL.bytes());
    }

    /** U2.6. */
    @Test
    void secretIsWrittenWithTheFirstCredentialOnly() {
        Secret first = ScramSecrets.random();
        refused(set(KEYS, Secret.NONE), ErrorCode.INVALID_REQUEST, "secret");
        ScramKeys ofNoPassword = ScramSecrets.ofSaltedPassword(ALICE, new byte[0], new byte[] {1}, 4096);
        assertThat(errors(set(ofNoPassword, first))).containsExactly(ErrorCode.UNACCEPTABLE_CREDENTIAL);
        assertThat(cluster.lastRecords).isEmpty();
        cluster.run(set(KEYS, first));
        assertThat(cluster.lastRecords)
                .containsExactly(new ClusterSecretSet(first), new UserScramCredentialSet(ALICE, KEYS));
        cluster.run(set(null, ScramSecrets.random()));
        cluster.run(set(KEYS, ScramSecrets.random()));
        assertThat(cluster.image.access().secret()).isEqualTo(first.bytes());
    }

    /** U2.7. */
    @Test
    void firstUsersAreRecordsOfTheFirstEntryOnly() {
        Secret secret = ScramSecrets.random();
        UserScramCredentialSet user = new UserScramCredentialSet(ALICE, KEYS);
        Bootstrap bootstrap = new Bootstrap(MetadataLevel.LATEST, Map.of(), List.of(user), secret);
        cluster.run(bootstrap);
        assertThat(cluster.lastRecords).isEmpty();
        cluster = new TestCluster();
        cluster.run(bootstrap);
        assertThat(cluster.lastRecords).endsWith(new ClusterSecretSet(secret), user);
    }

    /** U5.3. Kafka accepts host names and NaN. */
    @ParameterizedTest
    @CsvSource({
        "ip,   2001:db8::7, connection_creation_rate, 5,        NONE",
        "ip,   localhost,   connection_creation_rate, 5,        INVALID_REQUEST",
        "ip,   cafe,        connection_creation_rate, 5,        INVALID_REQUEST",
        "ip,   10.0.0,      connection_creation_rate, 5,        INVALID_REQUEST",
        "ip,   10.0.0.256,  connection_creation_rate, 5,        INVALID_REQUEST",
        "ip,   fe80::1%lo,  connection_creation_rate, 5,        INVALID_REQUEST",
        "user, a,           request_percentage,       NaN,      INVALID_REQUEST",
        "user, a,           request_percentage,       Infinity, INVALID_REQUEST",
        "user, a,           producer_byte_rate,       1e-9,     INVALID_REQUEST"
    })
    void quotaHasALiteralAddressAndAFiniteValue(String type, String name, String key, double value, ErrorCode error) {
        assertThat(errors(new AlterClientQuotas(List.of(quota(type, name, key, value)), false, CLIENT)))
                .containsExactly(error);
    }

    @Test
    void refusedValidatedAndUnchangedQuotasWriteNothing() {
        QuotaChange change = quota("user", "a", "producer_byte_rate", 5);
        assertThat(errors(new AlterClientQuotas(List.of(change, change), false, CLIENT)))
                .containsOnly(ErrorCode.INVALID_REQUEST);
        assertThat(errors(new AlterClientQuotas(List.of(change), true, CLIENT))).containsOnly(ErrorCode.NONE);
        assertThat(cluster.image.access().quotas()).isEmpty();
        cluster.run(new AlterClientQuotas(List.of(change), false, CLIENT));
        assertThat(cluster.lastRecords).hasSize(1);
        cluster.run(new AlterClientQuotas(List.of(change), false, CLIENT));
        assertThat(cluster.lastRecords).isEmpty();
    }
}
