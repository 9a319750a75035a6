package io.tidemark.broker.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.coordinator.share.QueueView;
import io.tidemark.broker.core.share.RecordState;
import io.tidemark.broker.core.share.Run;
import io.tidemark.broker.core.share.SharedPartition;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code why} and {@code health} name the records that fail again and again (Q4.19, Q6.3). */
@Tag("core")
class QueueExplanationTest {
    /** Every second record from offset 7 on pauses for 4 s more. */
    private static QueueExplanation failing(int runCount, int deliveries) {
        List<Run> runs = LongStream.range(7, 7 + runCount)
                .mapToObj(at -> at % 2 == 1
                        ? new Run(at, at, RecordState.AVAILABLE, deliveries, null, null, 5_000, 0)
                        : new Run(at, at, RecordState.ACKNOWLEDGED, 1, null, null, Run.NO_PAUSE, 0))
                .toList();
        long end = 7 + runCount;
        return new QueueExplanation(
                new QueueView("g", null, 7, end, end, end, 2_000, 1, 1, runs, List.of(), 0, 0, null, 1_000));
    }

    @Test
    void whyNamesThePause() {
        assertThat(String.join("\n", failing(2, 5).words()))
                .contains("failed on 1 record", "offsets 7-7: available, deliveries: 5, pause ends in 4");
    }

    @Test
    void healthWarnsOfManyFailuresAndLongBeforeNewRecordsWait() {
        assertThat(failing(4, 9).warning()).isNull();
        assertThat(failing(4, 10).warning()).contains("2 records from offset 7 on", "dead letters");
        assertThat(failing(SharedPartition.MOST_RUNS / 2, 3).warning()).contains("new records wait");
    }
}
