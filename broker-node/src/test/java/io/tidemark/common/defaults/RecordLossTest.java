package io.tidemark.common.defaults;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.tidemark.config.Key;
import io.tidemark.config.Keys;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which changes of a topic's settings the console treats as able to lose records. */
@Tag("core")
class RecordLossTest {
    /** An empty second column removes the topic's own value. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            retention.ms                        | -1         | retention.ms=5                          | true
            unclean.leader.election.enable      | ' TRUE'    | a=b                                     | true
            unclean.leader.election.enable      | False      | a=b                                     | false
            unclean.leader.election.enable      |            | unclean.leader.election.enable=false    | true
            unclean.recovery.strategy           | balanced   | unclean.recovery.strategy=none          | true
            deletion.protection                 |            | deletion.protection=true                | true
            deletion.protection                 | false      | deletion.protection=false               | false
            errors.deadletterqueue.group.enable | false      | a=b                                     | true
            remote.storage.enable               | false      | remote.storage.enable=true              | true
            remote.storage.enable               |            | remote.storage.enable=false             | false
            local.retention.ms                  | 1          | cleanup.policy=delete                   | false
            local.retention.ms                  | 1          | cleanup.policy=compact                  | true
            message.timestamp.type              | CreateTime | a=b                                     | true
            undo.retention.ms                   | 5          | a=b                                     | true
            min.insync.replicas                 | 1          | min.insync.replicas=2                   | true
            min.insync.replicas                 |            | min.insync.replicas=2                   | true
            min.insync.replicas                 | 3          | min.insync.replicas=2                   | false
            delete.retention.ms                 | 172800000  | delete.retention.ms=86400000 cleanup.policy=compact | true
            delete.retention.ms                 | 172800000  | delete.retention.ms=86400000 cleanup.policy=delete  | false
            flush.messages                      | 100        | flush.messages=1                        | true
            flush.messages                      | 1          | flush.messages=100                      | false
            segment.ms                          | 1          | segment.ms=9 cleanup.policy=compact     | true
            segment.ms                          | 1          | segment.ms=9 cleanup.policy=delete retention.bytes=7  | true
            segment.ms                          | 1          | segment.ms=9 cleanup.policy=delete retention.bytes=-1 | false
            """)
    void onlyTheDirectionThatCanLoseRecordsAsks(String key, String wanted, String now, boolean asks) {
        assertThat(RecordLoss.isPossible(
                        key, wanted, Splitter.on(' ').withKeyValueSeparator('=').split(now)))
                .isEqualTo(asks);
    }

    /** A new key of topics fails here until somebody has decided whether it can lose records. */
    @Test
    void allOtherKeysAreHarmless() {
        assertThat(Keys.all().stream()
                        .map(Key::topicKey)
                        .filter(Objects::nonNull)
                        .filter(key -> !RecordLoss.isPossible(key, null, Map.of())))
                .containsExactlyInAnyOrder(
                        "compression.type",
                        "compression.gzip.level",
                        "compression.lz4.level",
                        "compression.zstd.level",
                        "file.delete.delay.ms",
                        "index.interval.bytes",
                        "max.decompressed.message.bytes",
                        "max.message.bytes",
                        "message.timestamp.after.max.ms",
                        "preallocate",
                        "preferred.leader.racks",
                        "remote.copy.lag.bytes",
                        "remote.copy.lag.ms",
                        "segment.index.bytes");
    }
}
