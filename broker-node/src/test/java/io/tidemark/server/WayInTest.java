package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.config.Listener;
import io.tidemark.config.SecurityConfig;
import io.tidemark.config.SecurityProtocol;
import io.tidemark.model.metadata.AccessState;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.MetadataRecord.AclCreated;
import io.tidemark.model.metadata.MetadataRecord.UserScramCredentialSet;
import io.tidemark.model.metadata.ScramKeys;
import io.tidemark.model.metadata.ScramUser;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** U2.7. Alice has a credential for SCRAM-SHA-512, the only mechanism unless a row sets others. */
@Tag("core")
class WayInTest {
    private static final AccessState ALICE = AccessState.EMPTY.with(new UserScramCredentialSet(
            new ScramUser("alice", ScramUser.SHA_512), new ScramKeys(new byte[1], new byte[1], new byte[1], 4096)));

    private static String problem(String protocols, String settings, AccessState access) {
        Map<String, String> keys = new HashMap<>(Map.of(
                "authorizer.class.name",
                StandardAuthorizer.class.getName(),
                "sasl.enabled.mechanisms",
                "SCRAM-SHA-512"));
        for (String setting : settings.split(" ", -1)) {
            keys.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
        }
        List<Listener> listeners = Arrays.stream(protocols.split(" ", -1))
                .map(name -> new Listener(name, SecurityProtocol.valueOf(name), "", 0))
                .toList();
        return WayIn.problem(new SecurityConfig(keys, Optional.empty()), listeners, access)
                .orElse("starts");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "SASL_SSL           | super.users=User:bob;User:alice | starts",
                "SASL_SSL           | super.users= | super.users is not set",
                "SASL_SSL SSL       | ssl.client.auth=required | super.users is not set",
                "SSL                | super.users= | starts",
                "SASL_SSL           | authorizer.class.name= | starts",
                "SASL_SSL           | authorizer.class.name=com.example.Own | starts",
                "SASL_SSL           | allow.everyone.if.no.acl.found=true | starts",
                "SASL_SSL           | super.users=User:bob | none of [User:bob] has a SCRAM credential",
                "SASL_SSL           | super.users=User:alice sasl.enabled.mechanisms=SCRAM-SHA-256 | --add-scram",
                "SASL_SSL           | super.users=User:bob listener.name.sasl_ssl.sasl.enabled.mechanisms=PLAIN | starts",
                "SASL_SSL           | super.users=User:bob ssl.client.auth=required | --add-scram",
                "SASL_SSL SSL       | super.users=User:bob | --add-scram",
                "SASL_SSL SSL       | super.users=User:bob listener.name.ssl.ssl.client.auth=required | starts",
                "SASL_SSL PLAINTEXT | super.users=User:bob | --add-scram",
                "SASL_SSL PLAINTEXT | super.users=User:ANONYMOUS | starts",
                "SASL_SSL           | super.users=Team:ops principal.builder.class=com.example.Own | starts"
            })
    void brokerStartsOnlyIfAnAdministratorMayLogIn(String protocols, String settings, String outcome) {
        assertThat(problem(protocols, settings, ALICE)).contains(outcome);
    }

    /** A cluster whose first super user was deleted must be able to restart. */
    @ParameterizedTest
    @CsvSource({
        "ALTER, ALLOW, starts",
        "ALL, ALLOW, starts",
        "DESCRIBE, ALLOW, no administrator",
        "ALTER, DENY, no administrator"
    })
    void aclOnTheClusterMakesAnAdministrator(AclOperation operation, AclPermissionType permission, String outcome) {
        Acl acl = new Acl(
                Acl.CLUSTER, "kafka-cluster", Acl.LITERAL, "User:alice", "*", operation.code(), permission.code());
        AccessState access = ALICE.with(new AclCreated(new UUID(0, 1), acl));
        assertThat(problem("SASL_SSL", "super.users=User:gone allow.everyone.if.no.acl.found=true", access))
                .contains(outcome);
    }
}
