package io.tidemark.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("core")
class AmountsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            retention.ms    | 7d        | 604800000
            retention.ms    | 30 min    | 1800000
            retention.ms    | 1.5h      | 5400000
            retention.ms    | 1,500     | 1500
            retention.ms    | no limit  | -1
            flush.ms        | no limit  | 9223372036854775807
            retention.ms    | -1        | -1
            retention.bytes | 1GB       | 1073741824
            retention.bytes | 1.5 KiB   | 1536
            retention.bytes | 500 B     | 500
            flush.messages  | 1,000,000 | 1000000
            flush.messages  | 1,5       | 1,5
            follower.replication.throttled.replicas | 1,100 | 1,100
            """)
    void settingBecomesWhatTheProtocolTakes(String key, String typed, String stored) {
        assertThat(Amounts.ofSetting(key, typed)).isEqualTo(stored);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            retention.ms    | 1,5h    | comma
            retention.ms    | 3M      | minutes or months
            retention.ms    | 1GB     | no length of time
            retention.bytes | 7d      | no size
            """)
    void doubtfulAmountIsRefused(String key, String typed, String words) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Amounts.ofSetting(key, typed))
                .withMessageContainingAll(key, words);
    }
}
