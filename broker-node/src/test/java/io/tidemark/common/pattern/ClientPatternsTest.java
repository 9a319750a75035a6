package io.tidemark.common.pattern;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** X23. */
@Tag("core")
class ClientPatternsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "(((a{1000}){1000}){1000})",
                "((aaaaaaaaaa){1000}){10}",
                "(a{1,1000}){1000,}",
                "(a{1000}[(]\\(){1000}",
                "a{1000}(?i){1000}",
                "a{1000}\\Q\\E{1000}",
                "(?i)\\x{1c80}",
                "(?si:[a-\u1c90])"
            })
    void costlyExpressionIsRefused(String expression) {
        assertThat(ClientPatterns.isSafe(expression)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "(?i)orders-.*",
                "caf\u00e9-.*",
                "tx-[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}",
                "\\w{1,249}\\.\\w{1,249}\\.\\d{1,100}"
            })
    void usualExpressionIsAccepted(String expression) {
        assertThat(ClientPatterns.isSafe(expression)).isTrue();
    }
}
