package io.tidemark.broker.api.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.base.Splitter;
import io.tidemark.model.metadata.BackupOrder;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.QuorumCommand;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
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

    @Test
    void brokerWithoutAStoreRefusesTieredRestoresAndMirrors() throws Exception {
        BackupOrder restore =
                new BackupOrder.Begin("k", List.of(new BackupOrder.NewCopy("t", 1, 1, pairs("ON"), 0, 0)), false, true);
        assertThat(new BackupHandler(() -> ClusterImage.EMPTY, () -> 0, true).command(restore, ""))
                .isInstanceOf(QuorumCommand.BeginRestore.class);
        assertThatThrownBy(() -> new BackupHandler(() -> ClusterImage.EMPTY, () -> 0, false).command(restore, ""))
                .hasMessageContaining("the topic t needs the cold tier");

        String start = new ObjectMapper()
                .writeValueAsString(new MirrorOrder.Start(
                        "m", 0, new Mirror.Settings("source", List.of("t"), 1, 1, pairs("ON"), false)));
        assertThat(new MirrorHandler(() -> ClusterImage.EMPTY, true).order(null, "", "Start", start))
                .isInstanceOf(QuorumCommand.OrderMirror.class);
        assertThatThrownBy(() -> new MirrorHandler(() -> ClusterImage.EMPTY, false).order(null, "", "Start", start))
                .hasMessageContaining("the mirror m needs the cold tier");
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
