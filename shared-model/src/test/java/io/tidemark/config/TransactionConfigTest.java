package io.tidemark.config;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("core")
class TransactionConfigTest {
    /** T3.5, T2.27. */
    @ParameterizedTest
    @CsvSource({"transaction.partition.verification.enable, false", "transaction.two.phase.commit.enable, true"})
    void valueThatBrokersCannotHonourIsRefused(String key, String value) {
        ConfigReader reader = new ConfigReader("test", Map.of(key, value));
        TransactionConfig.read(reader);

        assertThatThrownBy(() -> reader.finish(Set.of(NodeRole.BROKER)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll(key, "remove the key");
    }
}
