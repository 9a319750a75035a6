package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("core")
class DurationsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0s          | PT0S
            007m        | PT7M
            1h30m       | PT1H30M
            30m1h1h     | PT2H30M
            1H30M       | PT1H30M
            1 h 30 min  | PT1H30M
            1.5h        | PT1H30M
            14D         | P14D
            2w          | P14D
            2 Weeks     | P14D
            250MS       | PT0.25S
            0.0001s     | PT0.001S
            pt5m        | PT5M
            P1DT0.5S    | PT24H0.5S
            999999999d  | P999999999D
            """)
    void lengthIsRead(String text, Duration expected) {
        assertThat(Durations.parse(text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1M                      | minutes or months
            1d6M                    | minutes or months
            1mo                     | no fixed length
            1y                      | no fixed length
            1,5h                    | comma
            -1h                     | negative
            14                      | no unit
            1000000000d             | too long
            99999999999999999999999w | too long
            PT9000000000000000000S  | too long
            1h30                    | no length of time
            1:30                    | no length of time
            1h-5m                   | no length of time
            PT-5M                   | no length of time
            P1M                     | no length of time
            1e3s                    | no length of time
            ''                      | no length of time
            """)
    void refusalQuotesTheTextAndSaysWhy(String text, String words) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Durations.parse(text))
                .withMessageContainingAll("'" + text + "'", words);
    }

    @Test
    void timeoutCountsSecondsAndFitsNanoseconds() {
        assertThat(Durations.timeout("90", IllegalArgumentException::new)).hasSeconds(90);
        assertThat(Durations.timeout("2 min", IllegalArgumentException::new)).hasSeconds(120);
        assertThat(Durations.timeout("999999999d", IllegalArgumentException::new)
                        .toNanos())
                .isPositive();
        assertThatIllegalArgumentException().isThrownBy(() -> Durations.timeout("-5", IllegalArgumentException::new));
    }
}
