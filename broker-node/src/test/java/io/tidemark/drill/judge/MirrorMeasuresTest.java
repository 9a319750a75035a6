package io.tidemark.drill.judge;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableRangeSet;
import com.google.common.collect.Range;
import io.tidemark.drill.ReadRecord;
import io.tidemark.drill.plan.Measure;
import io.tidemark.drill.plan.WorkloadPlan.ProducerPlan;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The measures of drills with a source notice each kind of fault. */
@Tag("core")
class MirrorMeasuresTest {
    /** The offsets 0 to 3 were acknowledged, and the log has 0 and 1. */
    @ParameterizedTest
    @CsvSource({"2 3, 0", "3, 1", "1 2 3, 1", "2 3 4, 0"})
    void exactlyTheLostRecordsMustBeSetAside(String setAside, long unsaved) {
        assertThat(measure("0 1", Map.of(), setAside)).containsEntry(Measure.UNSAVED, unsaved);
    }

    @ParameterizedTest
    @CsvSource({"0 1, 0", "0 1 1, 0", "0 1 0 1, 1"})
    void onlyAReturnToTheBeginningIsAReset(String read, long resets) {
        assertThat(measure(read, Map.of(), "2")).containsEntry(Measure.RESETS, resets);
    }

    /** The copy must keep up from 100 to 200 ms. */
    @ParameterizedTest
    @CsvSource({"6, 7, 50", "5, 7, 80", "6, 6, 70", "4, 5, 100"})
    void copyStandsStillUntilItsHighWatermarkRises(long at130, long at180, long pauseMs) {
        assertThat(measure("0", Map.of(0L, 5L, 130L, at130, 180L, at180, 900L, 9L), "2"))
                .containsEntry(Measure.COPY_PAUSE_MS, pauseMs)
                .containsEntry(Measure.SWITCH_MS, 30L);
    }

    private static Map<Measure, Long> measure(String read, Map<Long, Long> marks, String setAside) {
        MirrorMeasures measures =
                new MirrorMeasures(ImmutableRangeSet.of(Range.closedOpen(100L, 200L)), List.of(30L, 20L));
        Promises.Ledger ledger = new Promises.Ledger(
                0,
                new ProducerPlan("steady", "all", true, 1, 4, false),
                Map.of(0L, 0L, 1L, 1L, 2L, 2L, 3L, 3L),
                new TreeMap<>(),
                0);
        measures.add(
                new Promises(
                        new TopicPartition("orders", 0),
                        List.of(ledger),
                        List.of(new Promises.Reader("reader", records(read))),
                        records("0 1")),
                new TreeMap<>(marks),
                Set.copyOf(records(setAside)));
        return measures.findings().counts();
    }

    private static List<ReadRecord> records(String offsets) {
        return Stream.of(offsets.split(" "))
                .map(Long::valueOf)
                .map(offset -> new ReadRecord(offset, offset))
                .toList();
    }
}
