package io.tidemark.tool.secure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

@Tag("core")
class RightsTest {
    @CommandLine.Command
    private static final class Add {
        @CommandLine.Mixin
        private Rights rights;
    }

    private static Map<String, Double> quotas(String... words) {
        return CommandLine.populateCommand(new Add(), words).rights.quotas();
    }

    @Test
    void quotaOfBytesTakesAUnit() {
        assertThat(quotas("--quota", "producer_byte_rate=1.5K,request_percentage=5", "--quota", "consumer_byte_rate=9"))
                .isEqualTo(Map.of("producer_byte_rate", 1536.0, "request_percentage", 5.0, "consumer_byte_rate", 9.0));
        assertThat(quotas()).isEmpty();
        assertThatThrownBy(() -> quotas("--quota", "producer_byte_rate=5Mbit"))
                .hasMessageStartingWith("--quota: '5Mbit' could mean bits");
    }
}
