package io.tidemark.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tidemark.server.ProcessCluster;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/**
 * Users that change during an upgrade. Each change adds an auditor who may describe the brokers, takes that right from
 * the previous auditor, and deletes the password of the one before.
 */
final class UpgradeUsers {
    private static final ScramMechanism SCRAM = ScramMechanism.SCRAM_SHA_512;

    private final Admin admin;
    private final Map<String, Object> client;
    private final Set<AclBinding> acls;
    private final Map<ClientQuotaEntity, Map<String, Double>> quotas;
    private final List<String> auditors = new ArrayList<>();

    /** @param client the address and the TLS settings of any user */
    UpgradeUsers(Admin admin, Map<String, Object> client) throws Exception {
        this.admin = admin;
        this.client = client;
        this.acls =
                new HashSet<>(admin.describeAcls(AclBindingFilter.ANY).values().get());
        this.quotas = new HashMap<>(storedQuotas());
    }

    void change() throws Exception {
        String user = "auditor-" + auditors.size();
        admin.alterUserScramCredentials(
                        List.of(new UserScramCredentialUpsertion(user, new ScramCredentialInfo(SCRAM, 4096), user)))
                .all()
                .get();
        admin.createAcls(List.of(rightOf(user))).all().get();
        acls.add(rightOf(user));
        ClientQuotaEntity entity = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, user));
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        entity, List.of(new ClientQuotaAlteration.Op("consumer_byte_rate", 1e6)))))
                .all()
                .get();
        quotas.put(entity, Map.of("consumer_byte_rate", 1e6));
        auditors.add(0, user);
        if (auditors.size() > 1) {
            admin.deleteAcls(List.of(rightOf(auditors.get(1)).toFilter())).all().get();
            acls.remove(rightOf(auditors.get(1)));
        }
        if (auditors.size() > 2) {
            admin.alterUserScramCredentials(List.of(new UserScramCredentialDeletion(auditors.get(2), SCRAM)))
                    .all()
                    .get();
        }
    }

    /** Checks the stored ACLs and quotas, and that each broker serves or refuses the last three auditors. */
    void check() {
        soon(() -> assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get())
                .containsExactlyInAnyOrderElementsOf(acls));
        soon(() -> assertThat(storedQuotas()).isEqualTo(quotas));
        checkAuditor(0, null);
        checkAuditor(1, ClusterAuthorizationException.class);
        checkAuditor(2, SaslAuthenticationException.class);
    }

    private void checkAuditor(int age, Class<?> refusal) {
        if (age >= auditors.size()) {
            return;
        }
        String user = auditors.get(age);
        String[] brokers = client.get("bootstrap.servers").toString().split(",", -1);
        for (int id = 1; id <= brokers.length; id++) {
            Map<String, Object> settings = new HashMap<>(client);
            settings.put("bootstrap.servers", brokers[id - 1]);
            settings.put("sasl.mechanism", SCRAM.mechanismName());
            settings.put(
                    "sasl.jaas.config",
                    "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
                            .formatted(user, user));
            ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, String.valueOf(id));
            soon(() -> {
                try (Admin auditor = Admin.create(settings)) {
                    Throwable failure = catchThrowable(
                            auditor.describeConfigs(List.of(broker)).all()::get);
                    assertThat(failure == null ? null : failure.getCause().getClass())
                            .as("%s at %s: %s", user, broker, failure)
                            .isEqualTo(refusal);
                }
            });
        }
    }

    private Map<ClientQuotaEntity, Map<String, Double>> storedQuotas() throws Exception {
        return admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get();
    }

    private static AclBinding rightOf(String user) {
        return new AclBinding(
                new ResourcePattern(ResourceType.CLUSTER, Resource.CLUSTER_NAME, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", AclOperation.DESCRIBE_CONFIGS, AclPermissionType.ALLOW));
    }

    /** A change reaches the brokers after its answer. */
    private static void soon(ThrowingRunnable assertion) {
        Awaitility.await().atMost(ProcessCluster.PATIENCE).untilAsserted(assertion);
    }
}
