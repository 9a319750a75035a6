package io.tidemark.drill.judge;

import io.tidemark.drill.plan.Measure;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Takes the measures that each partition has, and combines them to those of the whole drill. */
public final class PartitionMeasures {
    private static final Set<Measure> TIMES =
            Set.of(Measure.UNAVAILABLE_MS, Measure.FULL_ISR_MS, Measure.OLDEST_LOST_MS);

    private PartitionMeasures() {}

    /**
     * Returns the values of one partition. The time until all replicas were in sync is missing if they never were.
     *
     * @param changes all count, whatever their times: the drill may have changed the clock of the controller
     * @param repairedMs wall clock, when the last repair began
     */
    public static Map<Measure, Long> of(
            Promises promises, Availability availability, List<Change> changes, List<Fault> faults, long repairedMs) {
        Reckoning reckoning = new Reckoning();
        reckoning.add(promises);
        Map<Measure, Long> found = new EnumMap<>(reckoning.counts());
        List<Change> counted = changes.stream().filter(ChangeCause::isNeeded).toList();
        found.put(Measure.CHANGES, (long) counted.size());
        found.put(
                Measure.UNEXPLAINED,
                counted.stream()
                        .filter(change -> ChangeCause.of(change, faults).isEmpty())
                        .count());
        found.put(Measure.UNAVAILABLE_MS, availability.gapMs());
        if (!changes.isEmpty() && isFull(changes.getLast())) {
            long fullMs = counted.stream()
                    .filter(PartitionMeasures::isFull)
                    .mapToLong(Change::timeMs)
                    .reduce(repairedMs, Math::max);
            found.put(Measure.FULL_ISR_MS, fullMs - repairedMs);
        }
        return found;
    }

    private static boolean isFull(Change change) {
        return change.after().isr().size() == change.after().replicas().size();
    }

    /** Returns the longest of the times and the sums of the counts. A value is missing if one partition lacks it. */
    public static Map<Measure, Long> together(List<Map<Measure, Long>> partitions) {
        Map<Measure, Long> all = new EnumMap<>(Measure.class);
        for (Map<Measure, Long> partition : partitions) {
            partition.forEach(
                    (measure, value) -> all.merge(measure, value, TIMES.contains(measure) ? Math::max : Long::sum));
        }
        partitions.forEach(partition -> all.keySet().retainAll(partition.keySet()));
        return all;
    }
}
