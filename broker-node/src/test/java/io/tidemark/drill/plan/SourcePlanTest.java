package io.tidemark.drill.plan;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.yaml.FileMistake;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A drill whose steps do not fit its source is refused before anything starts. */
@Tag("core")
class SourcePlanTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                     | switch                 | switch needs a source
            source: {kafka: 2.7}   | switch                 | one of: 2.8, 3.9, 4.4
            source: {secure: true} | switch                 | only a source with kafka
            source: {}             | start-mirror           | an odd number of switches
            source: {}             | force-switch switch    | an odd number of switches
            source: {kafka: 3.9}   | cut-link switch        | need a source without kafka
            source: {}             | rotate-certificates    | changes no cables, certificates or ACLs
            """)
    void mistakeIsNamed(String source, String actions, String message) {
        String text = """
                name: trial
                promise: None.
                cluster: {topics: [{name: orders}]}
                workload: {producers: [{name: steady, acks: all}]}
                length: 1s
                steps: [%s]
                %s
                """.formatted(actions.replaceAll("\\S+", "{at: 0s, do: $0},"), source);

        assertThatThrownBy(() -> DrillReader.read("trial.yaml", text))
                .isInstanceOf(FileMistake.class)
                .hasMessageContaining(message);
    }
}
