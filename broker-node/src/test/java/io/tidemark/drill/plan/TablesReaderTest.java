package io.tidemark.drill.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.yaml.FileMistake;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks how compacted topics (tables) are read from a drill's file. */
@Tag("core")
class TablesReaderTest {
    private static final String SOUND = """
            name: example
            promise: It holds.
            cluster: {topics: [{name: orders}]}
            workload:
              producers: [{name: steady, acks: all}]
              tables: [{name: accounts, configs: {segment.ms: 5}}]
            steps: [{at: 1s, do: fill-table, table: accounts}]
            length: 1s
            expect: {keys-lost: 1}
            """;

    @Test
    void tableIsACompactedTopicWithThePrefixOfTheRun() {
        Layout running = new Layout(List.of(1, 2, 3), List.of(101), Map.of());
        Drill drill = DrillReader.read("example.yaml", SOUND, running, "run-");

        assertThat(drill.workload().tables()).singleElement().satisfies(table -> {
            assertThat(table.name()).isEqualTo("run-accounts");
            assertThat(table.configs()).isEqualTo(Map.of("cleanup.policy", "compact", "segment.ms", "5"));
        });
        assertThat(drill.steps().get(0).words()).isEqualTo("fill-table table run-accounts");
        assertThat(drill.expected(false)).containsEntry(Measure.DELETED_RETURNED, Bound.exactly(0));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            name: accounts  | name: orders                  | the same name twice
            name: accounts  | name: accounts, partitions: 2 | a table has one partition
            segment.ms: 5   | cleanup.policy: delete        | its cleanup.policy is always compact
            table: accounts | table: orders                 | the drill has no table orders
            """)
    void mistakeIsNamed(String right, String wrong, String message) {
        assertThatThrownBy(() -> DrillReader.read("example.yaml", SOUND.replace(right, wrong)))
                .isInstanceOf(FileMistake.class)
                .hasMessageContaining(message);
    }
}
