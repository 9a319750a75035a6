package io.tidemark.drill.report;

import io.tidemark.drill.judge.Availability;
import io.tidemark.drill.judge.Change;
import io.tidemark.drill.judge.ChangeCause;
import io.tidemark.drill.judge.Fault;
import io.tidemark.drill.judge.Silence;
import io.tidemark.drill.judge.TakeOver;
import io.tidemark.drill.plan.Bound;
import io.tidemark.drill.plan.Drill;
import io.tidemark.drill.plan.Measure;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/**
 * Everything that a report shows. Times are wall clock, in ms.
 *
 * @param kafka true if the drill ran on a real Kafka
 * @param startMs when the load was running
 * @param endMs when the load ended
 * @param faults in the order of their start
 * @param incidents as the metadata log tells them, with several lines each
 * @param application empty if the drill has none, or could not judge it
 * @param partitions by name
 * @param found measured values; a measure without a value could not be taken
 * @param examples of violations, by measure
 * @param problems what kept the drill from running as its file says
 * @param notes what was left out, and why
 * @param acked records acknowledged with acks=all
 * @param ackedOne records acknowledged with acks=1
 */
public record DrillOutcome(
        Drill drill,
        RunRecord run,
        boolean kafka,
        long startMs,
        long endMs,
        List<Fault> faults,
        List<TakeOver> takeOvers,
        List<RunRecord.Entry> incidents,
        Optional<ApplicationOutcome> application,
        SortedMap<String, Partition> partitions,
        Map<Measure, Long> found,
        Map<Measure, List<String>> examples,
        List<String> problems,
        List<String> notes,
        long acked,
        long ackedOne) {
    /** Time that one column of the ack chart covers. */
    public static final long SLICE_MS = 100;

    static final String NO_ACK = "no ack";
    static final String NO_SAMPLE = "no high watermark reported";

    public DrillOutcome {
        faults = List.copyOf(faults);
        takeOvers = List.copyOf(takeOvers);
        partitions = new TreeMap<>(partitions);
        found = Map.copyOf(found);
        examples = Map.copyOf(examples);
        problems = List.copyOf(problems);
        notes = List.copyOf(notes);
    }

    /**
     * One partition of the drill.
     *
     * @param changes since its creation
     * @param marks high watermark by time
     * @param ackMs times of the acks of producers with acks=all
     * @param writtenMs when these producers had written all their records, or the end of the load
     * @param found the values of this partition alone
     */
    public record Partition(
            TopicPartition id,
            List<Change> changes,
            SortedMap<Long, Long> marks,
            long[] ackMs,
            long writtenMs,
            Availability availability,
            Map<Measure, Long> found) {
        public Partition {
            changes = List.copyOf(changes);
        }

        /** Returns the number of acks in each slice from {@code startMs} to {@code endMs}. */
        public int[] acksPerSlice(long startMs, long endMs) {
            return Availability.histogram(ackMs, startMs, endMs, SLICE_MS);
        }
    }

    /** A measure with its expected range and its value. */
    public record Line(Measure measure, Bound expected, Optional<Long> value) {
        /** Returns false for a missing value, unless any value would do. */
        public boolean holds() {
            return value.map(expected::holds).orElse(expected.equals(Bound.ANY));
        }

        boolean failsTheDrill() {
            return !holds() && !(expected.advisory() && value.isPresent());
        }
    }

    /** Returns the measures for which the file sets ranges in single partitions, by partition. */
    public SortedMap<String, List<Line>> linesByPartition() {
        SortedMap<String, List<Line>> lines = new TreeMap<>();
        partitions.forEach((name, partition) -> lines.put(name, lines(drill.expectedOf(name, kafka), partition.found)));
        return lines;
    }

    /** Returns the gaps in the acks and in the high watermark of a partition, in the order of their starts. */
    public List<Silence> silences(Partition partition) {
        List<Silence> silences = new ArrayList<>(
                Silence.between(partition.ackMs, startMs, partition.writtenMs, NO_ACK, partition.changes, faults));
        if (endMs - partition.writtenMs > Silence.SHORTEST_MS) {
            silences.add(
                    new Silence(partition.writtenMs, endMs, NO_ACK, "the producers had written all their records"));
        }
        long[] sampledMs =
                partition.marks.keySet().stream().mapToLong(Long::longValue).toArray();
        silences.addAll(Silence.between(sampledMs, startMs, endMs, NO_SAMPLE, partition.changes, faults));
        silences.sort(Comparator.comparingLong(Silence::fromMs));
        return silences;
    }

    /** Returns all measures, in the order of {@link Measure}. */
    public List<Line> lines() {
        return lines(drill.expected(kafka), found);
    }

    private static List<Line> lines(Map<Measure, Bound> expected, Map<Measure, Long> found) {
        return expected.entrySet().stream()
                .map(entry ->
                        new Line(entry.getKey(), entry.getValue(), Optional.ofNullable(found.get(entry.getKey()))))
                .toList();
    }

    /**
     * True if every step was done and every measure is as expected. A drill without an ack proves nothing, so it
     * returns false.
     */
    public boolean held() {
        return problems.isEmpty()
                && acked > 0
                && application.stream().allMatch(one -> one.failures().isEmpty())
                && lines().stream().noneMatch(Line::failsTheDrill)
                && linesByPartition().values().stream().flatMap(List::stream).noneMatch(Line::failsTheDrill);
    }

    /**
     * Returns the changes of leader or ISR in their order. On Tidemark they come from the metadata log, since the
     * topics were created; their times are those of the controllers' clocks, which a drill may change. On Kafka they
     * are those that a client saw since the load started.
     */
    public List<Change> changes() {
        return partitions.values().stream()
                .flatMap(partition -> partition.changes().stream())
                .filter(change -> (!kafka || change.timeMs() >= startMs) && ChangeCause.isNeeded(change))
                .sorted(Comparator.comparingLong(Change::index).thenComparingLong(Change::timeMs))
                .toList();
    }

    /** Returns the fault that explains a change; empty if none does. */
    public Optional<String> explanation(Change change) {
        return ChangeCause.of(change, faults);
    }
}
