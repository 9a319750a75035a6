package io.tidemark.drill.plan;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.yaml.FileMistake;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A drill whose steps do not fit its tier is refused before anything starts. */
@Tag("core")
class TierPlanTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                            | fail-store                         | fail-store needs a tier
            ''                            | await, until: uploaded             | uploaded needs a tier
            tier: {ballast-partitions: 0} | fail-store                         | 1 to 10000
            tier: {}                      | hold-upload                        | needs partition
            tier: {}                      | unplug, node: 1, from: all         | changes no cables
            tier: {}                      | read-cold, mb: 1; read-cold, mb: 2 | only one read-cold
            """)
    void mistakeIsNamed(String tier, String steps, String message) {
        String text = """
                name: trial
                promise: None.
                cluster: {topics: [{name: orders}]}
                workload: {producers: [{name: steady, acks: all}]}
                length: 1s
                steps: [%s]
                %s
                """.formatted(steps.replaceAll("([^;]+);?", "{at: 0s, do: $1},"), tier);
        assertThatThrownBy(() -> DrillReader.read("trial.yaml", text))
                .isInstanceOf(FileMistake.class)
                .hasMessageContaining(message);
    }
}
