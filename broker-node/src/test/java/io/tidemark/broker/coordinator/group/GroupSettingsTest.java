package io.tidemark.broker.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Strings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The coordinator receives the keys for groups, and the shipped file shows their defaults. */
@Tag("core")
class GroupSettingsTest {
    private static final Pattern SHOWN = Pattern.compile("^#((?:group|offsets?)\\.[a-z.]+)=(.*)$");

    @Test
    void shippedFileShowsTheCoordinatorsDefaults() throws IOException {
        int shown = 0;
        for (String line : Files.readAllLines(Path.of("..", "config", "broker.properties"))) {
            Matcher matcher = SHOWN.matcher(line);
            if (matcher.matches()) {
                shown++;
                assertThat(Strings.nullToEmpty(GroupSettings.defaultOf(matcher.group(1))))
                        .as(matcher.group(1))
                        .isEqualTo(matcher.group(2));
            }
        }
        assertThat(shown).isGreaterThan(25);
    }

    @Test
    void brokerPropertiesOverrideTheDefaults() {
        GroupSettings settings = new GroupSettings(Map.of("group.max.size", "7", "offsets.topic.num.partitions", "3"));
        assertThat(settings.coordinator().classicGroupMaxSize()).isEqualTo(7);
        assertThat(settings.coordinator().offsetsTopicPartitions()).isEqualTo(3);
        assertThat(settings.coordinator().offsetsTopicReplicationFactor()).isEqualTo((short) 3);
    }

    @Test
    void consumerProtocolCanBeDisabled() {
        assertThat(new GroupSettings(Map.of()).consumerProtocol()).isTrue();
        assertThat(new GroupSettings(Map.of("group.coordinator.rebalance.protocols", "classic")).consumerProtocol())
                .isFalse();
    }

    @Test
    void valuesThatKafkaRefusesAreRefused() {
        assertThatThrownBy(() -> new GroupSettings(Map.of("offsets.topic.num.partitions", "0")))
                .hasMessageContaining("offsets.topic.num.partitions");
        assertThatThrownBy(() -> new GroupSettings(Map.of("group.consumer.heartbeat.interval.ms", "4000")))
                .hasMessageContaining("group.consumer.heartbeat.interval.ms");
        assertThatThrownBy(() -> new GroupSettings(Map.of("group.coordinator.rebalance.protocols", "consumer")))
                .hasMessageContaining("group.coordinator.rebalance.protocols");
    }
}
