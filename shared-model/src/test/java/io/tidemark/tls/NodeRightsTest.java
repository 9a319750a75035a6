package io.tidemark.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks when the right ClusterAction lets a certificate or an anonymous caller act as a node (U4.12). */
@Tag("core")
class NodeRightsTest {
    @ParameterizedTest
    @CsvSource({
        "super.users, User:CN=k, false, true",
        "super.users, User:CN=other, , false",
        "super.users, User:CN=other, true, true",
        "super.users, User:ANONYMOUS, , false",
        "allow.everyone.if.no.acl.found, true, , true",
        "allow.everyone.if.no.acl.found, true, false, false",
        "authorizer.class.name, '', false, true",
        "security.strict, true, true, false"
    })
    void certificateNeedsClusterAction(String key, String value, Boolean byAcl, boolean granted) {
        Map<String, String> keys = new HashMap<>(
                Map.of("security.strict", "false", "authorizer.class.name", "A", "ssl.client.auth", "required"));
        keys.put(key, value);
        NodeRights rights = new NodeRights(keys);
        rights.follow((principal, host) -> Optional.ofNullable(byAcl));
        assertThat(rights.grants("User:CN=k", "127.0.0.1")).isEqualTo(granted);
    }

    @Test
    void rightsOfAnonymousCountOnlyOnAControllersPortThatAsksForNoCertificate() {
        NodeRights rights = new NodeRights(
                Map.of("security.strict", "false", "authorizer.class.name", "A", "super.users", "User:ANONYMOUS"));
        assertThat(rights.grants("User:CN=k", null)).as("on a health port").isFalse();
        rights.follow((principal, host) -> Optional.empty());
        assertThat(rights.grants("User:CN=k", null)).isTrue();
    }
}
