package io.tidemark.model.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which value counts as the cluster's. In the tables, each broker has one word, and a dot means "not set". */
@Tag("core")
class ClusterDefaultsTest {
    private static Map<String, String> set(String key, String word) {
        return word.equals(".") ? Map.of() : Map.of(key, word);
    }

    /** Leaves out the brokers with a question mark. */
    private static Map<Integer, Map<String, String>> byBroker(String key, String words) {
        Map<Integer, Map<String, String>> all = new HashMap<>();
        int id = 0;
        for (String word : Splitter.on(' ').split(words)) {
            id++;
            if (!word.equals("?")) {
                all.put(id, set(key, word));
            }
        }
        return all;
    }

    @ParameterizedTest
    @CsvSource({
        // key, standard, shared, files, own, the cluster's value, whether a broker applies another
        "retention.ms, 7, ., . . ., . . ., 7, false",
        "retention.ms, 7, 10, . . ., 1 . ., 10, true",
        "retention.ms, 7, 10, . . ., -1 . ., 10, true",
        "retention.ms, 7, 10, 1 2 99, . . ., 10, false",
        "retention.ms, 7, ., 1 . ., . . ., 7, true",
        "retention.ms, 7, ., 1 1 10, . . ., 10, true",
        "retention.ms, 7, ., 10 -1 10, . . ., -1, true",
        "retention.ms, 7, ., 1 1 1, . . ., 1, false",
        "retention.ms, 7, ., 10 ? ?, . . 1, 10, true",
        "retention.ms, 7, 10, ., 1, 10, true",
        "retention.ms, 7, 10, . . ., -1 -1 -1, -1, false",
        "retention.ms, 7, 10, . . ., -1 20 30, 20, true",
        "max.message.bytes, 7, ., 9 5 5, . . ., 5, true",
        "max.message.bytes, 7, ., 9 ., . ., 7, true",
        "max.message.bytes, 7, ., 9 5, . ., 9, true",
        "max.message.bytes, 7, ., . ., 9 9, 7, true",
        "cleanup.policy, delete, ., compact . ., . . ., delete, true",
        "cleanup.policy, delete, ., . ., compact ., delete, true",
        "cleanup.policy, delete, ., . ., compact compact, compact, false"
    })
    void noSingleBrokerDecides(
            String key, String standard, String shared, String files, String own, String value, boolean unequal) {
        ClusterDefaults defaults =
                new ClusterDefaults(Map.of(key, standard), set(key, shared), byBroker(key, files), byBroker(key, own));
        assertThat(defaults.values()).isEqualTo(Map.of(key, value));
        assertThat(defaults.unequal().contains(key)).isEqualTo(unequal);
    }

    @ParameterizedTest
    @CsvSource({
        "retention.ms, 3600000, true",
        "retention.ms, -1, false",
        "retention.bytes, 0, true",
        "max.compaction.lag.ms, 9223372036854775807, false",
        "cleanup.policy, compact, true",
        "cleanup.policy, '', false",
        "unclean.leader.election.enable, true, true",
        "unclean.leader.election.enable, false, false",
        "max.message.bytes, 5, false"
    })
    void settingsThatDeleteAreKnown(String key, String value, boolean deletes) {
        assertThat(ClusterDefaults.canDelete(key, value)).isEqualTo(deletes);
    }
}
