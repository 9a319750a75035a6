package io.tidemark.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** U4.14: which changes of a node's protections make it more open. */
@Tag("core")
class ProtectionsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            listener A                           | listener B                                         | ''
            listener A                           | listener A; listener B tls                         | ''
            listener A; listener B tls           | listener A; listener B tls; listener C login       | ''
            listener A; listener B tls login     | listener B tls login                               | ''
            listener A tls                       | listener A tls; listener B tls                     | ''
            listener A tls login                 | listener B tls login                               | ''
            authorizer; listener A               | authorizer; listener B                             | ''
            controllers; listener A tls login    | controllers                                        | ''
            listener A tls login                 | listener A tls                                     | A
            listener A tls login                 | listener A tls login; listener B login             | B
            listener A; listener B login         | listener A                                         | A
            listener A; listener B login         | listener A; listener B login; listener C           | C
            listener A login; listener B login   | listener A login; listener B                       | B
            authorizer; controllers; listener A  | listener A                                         | authorizer,controllers
            ''                                   | listener A tls                                     | authorizer,controllers,A
            authoriz                             | authorizer; controllers; listener A login          | A
            ''                                   | authorizer; controllers; listener A tls login      | ''
            """)
    void findsTheGaps(String before, String now, String gaps) {
        assertThat(Protections.parse(now).gapsTo(Protections.parse(before)).stream()
                        .map(Protections.Gap::name)
                        .collect(Collectors.joining(",")))
                .isEqualTo(gaps);
    }

    @Test
    void readsItsEntriesAlsoWithCarriageReturns() {
        assertThat(Protections.parse("authorizer\r\nlistener A\r\nlistener B tls login")
                        .entries())
                .containsExactly("authorizer", "listener A", "listener B tls login");
    }

    @Test
    void waiverAllowsOnlyWhatItNames() {
        Protections open = Protections.parse("listener A");
        assertThat(new ProtectionConfig(open, List.of("A")).refusal(Protections.ALL, "it was secured"))
                .get()
                .asString()
                .contains("without an authorizer", "security.waive=A,authorizer,controllers ")
                .doesNotContain("the listener A");
        assertThat(new ProtectionConfig(open, List.of("all")).refusal(Protections.ALL, "it was secured"))
                .isEmpty();
    }
}
