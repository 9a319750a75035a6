package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.Acl;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("core")
class AclRulesTest {
    private static Acl denial(String principal, String host, String topic) {
        return new Acl(Acl.TOPIC, topic, Acl.LITERAL, principal, host, (byte) 3, Acl.DENY);
    }

    @ParameterizedTest
    @CsvSource({
        "::1, 0:0:0:0:0:0:0:1",
        "[2001:DB8::7], 2001:db8:0:0:0:0:0:7",
        "::ffff:10.0.0.1, 10.0.0.1",
        "fe80::1%2, fe80:0:0:0:0:0:0:1%2",
        "10.0.0.1, 10.0.0.1",
        "localhost, localhost",
        "*, *"
    })
    void hostGetsTheSpellingOfAConnection(String typed, String compared) {
        assertThat(AclRules.withPlainHost(denial("User:a", typed, "t"))).isEqualTo(denial("User:a", compared, "t"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            User:*                | *          | *      |
            User:CN=*.example.com | ::1        | orders |
            User:a                | localhost  | orders | no IP address
            User:a                | 10.0.0.*   | orders | no IP address
            User:a                | 0.0.0.0    | orders | no client
            User:a                | ::         | orders | no client
            user:a                | *          | orders | nobody
            Group:ops             | *          | orders |
            User:                 | *          | orders | nobody
            User:User:a           | *          | orders | nobody
            User:app-*            | *          | orders | no pattern
            User:a                | *          | *-eu   | no pattern
            User:a                | *          | a, b   | no topic
            """)
    void ruleThatCanNeverMatchHasAFlaw(String principal, String host, String topic, String words) {
        assertThat(AclRules.flaw(denial(principal, host, topic)).orElse("sound"))
                .contains(words == null ? "sound" : words);
    }
}
