package io.tidemark.broker.api.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.tidemark.model.metadata.ClusterImage;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A broker checks the settings of a tiered topic together with its own defaults, and with values that were stored earlier. */
@Tag("core")
class TierValidationTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            # the broker's file, the stored settings, the change, the refusal
            URL, '', ON,
            '',  '', ON, Set remote.log.storage.url
            '',  ON, segment.ms=5,
            URL, '', ON cleanup.policy=compact undo.retention.ms=5,
            URL, retention.ms=5, local.retention.ms=9,
            URL, retention.ms=5 local.retention.ms=9, ON, local.retention.ms
            URL, retention.bytes=5 local.retention.bytes=-1, ON, local.retention.bytes
            URL log.retention.hours=1,    ON, local.retention.ms=3600001, 3600000
            URL log.retention.hours=-1,   ON, local.retention.ms=-1,
            URL log.local.retention.ms=9, ON, retention.ms=5, local.retention.ms
            URL, ON local.retention.ms=5, remote.copy.lag.ms=9, remote.copy.lag.ms
            URL, ON local.retention.ms=5, remote.log.copy.disable=true, identical
            URL, ON, OFF, remote.log.delete.on.disable
            URL, ON, OFF remote.log.delete.on.disable=true,
            URL log.cleanup.policy=compact, ON, OFF remote.log.delete.on.disable=true, would lose keys
            """)
    void change(String file, String stored, String change, String refusal) {
        Map<String, String> after = new HashMap<>(pairs(stored));
        after.putAll(pairs(change));
        String problem = new TopicConfigs(1, pairs(file)).problem("t", pairs(stored), after, ClusterImage.EMPTY);
        if (refusal == null) {
            assertThat(problem).isNull();
        } else {
            assertThat(problem).contains(refusal);
        }
    }

    private static Map<String, String> pairs(String text) {
        return Splitter.on(' ')
                .omitEmptyStrings()
                .withKeyValueSeparator('=')
                .split(text.replace("URL", "remote.log.storage.url=file:///cold")
                        .replace("ON", "remote.storage.enable=true")
                        .replace("OFF", "remote.storage.enable=false"));
    }
}
