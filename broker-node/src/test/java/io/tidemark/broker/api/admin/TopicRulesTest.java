package io.tidemark.broker.api.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.defaults.TopicChecks;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.quorum.core.ControllerSettings;
import io.tidemark.quorum.core.StatelessChecks;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Controllers accept exactly those topic settings that Kafka's own rules accept, which the brokers apply. */
@Tag("core")
class TopicRulesTest {
    private static final List<String> VALUES = List.of(
            "",
            " ",
            "\t",
            "0",
            "1",
            "-1",
            "-2",
            "-3",
            " 5 ",
            "+5",
            "-0",
            "007",
            "5 5",
            "5,",
            "1e3",
            "0x10",
            "5L",
            "٣",
            "\u00a05",
            "\u20035",
            "4",
            "3",
            "9",
            "10",
            "17",
            "18",
            "22",
            "23",
            "-131072",
            "-131073",
            "13",
            "14",
            "1048575",
            "1048576",
            "2147483647",
            "2147483648",
            "-2147483648",
            "-2147483649",
            "9223372036854775807",
            "9223372036854775808",
            "-9223372036854775808",
            "0.5",
            " .5 ",
            "1.0",
            "1.1",
            "-0.1",
            "-0.0",
            "NaN",
            "0.5f",
            "Infinity",
            "true",
            "TRUE",
            " true ",
            " False ",
            "yes",
            "delete",
            "compact",
            " compact , delete ",
            "delete,delete",
            "delete,",
            ",delete",
            ",",
            "Delete",
            "delete compact",
            "delete,other",
            "uncompressed",
            "none",
            "lz4",
            " zstd ",
            "LZ4",
            "producer",
            "gzip",
            "snappy",
            "CreateTime",
            " LogAppendTime ",
            "createtime",
            "*",
            " * ",
            "*,",
            "*,*",
            "*,0:1",
            "0:1",
            "0:1, 2:3",
            " 0:1 ,2:3 ",
            "0:1,",
            ",",
            "0:1 2:3",
            "0-1",
            "0:",
            "-1:1",
            "٣:1",
            "99999999999:1",
            "0:99999999999");

    static Stream<String> keys() {
        return LogConfig.configKeys().keySet().stream().sorted();
    }

    @ParameterizedTest
    @MethodSource("keys")
    void controllersAcceptTheValuesThatBrokersAccept(String key) {
        List<String> brokers = new ArrayList<>();
        List<String> controllers = new ArrayList<>();
        for (String value : VALUES) {
            Map<String, String> configs = Map.of(key, value);
            if (TopicChecks.problem(configs) == null) {
                brokers.add(value);
            }
            if (controllersAccept(configs)) {
                controllers.add(value);
            }
        }
        assertThat(brokers)
                .as("no key refuses all of them, or takes them all")
                .isNotEmpty()
                .hasSizeLessThan(VALUES.size());
        assertThat(controllers).isEqualTo(brokers);
    }

    @Test
    void bothValidateValuesTogether() {
        for (String most : List.of("5", " 10 ", "11")) {
            Map<String, String> configs = Map.of("min.compaction.lag.ms", "10", "max.compaction.lag.ms", most);
            assertThat(controllersAccept(configs)).isEqualTo(TopicChecks.problem(configs) == null);
        }
    }

    @Test
    void bothRefuseUnknownTopicKeys() {
        for (String key : List.of("", "log.retention.ms", "retention.msec", " retention.ms")) {
            assertThat(TopicChecks.problem(Map.of(key, "5"))).isNotNull();
            assertThat(controllersAccept(Map.of(key, "5"))).as(key).isFalse();
        }
    }

    private static boolean controllersAccept(Map<String, String> configs) {
        QuorumCommand.NewTopic topic = new QuorumCommand.NewTopic("t", 1, 1, List.of(), configs);
        QuorumCommand create = new QuorumCommand.CreateTopics(List.of(topic), false, "test");
        return StatelessChecks.refuse(create, new ControllerSettings("cluster", 1, 1)) == null;
    }
}
