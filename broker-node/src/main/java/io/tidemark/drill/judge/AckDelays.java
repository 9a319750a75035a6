package io.tidemark.drill.judge;

import io.tidemark.drill.AckLedger;
import io.tidemark.drill.plan.Measure;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** Measures how much the faults of a drill have delayed acknowledgements. A record counts at the time of its sending. */
public final class AckDelays {
    private static final long BEFORE_MS = 10_000;
    private static final long ONSET_MS = 1_000;

    private AckDelays() {}

    /** A measure is missing if no record was sent in its time. */
    public static Map<Measure, Long> of(List<AckLedger.Delay> delays, List<Fault> faults) {
        Map<Measure, Long> found = new EnumMap<>(Measure.class);
        long fromMs = faults.stream().mapToLong(Fault::startMs).min().orElse(0);
        long toMs = faults.stream().mapToLong(Fault::endMs).max().orElse(0);
        percentile(delays, fromMs, toMs, 100).ifPresent(micros -> found.put(Measure.SLOWEST_ACK_MS, micros / 1_000));
        percentile(delays, fromMs - BEFORE_MS, fromMs, 99)
                .ifPresent(micros -> found.put(Measure.P99_BEFORE_US, micros));
        percentile(delays, fromMs + ONSET_MS, toMs, 99).ifPresent(micros -> found.put(Measure.P99_US, micros));
        percentile(delays, fromMs + (toMs - fromMs) / 2, toMs, 99)
                .ifPresent(micros -> found.put(Measure.P99_LATE_US, micros));
        return found;
    }

    /** Compares an outage of the tier's store with the time before it. The time from the next fault of a node on is left out. */
    public static Map<Measure, Long> inOutage(
            List<AckLedger.Delay> delays, long fromMs, long toMs, List<Fault> faults) {
        long endMs = faults.stream()
                .mapToLong(Fault::startMs)
                .filter(ms -> ms >= fromMs)
                .reduce(toMs, Math::min);
        OptionalLong usual = percentile(delays, fromMs - BEFORE_MS, fromMs, 99);
        OptionalLong during = percentile(delays, fromMs, endMs, 99);
        if (usual.isEmpty() || during.isEmpty()) {
            return Map.of();
        }
        return Map.of(
                Measure.USUAL_P99_US, usual.getAsLong(),
                Measure.OUTAGE_P99_PERCENT, Math.round(100.0 * during.getAsLong() / usual.getAsLong()));
    }

    static OptionalLong percentile(List<AckLedger.Delay> delays, long fromMs, long toMs, int percent) {
        long[] sorted = delays.stream()
                .filter(delay -> delay.sentMs() >= fromMs && delay.sentMs() < toMs)
                .mapToLong(AckLedger.Delay::micros)
                .sorted()
                .toArray();
        return sorted.length == 0
                ? OptionalLong.empty()
                : OptionalLong.of(sorted[(int) Math.ceil(sorted.length * (percent / 100.0)) - 1]);
    }
}
