package io.tidemark.drill.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.drill.AckLedger;
import io.tidemark.drill.plan.Action;
import io.tidemark.drill.plan.Measure;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A rack is lost from second 100 to second 160. The controllers' last change and the next ack vary. */
@Tag("core")
class SiteMeasuresTest {
    private static final Fault LOSS = new Fault(Action.KILL, 100_000, 160_000, Set.of(3, 4), "", "kill rack west");

    private static Change change(long timeMs, String kind) {
        return new Change(1, timeMs, new TopicPartition("t", 0), null, null, kind, "");
    }

    @ParameterizedTest
    @CsvSource({
        // said to stop, said to lose, settled, next ack, lost, missed, resumed after
        "false, false, 113000, 130000, 0, 0, 13000",
        "false, false, 115001, 130000, 0, 1, 15001",
        "false, false, 103000, 170000, 0, 1, 0",
        "true,  false, 103000, 170000, 0, 0, 0",
        "true,  false, 113000, 130000, 0, 1, 13000",
        "false, false, 113000, 130000, 5, 1, 13000",
        "false, true,  113000, 130000, 5, 0, 13000"
    })
    void forecastIsComparedWithWhatHappened(
            boolean stops, boolean loses, long settledMs, long ackMs, long lost, long missed, long resumeMs) {
        List<Change> changes = List.of(
                change(102_500, "FenceBrokers"),
                change(settledMs, "WaiveRacks"),
                change(158_000, "RegisterBroker"),
                change(159_000, "AlterPartition"));
        Findings findings = SiteMeasures.of(
                List.of(new SiteMeasures.Forecast(99_000, "west", loses, stops, stops ? 0 : 14_000)),
                List.of(LOSS),
                List.of(new SiteMeasures.Course("t-0", changes, new long[] {99_500, ackMs})),
                lost);
        assertThat(findings.counts())
                .containsEntry(Measure.FORECAST_MISSED, missed)
                .containsEntry(Measure.SITE_RESUME_MS, resumeMs);
    }

    /** A drill repairs the rack soon after the writes resume, which can be earlier than the forecast's 14 s. */
    @ParameterizedTest
    @CsvSource({"113000, 11000", "114000, 0"})
    void shortFaultCountsOnlyIfWritesResumedDuringIt(long ackMs, long resumeMs) {
        Findings findings = SiteMeasures.of(
                List.of(new SiteMeasures.Forecast(99_000, "west", false, false, 14_000)),
                List.of(new Fault(Action.KILL, 100_000, 113_500, Set.of(3, 4), "", "kill rack west")),
                List.of(new SiteMeasures.Course("t-0", List.of(change(111_000, "WaiveRacks")), new long[] {ackMs})),
                0);
        assertThat(findings.counts())
                .containsEntry(Measure.FORECAST_MISSED, 0L)
                .containsEntry(Measure.SITE_RESUME_MS, resumeMs);
    }

    @Test
    void lossOfAFurtherRackDoesNotCountAgainstTheFirstForecast() {
        List<Change> changes = List.of(change(113_000, "WaiveRacks"), change(143_000, "FenceBrokers"));
        Findings findings = SiteMeasures.of(
                List.of(
                        new SiteMeasures.Forecast(99_000, "west", false, false, 14_000),
                        new SiteMeasures.Forecast(139_000, "east", true, true, 0)),
                List.of(LOSS, new Fault(Action.KILL, 140_000, 190_000, Set.of(1, 2), "", "kill rack east")),
                List.of(new SiteMeasures.Course("t-0", changes, new long[] {130_000})),
                0);
        assertThat(findings.counts()).containsEntry(Measure.FORECAST_MISSED, 0L);
    }

    @Test
    void distanceIsTheGapBetweenTheMedians() {
        List<AckLedger.Delay> near = List.of(new AckLedger.Delay(1, 2_000));
        List<AckLedger.Delay> far = LongStream.of(45_000, 46_000, 900_000)
                .mapToObj(micros -> new AckLedger.Delay(1, micros))
                .toList();
        assertThat(SiteMeasures.distancePercent(List.of(near, far), 40)).isEqualTo(110);
    }
}
