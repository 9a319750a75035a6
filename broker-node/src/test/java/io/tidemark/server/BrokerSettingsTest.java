package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.config.BrokerConfig;
import io.tidemark.config.ConfigReader;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("core")
class BrokerSettingsTest {
    private static LogSettings.Disk disk(String durability, String key, String value) {
        BrokerConfig config = BrokerConfig.from(new ConfigReader(
                "test",
                Map.of(
                        "process.roles",
                        "broker",
                        "node.id",
                        "1",
                        "controller.quorum.voters",
                        "101@127.0.0.1:9093",
                        "log.dirs",
                        "data",
                        "listeners",
                        "PLAINTEXT://127.0.0.1:9092",
                        "log.durability",
                        durability,
                        key,
                        value)));
        return BrokerSettings.topicDefaults(config).log().disk();
    }

    @Test
    void flushIntervalsOfABrokerApplyToItsTopics() {
        assertThat(disk("replicated", "log.flush.interval.messages", "1").synced())
                .isTrue();
        assertThat(disk("replicated", "log.flush.interval.messages", "2").synced())
                .isFalse();
        assertThat(disk("fsync", "log.flush.interval.messages", "2").synced()).isTrue();
        assertThat(disk("fsync", "log.flush.interval.messages", "2").flush().records())
                .isEqualTo(2);
        assertThat(disk("fsync", "log.flush.interval.ms", "50").flush().ms()).isEqualTo(50);
    }
}
