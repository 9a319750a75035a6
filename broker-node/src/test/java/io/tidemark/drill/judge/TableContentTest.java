package io.tidemark.drill.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.drill.plan.Measure;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a drill finds lost, deleted and aborted keys in any read of a compacted topic. */
@Tag("core")
class TableContentTest {
    /** A reading has {@code KEY=VALUE} for a record, and {@code KEY} for a tombstone. A second reading is right. */
    @ParameterizedTest
    @CsvSource({
        "live=2, 0, 0, 0, false",
        "live=2 deleted tick=x, 0, 0, 0, true",
        "live=2 deleted=1, 1, 0, 0, false",
        "live=2 aborted=1, 0, 1, 0, false",
        "live=1, 0, 0, 1, false",
        "live, 0, 0, 1, true"
    })
    void everyReadingCounts(String reading, long deleted, long aborted, long lost, boolean tombstones) {
        TableContent content = new TableContent("accounts");
        content.acknowledged("live", "1");
        content.acknowledged("live", "2");
        content.acknowledged("deleted", "1");
        content.acknowledged("deleted", null);
        content.aborted("aborted");
        Map<String, String> read = new HashMap<>();
        for (String record : reading.split(" ", -1)) {
            String[] parts = record.split("=", 2);
            read.put(parts[0], parts.length == 1 ? null : parts[1]);
        }

        content.read(read);
        assertThat(content.hasTombstones()).isEqualTo(tombstones);
        content.read(Map.of("live", "2"));

        Findings findings = new Findings();
        content.addTo(findings);
        assertThat(findings.counts())
                .isEqualTo(Map.of(
                        Measure.DELETED_RETURNED, deleted,
                        Measure.ABORTED_RETURNED, aborted,
                        Measure.KEYS_LOST, lost,
                        Measure.TOMBSTONES_LEFT, 0L));
    }
}
