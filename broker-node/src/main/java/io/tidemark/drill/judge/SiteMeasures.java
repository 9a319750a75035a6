package io.tidemark.drill.judge;

import io.tidemark.drill.AckLedger;
import io.tidemark.drill.plan.Measure;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;

/**
 * Compares the loss of a rack with what {@code tidemark cluster racks} said just before it, and measures what the distance
 * between racks costs a write.
 */
public final class SiteMeasures {
    /** The forecast says "about". The manual promises the waiver's time and five seconds, which is this much more. */
    private static final long SLACK_MS = 1_000;

    private SiteMeasures() {}

    /**
     * Holds the cost that the command has forecast for the loss of one rack.
     *
     * @param askedMs wall clock
     */
    public record Forecast(long askedMs, String rack, boolean losesRecords, boolean stopsWrites, long pauseMs) {}

    /**
     * The history of one partition.
     *
     * @param ackMs wall clock, the acknowledgements with acks=all
     */
    public record Course(String partition, List<Change> changes, long[] ackMs) {
        /** Returns when the controllers last took something from the partition during the fault, or waived a rack. */
        private long settledMs(Fault fault) {
            return changes.stream()
                    .filter(change -> change.timeMs() >= fault.startMs() && change.timeMs() <= fault.endMs())
                    .takeWhile(change -> !change.kind().equals("RegisterBroker")
                            && !change.kind().equals("UnfenceBroker"))
                    .mapToLong(Change::timeMs)
                    .max()
                    .orElse(fault.startMs());
        }

        /** True if the partition acknowledged writes after that, while the fault still lasted. */
        private boolean resumed(Fault fault) {
            long settledMs = settledMs(fault) + SLACK_MS;
            return Arrays.stream(ackMs).anyMatch(ms -> ms > settledMs && ms < fault.endMs());
        }
    }

    /**
     * Judges each forecast by the first fault after it. A fault that ends within the forecast pause, before writes
     * have resumed, shows only whether records were lost.
     *
     * @param lost the number of acknowledged records that are missing in the end
     */
    public static Findings of(List<Forecast> forecasts, List<Fault> faults, List<Course> courses, long lost) {
        List<String> missed = new ArrayList<>();
        long longestMs = 0;
        if (lost > 0 && forecasts.stream().noneMatch(Forecast::losesRecords)) {
            missed.add("no forecast said that records would be lost");
        }
        for (Forecast forecast : forecasts) {
            Fault fault = faults.stream()
                    .filter(next -> next.startMs() >= forecast.askedMs())
                    .findFirst()
                    .map(next -> until(next, forecasts))
                    .orElse(null);
            if (fault == null) {
                continue;
            }
            List<String> stopped = courses.stream()
                    .filter(course -> !course.resumed(fault))
                    .map(Course::partition)
                    .toList();
            if (!stopped.isEmpty() && fault.endMs() - fault.startMs() <= forecast.pauseMs() + SLACK_MS) {
                continue;
            }
            long pauseMs = courses.stream()
                    .mapToLong(course -> course.settledMs(fault) - fault.startMs())
                    .max()
                    .orElse(0);
            if (stopped.isEmpty()) {
                longestMs = Math.max(longestMs, pauseMs);
            }
            String said = fault.words() + ": the forecast for " + forecast.rack() + " said that writes ";
            if (forecast.stopsWrites() && stopped.isEmpty()) {
                missed.add(said + "stop, but they went on");
            } else if (!forecast.stopsWrites() && !stopped.isEmpty()) {
                missed.add(said + "go on, but they stopped in " + String.join(", ", stopped));
            } else if (stopped.isEmpty() && pauseMs > forecast.pauseMs() + SLACK_MS) {
                missed.add(said + "pause for " + forecast.pauseMs() + " ms, but it took " + pauseMs + " ms");
            }
        }
        Findings findings = new Findings();
        findings.addAll(Measure.FORECAST_MISSED, missed);
        findings.longest(Measure.SITE_RESUME_MS, longestMs);
        return findings;
    }

    /** Ends the fault at the next forecast, because what follows the loss of a further rack says nothing about the first. */
    private static Fault until(Fault fault, List<Forecast> forecasts) {
        long endMs = forecasts.stream()
                .mapToLong(Forecast::askedMs)
                .filter(ms -> ms > fault.startMs())
                .reduce(fault.endMs(), Math::min);
        return new Fault(fault.action(), fault.startMs(), endMs, fault.nodes(), fault.partition(), fault.words());
    }

    /** Returns by how much the median of the slowest partition exceeds that of the fastest, in percent of a round trip. */
    public static long distancePercent(List<List<AckLedger.Delay>> byPartition, long roundTripMs) {
        LongSummaryStatistics medians = byPartition.stream()
                .flatMapToLong(delays -> AckDelays.percentile(delays, 0, Long.MAX_VALUE, 50).stream())
                .summaryStatistics();
        return medians.getCount() == 0 ? 0 : Math.round((medians.getMax() - medians.getMin()) / (10.0 * roundTripMs));
    }
}
