package io.tidemark.drill.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.drill.plan.Measure;
import io.tidemark.drill.run.Tool;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("cluster")
class LossWarningsTest {
    /** The record at offset 7 of t-0 is missing. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # topic | partition | first | last | loss-notices | lost-unnamed
            t       | 0         | 7     | null | 1            | 0
            t       | 0         | 0     | 7    | 1            | 0
            t       | 0         | 8     | null | 1            | 1
            t       | 0         | 0     | 6    | 1            | 1
            t       | 1         | 0     | null | 0            | 1
            u       | 0         | 0     | null | 0            | 1
            """)
    void noticeMustCoverTheOffsetOfAMissingRecord(
            String topic, int partition, long first, String last, long notices, long unnamed) {
        String health = """
                {"possibleLosses": [{"topic": "%s", "partition": %d, "firstOffset": %d, "lastOffset": %s}]}
                """.formatted(topic, partition, first, last);

        Findings findings = LossWarnings.judge(Tool.json(health), List.of(AllowedLossTest.oneAck(0, List.of())));

        assertThat(findings.counts()).isEqualTo(Map.of(Measure.LOSS_NOTICES, notices, Measure.LOST_UNNAMED, unnamed));
    }
}
