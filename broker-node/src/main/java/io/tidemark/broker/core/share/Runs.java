package io.tidemark.broker.core.share;

import io.tidemark.model.Check;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Keeps the state of the in-flight records of a {@link SharedPartition} as {@link Run}s, ranges of records in one
 * state. The runs cover the offsets from the start offset to {@link #end} without a hole, and neighbours differ (Q4.1).
 * The start offset moves past acknowledged and archived records (Q4.2).
 */
final class Runs {
    /** After a load all pauses end together, and the records that have failed least are the most promising. */
    private static final Comparator<Run> DUE_FIRST = Comparator.comparingLong(Run::pauseEndMs)
            .thenComparingInt(Run::deliveries)
            .thenComparingLong(Run::first);

    private final NavigableMap<Long, Run> byFirst = new TreeMap<>();
    /** The available records are in this map if they do not pause, and otherwise in the next two collections. */
    private final NavigableMap<Long, Run> availableByLast = new TreeMap<>();

    private final NavigableMap<Long, Run> pausedByLast = new TreeMap<>();
    private final NavigableSet<Run> pausedByEnd = new TreeSet<>(DUE_FIRST);
    private final Map<String, Long> heldByMember = new HashMap<>();
    /** The number of records in each state, by its ordinal. */
    private final long[] records = new long[RecordState.values().length];

    private long start;
    private long end;

    Runs(long start) {
        this.start = start;
        this.end = start;
    }

    long start() {
        return start;
    }

    /** The offset behind the last run. */
    long end() {
        return end;
    }

    Collection<Run> all() {
        return byFirst.values();
    }

    boolean isFull() {
        return byFirst.size() >= SharedPartition.MOST_RUNS;
    }

    long count(RecordState state) {
        return records[state.ordinal()];
    }

    long heldBy(String member) {
        return heldByMember.getOrDefault(member, 0L);
    }

    /** Returns the first available records without a pause at or above the offset. All behind the end are available. */
    Run availableFrom(long offset) {
        Map.Entry<Long, Run> found = availableByLast.ceilingEntry(offset);
        return (found == null ? Run.untouched(end, Long.MAX_VALUE) : found.getValue()).within(offset, Long.MAX_VALUE);
    }

    /** Returns the first paused records at or above the offset; null if there are none. */
    Run pausedFrom(long offset) {
        Map.Entry<Long, Run> found = pausedByLast.ceilingEntry(offset);
        return found == null ? null : found.getValue().within(offset, Long.MAX_VALUE);
    }

    /** The paused runs, in the order in which their pauses end. */
    Collection<Run> paused() {
        return pausedByEnd;
    }

    /** Returns the first end of a pause after that time; {@link Long#MAX_VALUE} if there is none. */
    long pauseEndAfter(long ms) {
        Run next = pausedByEnd.isEmpty()
                ? null
                : pausedByEnd.ceiling(Run.untouched(0, 0).pausedUntil(ms + 1));
        return next == null ? Long.MAX_VALUE : next.pauseEndMs();
    }

    /** Returns the parts of runs that lie between these offsets. */
    List<Run> within(long first, long last) {
        List<Run> parts = new ArrayList<>();
        if (last >= start && first < end && start < end) {
            byFirst.subMap(byFirst.floorKey(Math.max(first, start)), true, last, true)
                    .values()
                    .forEach(run -> parts.add(run.within(first, last)));
        }
        return parts;
    }

    /** Replaces the state of the run's records. Those between the end and the run become available (Q3.8). */
    void put(Run run) {
        Check.that(
                start <= run.first() && run.first() <= run.last(),
                "a run lies above the start offset",
                start,
                run.first());
        if (run.first() > end) {
            put(Run.untouched(end, run.first() - 1));
        }
        clear(run.first(), run.last());
        end = Math.max(end, run.last() + 1);
        Run whole = run;
        Map.Entry<Long, Run> before = byFirst.lowerEntry(run.first());
        if (before != null && before.getValue().joins(run)) {
            whole = remove(before.getValue()).joined(run);
        }
        Run after = byFirst.get(run.last() + 1);
        add(after != null && whole.joins(after) ? whole.joined(remove(after)) : whole);
        dropDone();
    }

    /** Sets the first start offset. There is no run before that. */
    void startAt(long offset) {
        start = offset;
        end = offset;
    }

    private void dropDone() {
        Run first = byFirst.get(start);
        if (first != null && first.state().done()) {
            start = remove(first).last() + 1;
        }
    }

    private void clear(long first, long last) {
        Map.Entry<Long, Run> found = byFirst.floorEntry(last);
        while (found != null && found.getValue().last() >= first) {
            Run run = remove(found.getValue());
            if (run.last() > last) {
                add(run.within(last + 1, run.last()));
            }
            if (run.first() < first) {
                add(run.within(run.first(), first - 1));
            }
            found = byFirst.floorEntry(last);
        }
    }

    private void add(Run run) {
        byFirst.put(run.first(), run);
        if (run.isPaused()) {
            pausedByLast.put(run.last(), run);
            pausedByEnd.add(run);
        } else if (run.state() == RecordState.AVAILABLE) {
            availableByLast.put(run.last(), run);
        }
        tally(run, run.size());
    }

    private Run remove(Run run) {
        byFirst.remove(run.first());
        availableByLast.remove(run.last());
        if (run.isPaused()) {
            pausedByLast.remove(run.last());
            pausedByEnd.remove(run);
        }
        tally(run, -run.size());
        return run;
    }

    private void tally(Run run, long more) {
        records[run.state().ordinal()] += more;
        if (run.hold() != null) {
            heldByMember.merge(run.hold().member(), more, (had, added) -> had + added == 0 ? null : had + added);
        }
    }
}
