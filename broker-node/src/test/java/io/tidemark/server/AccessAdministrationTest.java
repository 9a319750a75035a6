package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.model.metadata.ScramKeys;
import io.tidemark.model.metadata.ScramUser;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterClientQuotasOptions;
import org.apache.kafka.clients.admin.CreateAclsResult;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.DelegationTokenDisabledException;
import org.apache.kafka.common.errors.DuplicateResourceException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.UnacceptableCredentialException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kafka's Admin client changes ACLs, users and quotas of a real broker. No test waits between a change and the next
 * look, because the broker answers only when its image has the change.
 */
@Tag("cluster")
class AccessAdministrationTest {
    @TempDir
    private static Path root;

    private static AuthorizedCluster cluster;
    private static Admin admin;

    @BeforeAll
    static void start() throws Exception {
        cluster = new AuthorizedCluster(root, 1);
        admin = cluster.admin();
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
    }

    private static void fails(Future<?> result, Class<? extends Exception> error) {
        assertThatThrownBy(result::get).hasCauseInstanceOf(error);
    }

    private static AclBinding reader(String principal, String topic, PatternType pattern) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, pattern),
                new AccessControlEntry(principal, "10.0.0.7", AclOperation.READ, AclPermissionType.DENY));
    }

    /** U3.7, U3.8, X13. */
    @Test
    void aclsAreCreatedListedAndDeleted() throws Exception {
        AclBinding alice = reader("User:alice", "orders", PatternType.LITERAL);
        AclBinding bob = reader("User:bob", "orders", PatternType.LITERAL);
        AclBinding prefixed = reader("User:bob", "ord", PatternType.PREFIXED);
        AclBinding other = reader("User:bob", "payments", PatternType.LITERAL);
        AclBinding invalid = reader("bob", "orders", PatternType.LITERAL);
        CreateAclsResult created = admin.createAcls(List.of(alice, invalid, bob, prefixed, other));
        fails(created.values().get(invalid), InvalidRequestException.class);
        created.values().get(other).get();

        AclBindingFilter ofOrders = new AclBindingFilter(
                new ResourcePatternFilter(ResourceType.TOPIC, "orders", PatternType.MATCH),
                AccessControlEntryFilter.ANY);
        assertThat(admin.describeAcls(ofOrders).values().get()).containsExactlyInAnyOrder(alice, bob, prefixed);
        assertThat(admin.deleteAcls(List.of(alice.toFilter())).all().get()).containsExactly(alice);
        assertThat(admin.deleteAcls(List.of(ofOrders)).all().get()).containsExactlyInAnyOrder(bob, prefixed);
        assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get()).containsExactly(other);
        assertThat(metadataLog()).contains("@127.0.0.1 as User:admin");
    }

    /** Returns the bytes of the controller's log files, one character each. */
    private static String metadataLog() throws Exception {
        StringBuilder all = new StringBuilder();
        try (Stream<Path> files = Files.walk(root.resolve("controller-101"))) {
            for (Path file : files.filter(path -> path.getFileName().toString().startsWith("log_"))
                    .toList()) {
                all.append(Files.readString(file, StandardCharsets.ISO_8859_1).trim());
            }
        }
        return all.toString();
    }

    private static Future<Void> alter(UserScramCredentialAlteration... changes) {
        return admin.alterUserScramCredentials(List.of(changes)).all();
    }

    /** U2.5. */
    @Test
    void usersAreCreatedListedAndDeleted() throws Exception {
        ScramCredentialInfo strong = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 8192);
        ScramCredentialInfo usual = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
        alter(new UserScramCredentialUpsertion("alice", strong, "pencil")).get();
        alter(new UserScramCredentialUpsertion("alice", usual, "pencil")).get();
        assertThat(admin.describeUserScramCredentials().all().get().get("alice").credentialInfos())
                .containsExactly(usual, strong);

        ScramKeys keys = cluster.image().access().credentials().get(new ScramUser("alice", ScramUser.SHA_512));
        ScramFormatter kafka =
                new ScramFormatter(org.apache.kafka.common.security.scram.internals.ScramMechanism.SCRAM_SHA_512);
        byte[] salted = kafka.saltedPassword("pencil", keys.salt(), 8192);
        ScramCredential expected = kafka.generateCredential(keys.salt(), salted, 8192);
        assertThat(keys).isEqualTo(new ScramKeys(keys.salt(), expected.storedKey(), expected.serverKey(), 8192));
        assertThat(metadataLog())
                .contains(new String(keys.storedKey(), StandardCharsets.ISO_8859_1))
                .doesNotContain(new String(salted, StandardCharsets.ISO_8859_1));

        UserScramCredentialDeletion deletion = new UserScramCredentialDeletion("alice", usual.mechanism());
        ScramCredentialInfo weak = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 100);
        fails(alter(new UserScramCredentialUpsertion("bob", weak, "x")), UnacceptableCredentialException.class);
        fails(alter(deletion, deletion), DuplicateResourceException.class);
        alter(deletion).get();
        fails(alter(deletion), ResourceNotFoundException.class);
        assertThat(described("alice").get()).hasFieldOrPropertyWithValue("credentialInfos", List.of(strong));
        fails(described("bob"), ResourceNotFoundException.class);
        fails(described("alice", "alice"), DuplicateResourceException.class);
    }

    private static Future<?> described(String... users) {
        return admin.describeUserScramCredentials(List.of(users)).description(users[0]);
    }

    private static Future<Void> setQuota(ClientQuotaEntity entity, Double value, boolean validateOnly) {
        ClientQuotaAlteration change =
                new ClientQuotaAlteration(entity, List.of(new ClientQuotaAlteration.Op("producer_byte_rate", value)));
        return admin.alterClientQuotas(List.of(change), new AlterClientQuotasOptions().validateOnly(validateOnly))
                .all();
    }

    /** U5.3, U5.9. */
    @Test
    void quotasAreSetListedAndRemoved() throws Exception {
        ClientQuotaEntity anyUser = new ClientQuotaEntity(Collections.singletonMap("user", null));
        ClientQuotaEntity namedDefault = new ClientQuotaEntity(Map.of("user", "<default>"));
        setQuota(anyUser, 1e6, false).get();
        setQuota(namedDefault, 2e6, false).get();
        setQuota(anyUser, 3e6, true).get();
        fails(setQuota(anyUser, 0.5, true), InvalidRequestException.class);
        assertThat(admin.describeClientQuotas(ClientQuotaFilter.all())
                        .entities()
                        .get())
                .isEqualTo(Map.of(
                        anyUser, Map.of("producer_byte_rate", 1e6), namedDefault, Map.of("producer_byte_rate", 2e6)));
        setQuota(anyUser, null, false).get();
        assertThat(admin.describeClientQuotas(ClientQuotaFilter.all())
                        .entities()
                        .get())
                .containsOnlyKeys(namedDefault);
    }

    /** U2.11. */
    @Test
    void delegationTokensAreDisabled() {
        fails(admin.createDelegationToken().delegationToken(), DelegationTokenDisabledException.class);
        fails(admin.describeDelegationToken().delegationTokens(), DelegationTokenDisabledException.class);
        fails(admin.renewDelegationToken(new byte[1]).expiryTimestamp(), DelegationTokenDisabledException.class);
        fails(admin.expireDelegationToken(new byte[1]).expiryTimestamp(), DelegationTokenDisabledException.class);
    }
}
