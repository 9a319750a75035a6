package io.tidemark.model.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import com.google.common.collect.Lists;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks which value applies while files disagree. Each file has one word, and a dot means "not set". */
@Tag("core")
class SafestValueTest {
    private static final List<String> TABLE = List.of(
            "retention.ms | 60000 . . | .",
            "retention.ms | 60000 120000 | 120000",
            "retention.ms | 604800000 . | .",
            "retention.ms | 604800001 . | 604800001",
            "retention.ms | -1 999999999999 . | -1",
            "retention.bytes | 1024 . | .",
            "retention.bytes | 1024 2048 | 2048",
            "delete.retention.ms | 0 . | .",
            "min.compaction.lag.ms | 5 . | 5",
            "max.compaction.lag.ms | 5 . | .",
            "max.message.bytes | 100 . 5000000 | 5000000",
            "max.decompressed.message.bytes | 100 . | .",
            "message.timestamp.before.max.ms | 100 . | .",
            "message.timestamp.after.max.ms | 100 7200000 . | 7200000",
            "message.timestamp.type | CreateTime LogAppendTime . | LogAppendTime",
            "flush.messages | 1 . 100 | 1",
            "flush.ms | . 100 | 100",
            "cleanup.policy | compact . | ",
            "cleanup.policy | compact compact,delete | compact",
            "cleanup.policy | delete,compact . | delete",
            "log.durability | fsync replicated | fsync",
            "log.durability | . replicated | .",
            "log.durability | replicated replicated | replicated",
            "producer.id.expiration.ms | 1000 . | .",
            "offsets.retention.minutes | 1000000 . | .",
            "group.share.auto.offset.reset | latest . by_duration:p9d | .",
            "group.share.auto.offset.reset | latest by_duration:pt1h by_duration:p1d | by_duration:p1d",
            "group.share.delivery.count.limit | 10 . | .",
            "group.share.delivery.count.limit | 10 5 | 10",
            "group.share.isolation.level | read_uncommitted . | .",
            "undo.retention.ms | 0 . | .",
            "min.insync.racks | 1 2 . | 2",
            "min.insync.racks | 1 . | .",
            "min.insync.racks.waive.ms | 1000 -1 . | -1",
            "min.insync.replicas | 1 . | .",
            "min.insync.replicas | . 2 | 2",
            "default.replication.factor | 1 . 2 | .",
            "offsets.topic.replication.factor | 4 . | 4",
            "transaction.state.log.replication.factor | 1 2 | 2",
            "share.coordinator.state.topic.replication.factor | 1 . | .",
            "transaction.state.log.min.isr | 1 . | .",
            "share.coordinator.state.topic.min.isr | 3 . | 3",
            "unclean.leader.election.enable | true true false | false",
            "unclean.leader.election.enable | true . | .",
            "unclean.recovery.strategy | aggressive . | .",
            "unclean.recovery.strategy | none . balanced | none",
            "delete.topic.enable | . false true | false");

    static Stream<Arguments> rows() {
        return TABLE.stream()
                .map(row -> Arguments.of(
                        Splitter.on('|').trimResults().splitToList(row).toArray()));
    }

    private static String value(String word) {
        return word.equals(".") ? null : word;
    }

    private static List<String> values(String words) {
        return Splitter.on(' ').splitToStream(words).map(SafestValueTest::value).toList();
    }

    @ParameterizedTest
    @MethodSource("rows")
    void theValueThatKeepsMostWinsInEveryOrder(String key, String files, String safest) {
        assertThat(SafestValue.of(key, values(files))).isEqualTo(value(safest));
        assertThat(SafestValue.of(key, Lists.reverse(values(files)))).isEqualTo(value(safest));
    }

    @Test
    void everyKeyHasARow() {
        assertThat(rows().map(row -> (String) row.get()[0]).distinct())
                .containsExactlyInAnyOrderElementsOf(SafestValue.keys());
    }

    @Test
    void otherKeysTakeTheMostFrequentValue() {
        assertThat(SafestValue.of("balance.mode", values("advise . ."))).isNull();
        assertThat(SafestValue.of("balance.mode", values("advise on"))).isEqualTo("advise");
    }
}
