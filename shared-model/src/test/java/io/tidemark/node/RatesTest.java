package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("core")
class RatesTest {
    @ParameterizedTest
    @CsvSource({
        "500k, 512000",
        "50M, 52428800",
        "50Mb, 52428800",
        "50Mi, 52428800",
        "50 MiB, 52428800",
        "50MB/s, 52428800",
        "50mb/s, 52428800",
        "1.5G, 1610612736",
        "0.5M, 524288",
        "1T, 1099511627776",
        "999999999G, 1073741822926258176"
    })
    void everyUnitIsAPowerOf1024(String text, long bytes) {
        assertThat(Rates.parse(text)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1,5G                  | comma
            1,000K                | comma
            -5M                   | negative
            50Mb/s                | bits
            50Mbps                | bits
            1 Gbit/s              | bits
            50                    | with a unit
            50M/h                 | with a unit
            1e3K                  | with a unit
            ''                    | with a unit
            0M                    | too small
            0.5K                  | too small
            99999999999999999999G | too large
            """)
    void refusalQuotesTheTextAndSaysWhy(String text, String words) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Rates.parse(text))
                .withMessageContainingAll("'" + text + "'", words);
    }

    @Test
    void onlyAQuotaOfBytesTakesAUnit() {
        assertThat(Rates.quota("producer_byte_rate", "1e6")).isEqualTo(1_000_000);
        assertThat(Rates.quota("consumer_byte_rate", "1.5M")).isEqualTo(1_572_864);
        assertThat(Rates.quota("request_percentage", "12.5")).isEqualTo(12.5);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Rates.quota("request_percentage", "1K"))
                .withMessageContaining("request_percentage");
    }
}
