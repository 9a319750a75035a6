package io.tidemark.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.Acl;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which ACLs grant ClusterAction, and so let a principal act as a node (U4.12). */
@Tag("core")
class ClusterActionTest {
    @ParameterizedTest
    @CsvSource({
        "TOPIC ALLOW User:k ALL *, 10.0.0.1, ",
        "CLUSTER ALLOW User:k CLUSTER_ACTION *, 10.0.0.1, true",
        "CLUSTER ALLOW User:* ALL *, 10.0.0.1, true",
        "CLUSTER ALLOW User:k ALTER *, 10.0.0.1, false",
        "CLUSTER ALLOW User:other ALL *, 10.0.0.1, false",
        "CLUSTER ALLOW User:k ALL 10.0.0.2, 10.0.0.1, false",
        "CLUSTER ALLOW User:k ALL 10.0.0.2, , true",
        "CLUSTER ALLOW User:k ALL *;CLUSTER DENY User:* CLUSTER_ACTION 10.0.0.1, 10.0.0.1, false",
        "CLUSTER ALLOW User:k ALL *;CLUSTER DENY User:k ALL 10.0.0.1, , true",
        "CLUSTER ALLOW User:k ALL *;CLUSTER DENY User:k ALL *, , false"
    })
    void denyWinsAndHostsCount(String entries, String host, Boolean allowed) {
        assertThat(of(entries).allow("User:k", host)).isEqualTo(Optional.ofNullable(allowed));
    }

    /** U7.7. */
    @ParameterizedTest
    @CsvSource({
        "CLUSTER ALLOW User:k ALL *;CLUSTER DENY User:k ALL *, true",
        "CLUSTER ALLOW User:k ALL *, false",
        "CLUSTER DENY User:* ALL *, false",
        "CLUSTER DENY User:k ALTER *, false",
        "CLUSTER DENY User:k ALL 10.0.0.1, false",
        "TOPIC DENY User:k ALL *, false"
    })
    void onlyADenialOfEverythingByNameLocksOut(String entries, boolean locked) {
        assertThat(of(entries).locksOut("User:k")).isEqualTo(locked);
    }

    private static ClusterAction of(String entries) {
        Map<UUID, Acl> acls = new HashMap<>();
        for (String entry : entries.split(";", -1)) {
            String[] words = entry.split(" ", -1);
            acls.put(
                    UUID.randomUUID(),
                    new Acl(
                            ResourceType.valueOf(words[0]).code(),
                            "kafka-cluster",
                            Acl.LITERAL,
                            words[2],
                            words[4],
                            AclOperation.valueOf(words[3]).code(),
                            AclPermissionType.valueOf(words[1]).code()));
        }
        return new ClusterAction(() -> acls);
    }
}
