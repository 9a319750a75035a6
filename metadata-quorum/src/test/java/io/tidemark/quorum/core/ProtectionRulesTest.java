package io.tidemark.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.Protection;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.ConfigChange;
import io.tidemark.model.metadata.QuorumCommand.ConfigEdit;
import io.tidemark.model.metadata.QuorumReply;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A topic with {@code deletion.protection=true} is not deleted, and its retention is not shortened (R7.83). */
@Tag("core")
class ProtectionRulesTest {
    private static final ConfigResource TOPIC = ConfigResource.topic("t");
    private final TestCluster c = TestCluster.baseline(3, 2, false);

    /** @param edits KEY=VALUE sets, KEY+VALUE appends, and KEY deletes; P stands for the key of the protection */
    private ErrorCode alter(ConfigResource resource, boolean replace, String edits) {
        List<ConfigEdit> all = Stream.of(edits.replace("P", Protection.KEY).split(" "))
                .map(edit -> {
                    String[] parts = (edit + "=").split("[=+]", -1);
                    return new ConfigEdit(
                            edit.contains("=")
                                    ? ConfigEdit.Kind.SET
                                    : edit.contains("+") ? ConfigEdit.Kind.APPEND : ConfigEdit.Kind.DELETE,
                            parts[0],
                            parts[1]);
                })
                .toList();
        QuorumReply reply = c.run(
                new QuorumCommand.AlterConfigs(List.of(new ConfigChange(resource, replace, all)), false, "client"));
        return ((QuorumReply.Rows) reply).rows().get(0).error();
    }

    private void protect() {
        assertThat(
                        alter(
                                TOPIC,
                                false,
                                "P=TRUE P.default.retention.ms=1000 P.default.retention.bytes=-1 P.default.cleanup.policy=delete"))
                .isEqualTo(ErrorCode.NONE);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            false, retention.ms=1001,         NONE,             true
            false, retention.ms=-1,           NONE,             true
            false, segment.ms=5 P=true,       NONE,             true
            true,  segment.ms=5,              NONE,             true
            false, retention.ms=999,          POLICY_VIOLATION, true
            true,  retention.ms=999,          POLICY_VIOLATION, true
            false, retention.ms,              POLICY_VIOLATION, true
            false, retention.bytes=999999999, POLICY_VIOLATION, true
            false, cleanup.policy=compact,    POLICY_VIOLATION, true
            false, cleanup.policy+compact,    POLICY_VIOLATION, true
            false, P=false retention.ms=1,    POLICY_VIOLATION, true
            false, P segment.ms=5,            POLICY_VIOLATION, true
            false, P=no,                      INVALID_CONFIG,   true
            false, P=false retention.ms=1000, NONE,             false
            false, P,                         NONE,             false
            """)
    void changeOfAProtectedTopic(boolean replace, String edits, ErrorCode expected, boolean stays) {
        protect();
        Map<String, String> before = c.image.configs(TOPIC);
        assertThat(alter(TOPIC, replace, edits)).isEqualTo(expected);
        assertThat(Protection.covers(c.image, "t")).isEqualTo(stays);
        assertThat(c.image.configs(TOPIC).keySet()).containsAll(Protection.PINNED);
        assertThat(before.equals(c.image.configs(TOPIC))).isEqualTo(expected != ErrorCode.NONE);
    }

    @Test
    void newTopicIsProtectedOnlyWithItsOwnRetention() {
        QuorumReply reply = c.run(new QuorumCommand.CreateTopics(
                List.of(new QuorumCommand.NewTopic("n", 1, 1, List.of(), Map.of(Protection.KEY, "true"))),
                false,
                "client"));
        assertThat(reply.toString()).contains("also set");
        assertThat(c.image.topic("n")).isNull();
    }

    @Test
    void brokersDefaultNeverReplacesAValueOfTheTopicOrTheCluster() {
        assertThat(alter(TOPIC, false, "P=true"))
                .as("without the broker's defaults")
                .isEqualTo(ErrorCode.INVALID_CONFIG);
        alter(TOPIC, false, "retention.ms=-1");
        alter(ConfigResource.CLUSTER_DEFAULT, false, "log.cleanup.policy=compact");
        protect();
        assertThat(c.image.configs(TOPIC))
                .containsAllEntriesOf(
                        Map.of("retention.ms", "-1", "cleanup.policy", "compact", "retention.bytes", "-1"))
                .doesNotContainKey(Protection.DEFAULT_OF + "retention.ms");
    }

    @Test
    void protectingNeverShortensWhatABrokerOrTheTopicKeeps() {
        alter(ConfigResource.CLUSTER_DEFAULT, false, "log.retention.ms=5 log.retention.bytes=5");
        alter(ConfigResource.broker(2), false, "log.retention.ms=30 log.cleanup.policy=compact");
        assertThat(alter(TOPIC, false, "P=true P.default.cleanup.policy=delete"))
                .isEqualTo(ErrorCode.INVALID_CONFIG);
        alter(TOPIC, false, "cleanup.policy=compact retention.bytes=-1");
        assertThat(alter(TOPIC, true, "P=true")).isEqualTo(ErrorCode.NONE);
        assertThat(c.image.configs(TOPIC))
                .containsAllEntriesOf(
                        Map.of("retention.ms", "30", "cleanup.policy", "compact", "retention.bytes", "-1"));
    }
}
