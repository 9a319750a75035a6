package io.tidemark.drill.judge;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * A time in which a partition acknowledged nothing or reported no high watermark: a gap in a line of the report.
 *
 * @param fromMs wall clock, like {@code toMs}
 * @param missing what is missing, such as "no ack"
 * @param reason what is known about the cause; never empty
 */
public record Silence(long fromMs, long toMs, String missing, String reason) {
    /** A report draws a line across a shorter time without a sample. */
    public static final long SHORTEST_MS = 700;

    public String words() {
        return missing + " for " + (toMs - fromMs) + " ms: " + reason;
    }

    /**
     * Finds the gaps between the events of one partition during the load, each with its reason.
     *
     * @param eventMs times of the events, in any order
     * @param changes of the partition, in order
     */
    public static List<Silence> between(
            long[] eventMs, long startMs, long endMs, String missing, List<Change> changes, List<Fault> faults) {
        long[] times = LongStream.concat(Arrays.stream(eventMs), LongStream.of(startMs, endMs))
                .filter(time -> time >= startMs && time <= endMs)
                .sorted()
                .toArray();
        List<Silence> silences = new ArrayList<>();
        for (int i = 1; i < times.length; i++) {
            if (times[i] - times[i - 1] > SHORTEST_MS) {
                silences.add(
                        new Silence(times[i - 1], times[i], missing, reason(times[i - 1], times[i], changes, faults)));
            }
        }
        return silences;
    }

    private static String reason(long fromMs, long toMs, List<Change> changes, List<Fault> faults) {
        Set<String> reasons = new LinkedHashSet<>();
        for (Fault fault : faults) {
            if (fault.startMs() < toMs && fault.endMs() >= fromMs) {
                reasons.add("during " + fault.words());
            }
        }
        for (int i = 0; i < changes.size() && changes.get(i).timeMs() < toMs; i++) {
            Change change = changes.get(i);
            PartitionStateView state = change.after();
            if (i + 1 < changes.size() && changes.get(i + 1).timeMs() <= fromMs) {
                continue;
            }
            if (state.leader() < 0) {
                reasons.add("no leader");
                continue;
            }
            if (change.timeMs() >= fromMs
                    && change.before() != null
                    && change.before().leader() != state.leader()) {
                reasons.add("broker " + state.leader() + " became leader");
            }
            if (state.isr().size() < state.replicas().size()) {
                reasons.add(state.isr().size() + " of " + state.replicas().size() + " replicas in sync");
            }
        }
        return reasons.isEmpty()
                ? "no fault was in effect and all replicas were in sync: a broker or the drill's own client was slow"
                : String.join("; ", reasons);
    }
}
