package io.tidemark.drill.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.drill.ReadRecord;
import io.tidemark.drill.plan.Measure;
import io.tidemark.drill.plan.WorkloadPlan.ProducerPlan;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The original log has the records 0 to 2 at their own offsets. They were acknowledged at 10, 20 and 30 ms. */
@Tag("core")
class RestoredRecordsTest {
    private static final Promises ORIGINAL = new Promises(
            new TopicPartition("t", 0),
            List.of(new Promises.Ledger(
                    0,
                    new ProducerPlan("p", "all", true, 1, 3, false),
                    Map.of(0L, 0L, 1L, 1L, 2L, 2L),
                    new TreeMap<>(Map.of(0L, 10L, 1L, 20L, 2L, 30L)),
                    0)),
            List.of(),
            log("012"));

    @ParameterizedTest
    @CsvSource({
        "01, 25, 0, 0, 0",
        "012, 25, 0, 0, 0",
        "'', 5, 0, 0, 0",
        "0, 25, 1, 0, 0",
        "0-2, 5, 1, 0, 0",
        "10, 25, 0, 2, 0",
        "0122, 35, 0, 0, 1"
    })
    void restoredLogBeginsLikeTheOriginalAndReachesTheCut(
            String restored, long cutMs, long lost, long moved, long duplicated) {
        Findings findings = new Findings(Measure.WRONG_OFFSET, Measure.DUPLICATED);
        RestoredRecords.judge(ORIGINAL, cutMs, log(restored), findings);
        assertThat(findings.counts())
                .containsEntry(Measure.LOST, lost)
                .containsEntry(Measure.WRONG_OFFSET, moved)
                .containsEntry(Measure.DUPLICATED, duplicated);
    }

    /** @param numbers a digit for the record at each offset, or a dash for none */
    private static List<ReadRecord> log(String numbers) {
        return IntStream.range(0, numbers.length())
                .filter(offset -> numbers.charAt(offset) != '-')
                .mapToObj(offset -> new ReadRecord(offset, numbers.charAt(offset) - '0'))
                .toList();
    }
}
