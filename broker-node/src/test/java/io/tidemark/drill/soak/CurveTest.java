package io.tidemark.drill.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.drill.soak.Curve.Point;
import io.tidemark.drill.soak.Curve.Trend;
import java.util.List;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("core")
class CurveTest {
    private static final long MINUTE_MS = 60_000;

    /** @param slacks gives the value at each minute, in slacks of the gauge */
    private static Curve curve(Gauge gauge, int minutes, DoubleUnaryOperator slacks) {
        return new Curve(
                gauge,
                IntStream.rangeClosed(1, minutes)
                        .mapToObj(minute -> new Point(minute * MINUTE_MS, slacks.applyAsDouble(minute) * gauge.slack()))
                        .toList(),
                minutes * MINUTE_MS);
    }

    private static Trend trend(DoubleUnaryOperator slacks) {
        return curve(Gauge.BROKER_HEAP, 120, slacks).trend();
    }

    @Test
    void growthThatEndsIsDoubtfulOnlyAboveTheSlack() {
        assertThat(curve(Gauge.BROKER_HEAP, 120, minute -> minute > 60 ? 2 : 0).isDoubtful())
                .isTrue();
        assertThat(curve(Gauge.BROKER_HEAP, 120, minute -> minute > 60 ? 1 : 0).isDoubtful())
                .isFalse();
        assertThat(curve(Gauge.BROKER_HEAP, 120, minute -> minute).isDoubtful()).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void aLongerSoakFindsASlowerLeak(Gauge gauge) {
        assertThat(curve(gauge, 120, minute -> minute / 40).trend()).isEqualTo(Trend.LEAKS);
        assertThat(curve(gauge, 20, minute -> minute / 40).trend()).isEqualTo(Trend.STEADY);
    }

    @Test
    void aLeakShowsThroughPeaksAndInSteps() {
        assertThat(trend(minute -> minute / 20 + (minute % 5 == 0 ? 10 : 0))).isEqualTo(Trend.LEAKS);
        assertThat(trend(minute -> Math.floor(minute / 20))).isEqualTo(Trend.LEAKS);
    }

    @Test
    void aLeakThatBeginsLateOrSpeedsUpIsFound() {
        assertThat(trend(minute -> Math.max(0, minute - 60) / 10)).isEqualTo(Trend.LEAKS);
        assertThat(trend(minute -> Math.max(0, minute - 90))).isEqualTo(Trend.LEAKS);
        assertThat(trend(minute -> Math.pow(1.1, minute))).isEqualTo(Trend.LEAKS);
    }

    @Test
    void warmingUpPeaksAndOneStepAreNoLeaks() {
        assertThat(trend(minute -> Math.min(minute, 70) / 10)).isEqualTo(Trend.STEADY);
        assertThat(trend(minute -> minute % 5 == 0 ? minute : 1)).isEqualTo(Trend.STEADY);
        assertThat(trend(minute -> minute < 85 ? 1 : 4)).isEqualTo(Trend.STEADY);
    }

    @Test
    void theFirstThreeMinutesNeverCount() {
        assertThat(LongStream.of(180, 181, 220, 221, 260, 261, 300).map(s -> Curve.partAt(s * 1_000, 5 * MINUTE_MS)))
                .containsExactly(0L, 1L, 1L, 2L, 2L, 3L, 3L);
    }

    @Test
    void aPartWithoutSamplesGivesNoVerdict() {
        List<Point> early = curve(Gauge.BROKER_HEAP, 90, minute -> 1).points();
        assertThat(new Curve(Gauge.BROKER_HEAP, early, 120 * MINUTE_MS).trend()).isEqualTo(Trend.UNKNOWN);
    }

    @Test
    void theValueAtATimeIgnoresOnePeak() {
        Curve curve = curve(Gauge.STORE_SIZE, 30, minute -> minute == 20 ? 99 : 1);
        assertThat(curve.at(20 * MINUTE_MS)).hasValue(Gauge.STORE_SIZE.slack());
        assertThat(curve.at(31 * MINUTE_MS)).isEmpty();
    }
}
