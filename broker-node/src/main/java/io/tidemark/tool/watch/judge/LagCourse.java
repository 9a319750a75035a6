package io.tidemark.tool.watch.judge;

import com.google.common.collect.Maps;
import com.google.common.collect.Range;
import com.google.common.primitives.Longs;
import io.tidemark.common.watch.Place;
import io.tidemark.common.watch.Sighting.Commit;
import io.tidemark.common.watch.Sighting.Write;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Follows the lag of one group through the writes to its partitions and its commits. */
final class LagCourse {
    private final Map<Place, GroupPartition> partitions;
    private final List<Range<Long>> gaps = new ArrayList<>();
    private final List<Long> commitMs = new ArrayList<>();
    private long most;
    private long mostAtMs;

    LagCourse(Map<Place, GroupPartition> partitions, Scene scene) {
        this.partitions = partitions;
        Map<Place, Long> committed = new HashMap<>(Maps.transformValues(partitions, GroupPartition::start));
        Map<Place, Long> ends = new HashMap<>();
        long lag = 0;
        long sinceMs = 0;
        for (Seen<?> event : events()) {
            Place place = event.what() instanceof Write write ? write.place() : ((Commit) event.what()).place();
            long before = Math.max(0, ends.getOrDefault(place, 0L) - committed.get(place));
            if (event.what() instanceof Write write) {
                ends.merge(place, write.offset() + write.records(), Math::max);
                sinceMs = lag == 0 ? event.atMs() : sinceMs;
            } else if (event.what() instanceof Commit commit
                    && commit.offset() > committed.put(place, commit.offset())) {
                if (lag > 0 && event.atMs() > sinceMs) {
                    gaps.add(Range.closedOpen(sinceMs, event.atMs()));
                }
                commitMs.add(event.atMs());
                sinceMs = event.atMs();
            }
            lag += Math.max(0, ends.getOrDefault(place, 0L) - committed.get(place)) - before;
            if (lag > most && event.atMs() <= scene.healedMs().orElse(scene.endMs())) {
                most = lag;
                mostAtMs = event.atMs();
            }
        }
        if (lag > 0 && scene.healedMs().isPresent() && sinceMs < scene.endMs()) {
            gaps.add(Range.closedOpen(sinceMs, scene.endMs()));
        }
    }

    private List<Seen<?>> events() {
        return partitions.values().stream()
                .<Seen<?>>flatMap(partition -> Stream.concat(partition.writes.stream(), partition.commits.stream()))
                .sorted(Comparator.comparingLong(Seen::atMs))
                .toList();
    }

    /** Returns the times in which the group had lag, and moved no offset. */
    List<Range<Long>> gaps() {
        return gaps;
    }

    long[] commitMs() {
        return Longs.toArray(commitMs);
    }

    long most() {
        return most;
    }

    long mostAtMs() {
        return mostAtMs;
    }

    /** Returns the time from the greatest lag until the group had committed those records; null if it has not. */
    Long caughtUpMs() {
        long doneMs = mostAtMs;
        for (GroupPartition partition : partitions.values()) {
            long end = partition.writes.stream()
                    .filter(write -> write.atMs() <= mostAtMs)
                    .mapToLong(write -> write.what().offset() + write.what().records())
                    .max()
                    .orElse(0);
            Optional<Seen<Commit>> covering = partition.commits.stream()
                    .filter(commit -> commit.what().offset() >= end)
                    .findFirst();
            if (end > partition.start()) {
                if (covering.isEmpty()) {
                    return null;
                }
                doneMs = Math.max(doneMs, covering.get().atMs());
            }
        }
        return doneMs - mostAtMs;
    }
}
