package io.tidemark.drill.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.drill.AckLedger;
import io.tidemark.drill.plan.Action;
import io.tidemark.drill.plan.Measure;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("core")
class AckDelaysTest {
    @Test
    void eachMeasureHasItsOwnTime() {
        List<AckLedger.Delay> delays = LongStream.range(0, 40_000)
                .mapToObj(ms -> new AckLedger.Delay(
                        ms,
                        1_000
                                * (ms < 10_000 || ms >= 30_000
                                        ? 900
                                        : ms < 20_000 ? 2 : ms < 21_050 ? 150 : ms < 25_000 ? 3 : 1)))
                .toList();
        assertThat(AckDelays.of(delays, List.of(new Fault(Action.PAUSE, 20_000, 30_000, Set.of(3), "", ""))))
                .isEqualTo(Map.of(
                        Measure.P99_BEFORE_US,
                        2_000L,
                        Measure.SLOWEST_ACK_MS,
                        150L,
                        Measure.P99_US,
                        3_000L,
                        Measure.P99_LATE_US,
                        1_000L));
        assertThat(AckDelays.of(delays, List.of())).isEmpty();
    }

    @Test
    void outageOfTheStoreCountsUntilTheNextFaultOfANode() {
        List<AckLedger.Delay> delays = LongStream.range(0, 30_000)
                .mapToObj(ms -> new AckLedger.Delay(ms, ms < 10_000 ? 200 : ms < 20_000 ? 300 : 900))
                .toList();
        List<Fault> kill = List.of(new Fault(Action.KILL, 20_000, 25_000, Set.of(3), "", ""));
        assertThat(AckDelays.inOutage(delays, 10_000, 30_000, kill))
                .isEqualTo(Map.of(Measure.USUAL_P99_US, 200L, Measure.OUTAGE_P99_PERCENT, 150L));
        assertThat(AckDelays.inOutage(delays, 10_000, 30_000, List.of()))
                .containsEntry(Measure.OUTAGE_P99_PERCENT, 450L);
        assertThat(AckDelays.inOutage(delays, 0, 0, kill)).isEmpty();
    }
}
