package io.tidemark.model.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A copy that has 10 records is never shown as 0 records behind unless its leaders know that. */
@Tag("core")
class MirrorDelayTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 | 10 |   100 |  0 | 0 records behind
            1 | 15 |   100 |  5 | 5 records behind
            1 | -1 |    -1 | -1 | delay unknown
            1 | -1 |   100 | -1 | delay unknown
            1 | 10 | 60000 | -1 | delay unknown
            1 | 15 | 60000 |  5 | at least 5 records behind
            2 | 10 |   100 | -1 | delay unknown
            """)
    void unknownDelayIsNotZero(int partitions, long sourceEnd, long contactAgoMs, long shown, String words) {
        MirrorProgress.Source source = new MirrorProgress.Source(sourceEnd, -1, 0, contactAgoMs, 0, null);
        MirrorProgress row = new MirrorProgress("orders", "id", 0, 0, null, 0, 10, 10, 10, -1, 0, source, null);
        MirrorStatus status = new MirrorStatus(
                "old",
                1,
                Mirror.Phase.COPYING,
                1,
                partitions,
                false,
                row.behind(),
                0,
                List.of(),
                List.of(),
                null,
                List.of(row));
        assertThat(status.distance()).isEqualTo(words);
        assertThat(MirrorStatus.shown(status.recordsBehind(), status.knowsDelay()))
                .isEqualTo(shown);
    }
}
