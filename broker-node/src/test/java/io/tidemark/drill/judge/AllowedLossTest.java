package io.tidemark.drill.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.drill.ReadRecord;
import io.tidemark.drill.judge.AllowedLoss.Window;
import io.tidemark.drill.judge.Promises.Ledger;
import io.tidemark.drill.plan.Measure;
import io.tidemark.drill.plan.WorkloadPlan.ProducerPlan;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The power is cut from 10 s to 14 s and from 30 s to 34 s. Each cut may lose the 5 s before it. */
@Tag("core")
class AllowedLossTest {
    private static final AllowedLoss ALLOWED =
            new AllowedLoss(List.of(new Window(5_000, 10_000, 14_000), new Window(25_000, 30_000, 34_000)));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # ack | lost | lost-in-cut | oldest-lost-ms
            4999  | 1    | 0           | 5001
            5000  | 0    | 1           | 5000
            10020 | 0    | 1           | 0
            14001 | 1    | 0           | 15999
            29000 | 0    | 1           | 1000
            34001 | 1    | 0           | 0
            """)
    void missingRecordIsExcusedOnlyIfItWasAcknowledgedShortlyBeforeACut(
            long ackMs, long lost, long inCut, long oldestMs) {
        Promises promises = oneAck(ackMs, List.of());

        assertThat(reckon(ALLOWED.rest(promises))).containsEntry(Measure.LOST, lost);
        assertThat(ALLOWED.measures(promises))
                .isEqualTo(Map.of(Measure.LOST_IN_CUT, inCut, Measure.OLDEST_LOST_MS, oldestMs));
    }

    @Test
    void recordThatSurvivesACutMustKeepItsOffset() {
        Promises moved = oneAck(9_000, List.of(new ReadRecord(8, 0)));

        assertThat(reckon(ALLOWED.rest(moved))).containsEntry(Measure.WRONG_OFFSET, 1L);
        assertThat(ALLOWED.measures(moved).values()).containsOnly(0L);
    }

    @Test
    void withoutAWindowNothingIsExcused() {
        AllowedLoss none = new AllowedLoss(List.of());

        assertThat(reckon(none.rest(oneAck(9_000, List.of())))).containsEntry(Measure.LOST, 1L);
        assertThat(none.transactions(List.of(9_000L))).isEmpty();
    }

    /** The second transaction ends at 4 s, but only the end of the third proves that its markers are written. */
    @Test
    void transactionIsExcusedIfItsRecordsOrMarkersMayBeInAWindow() {
        List<Long> beginMs = List.of(2_000L, 3_000L, 4_000L, 6_000L, 13_000L, 15_000L, 16_000L, 17_000L, 18_000L);

        assertThat(new AllowedLoss(ALLOWED.windows().subList(0, 1)).transactions(beginMs))
                .containsExactlyInAnyOrder(2, 3, 4, 5);
    }

    /** Record 0 was acknowledged at offset 7. */
    static Promises oneAck(long ackMs, List<ReadRecord> records) {
        ProducerPlan steady = new ProducerPlan("steady", "all", true, 1, Long.MAX_VALUE, false);
        Ledger ledger = new Ledger(0, steady, Map.of(0L, 7L), new TreeMap<>(Map.of(0L, ackMs)), 0);
        return new Promises(new TopicPartition("t", 0), List.of(ledger), List.of(), records);
    }

    private static Map<Measure, Long> reckon(Promises promises) {
        Reckoning reckoning = new Reckoning();
        reckoning.add(promises);
        return reckoning.counts();
    }
}
