package io.tidemark.drill.report;

import io.tidemark.drill.plan.Drill;
import io.tidemark.drill.soak.Breaches;
import io.tidemark.drill.soak.Curve;
import io.tidemark.drill.soak.Trouble;
import java.util.List;
import java.util.Map;

/**
 * Everything that a soak has found.
 *
 * @param startMs the start of the load, by the wall clock
 * @param work how much the clients have done, by name
 */
public record SoakOutcome(
        Drill drill,
        RunRecord run,
        long seed,
        long startMs,
        long lengthMs,
        Breaches breaches,
        Map<String, Long> work,
        List<Trouble.Span> troubles,
        List<Latency> latencies,
        List<Curve> curves) {
    /** Reports show each curve's value at this time, when caches and logs are full. */
    static final long WARM_MS = 20 * 60_000;

    /**
     * The acknowledgements since the last such point.
     *
     * @param atMs from the start of the load
     */
    public record Latency(long atMs, long acks, double medianMs, double p99Ms) {}

    public boolean held() {
        return breaches.isEmpty() && curves.stream().allMatch(curve -> curve.trend() == Curve.Trend.STEADY);
    }
}
