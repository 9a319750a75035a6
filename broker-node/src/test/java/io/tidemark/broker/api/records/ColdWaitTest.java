package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("core")
class ColdWaitTest {
    /** A wait is its length, and the reason of each partition. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            500 store                    | store
            400 cache, 5 store           | cache
            5 cache, 400 store           | store
            50 cache, 50 cache, 60 store | cache
            400 cache store              | store
            400 quota quota, 5 store     | quota
            """)
    void blamesTheReasonThatLastedLongest(String waits, String blamed) {
        ColdWait wait = new ColdWait();
        long now = 1;
        String limit = "";
        for (String one : waits.split(", ")) {
            String[] words = one.split(" ");
            for (int i = 1; i < words.length; i++) {
                wait.add(words[i].replace("store", ""));
            }
            wait.begins(now);
            now += Long.parseLong(words[0]);
            limit = wait.ends(now);
        }
        assertThat(limit).isEqualTo(blamed.replace("store", ""));
    }
}
