package io.tidemark.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Splitter;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the address on which the console listens by default, and the errors for wrong console settings. */
@Tag("core")
class ConsoleConfigTest {
    private static BrokerConfig read(String listeners, String more) {
        Map<String, String> keys = new HashMap<>(Map.of(
                "node.id",
                "1",
                "process.roles",
                "broker",
                "log.dirs",
                "/d",
                "controller.quorum.voters",
                "2@127.0.0.1:1",
                "listeners",
                listeners,
                "inter.broker.listener.name",
                listeners.split(":")[0]));
        if (more != null) {
            keys.putAll(Splitter.on(' ')
                    .withKeyValueSeparator(Splitter.on('=').limit(2))
                    .split(more));
        }
        return BrokerConfig.from(new ConfigReader("test", keys));
    }

    /** The first listener is that of the brokers. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PLAINTEXT://10.0.0.1:9092                    |                            | 127.0.0.1:13092 | false
            SSL://10.0.0.1:1                             |                            | 127.0.0.1:4001  | false
            SSL://10.0.0.1:1                             | ssl.client.auth=requested  | 127.0.0.1:4001  | false
            SSL://10.0.0.1:1                             | ssl.client.auth=required   | 10.0.0.1:4001   | false
            SASL_PLAINTEXT://10.0.0.1:1                  |                            | 127.0.0.1:4001  | false
            SASL_SSL://10.0.0.1:1,PLAINTEXT://10.0.0.1:2 |                            | 10.0.0.1:4001   | false
            SASL_SSL://10.0.0.1:1,PLAINTEXT://10.0.0.1:2 | console.listener=plaintext | 127.0.0.1:4002  | false
            SSL://10.0.0.1:1,PLAINTEXT://10.0.0.1:2      | ssl.client.auth=required   | 127.0.0.1:4002  | false
            PLAINTEXT://10.0.0.1:62000                   |                            | 127.0.0.1:-1    | false
            PLAINTEXT://:1                               | console.host=0.0.0.0       | 0.0.0.0:4001    | true
            PLAINTEXT://10.0.0.1:1                       | console.host=10.0.0.1      | 10.0.0.1:4001   | true
            """)
    void listensOnLoopbackUnlessItHasTlsAndALogin(String listeners, String more, String address, boolean warns) {
        BrokerConfig config = read(listeners, more);
        assertThat(config.console().host() + ":" + config.console().port()).isEqualTo(address);
        assertThat(OpenPorts.warning(config).orElse("").contains("the console")).isEqualTo(warns);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "console.listener=SSL",
                "console.port=70000",
                "console.host=0.0.0.0",
                "console.host=",
                "console.host=10.0.0.2",
                "console.allowed.hosts=*",
                "console.allowed.hosts=a:1"
            })
    void wrongValueIsNamed(String setting) {
        assertThatThrownBy(() -> read("PLAINTEXT://10.0.0.1:1", setting)).hasMessageContaining(setting.split("=")[0]);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            console.oidc.issuer=http://login.example | URL with https
            console.oidc.client.id=console           | URL with https
            console.oidc.issuer=https://a.example    | console.oidc.client.id is missing
            console.oidc.issuer=https://a.example    | needs SASL with OAUTHBEARER
            """)
    void incompleteSingleSignOnStopsTheStart(String keys, String words) {
        assertThatThrownBy(() -> read("PLAINTEXT://127.0.0.1:1", keys)).hasMessageContaining(words);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            audience      | expected NAME=VALUE
            ?audience=a   | expected NAME=VALUE
            a=1&state=x   | leave out state
            a=1&a=2       | a is given twice
            audience=100% | as %25
            """)
    void wrongParametersOfSingleSignOnAreNamed(String parameters, String words) {
        assertThatThrownBy(() -> read("PLAINTEXT://127.0.0.1:1", OidcConfig.PARAMETERS + "=" + parameters))
                .hasMessageContainingAll(OidcConfig.PARAMETERS, words);
    }
}
