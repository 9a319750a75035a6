package io.tidemark.tool.watch.judge;

import com.google.common.collect.Lists;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.tidemark.common.watch.Place;
import io.tidemark.common.watch.Sighting.Commit;
import io.tidemark.common.watch.Sighting.Delivery;
import io.tidemark.common.watch.Sighting.Position;
import io.tidemark.common.watch.Sighting.Write;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Judges the fetches and commits of one group in one partition. Its lists are in the order of time. */
final class GroupPartition {
    final List<Seen<Delivery>> deliveries = new ArrayList<>();
    final List<Seen<Position>> positions = new ArrayList<>();

    /** Those that the coordinator has taken. */
    final List<Seen<Commit>> commits = new ArrayList<>();

    /** The writes with an offset that the log has kept, and for which a reader does not wait in vain. */
    final List<Seen<Write>> writes;

    private final Evidence evidence;
    private final StoredLog log;
    private final NavigableMap<Long, Seen<Write>> byOffset = new TreeMap<>();

    GroupPartition(Place place, Evidence evidence, StoredLog log) {
        this.evidence = evidence;
        this.log = log;
        this.writes = evidence.writes(place).stream()
                .filter(write ->
                        write.what().offset() >= 0 && !log.hasLost(write.what()) && log.records(offsets(write)) > 0)
                .toList();
        writes.forEach(write -> byOffset.put(write.what().offset(), write));
    }

    private static Range<Long> offsets(Seen<Write> write) {
        return Range.closedOpen(
                write.what().offset(), write.what().offset() + write.what().records());
    }

    private static Range<Long> offsets(Delivery delivery) {
        return Range.closedOpen(delivery.from(), Math.max(delivery.from(), delivery.to()));
    }

    private RangeSet<Long> delivered() {
        return TreeRangeSet.create(Lists.transform(deliveries, delivery -> offsets(delivery.what())));
    }

    long received() {
        return delivered().asRanges().stream().mapToLong(log::records).sum();
    }

    long readAgain() {
        return deliveries.stream()
                        .mapToLong(delivery -> log.records(offsets(delivery.what())))
                        .sum()
                - received();
    }

    /**
     * Returns the offset from which the group has to read. If it has just joined, that is its committed offset, but
     * no earlier than the first write of the watch: older records may have been delivered unseen.
     */
    long start() {
        long firstRead = deliveries.isEmpty()
                ? Long.MAX_VALUE
                : deliveries.getFirst().what().from();
        if (hasJoined() && !writes.isEmpty()) {
            return Math.min(
                    firstRead,
                    Math.max(
                            positions.getFirst().what().offset(),
                            writes.getFirst().what().offset()));
        }
        return deliveries.isEmpty() && !commits.isEmpty()
                ? commits.getFirst().what().offset()
                : firstRead;
    }

    private boolean hasJoined() {
        return !positions.isEmpty()
                && (deliveries.isEmpty()
                        || positions.getFirst().atMs() <= deliveries.getFirst().atMs());
    }

    /** The last commit may have been lost with its coordinator's sightings, but the next coordinator tells its offset. */
    private long committed() {
        long lastMs = commits.isEmpty() ? Long.MIN_VALUE : commits.getLast().atMs();
        return positions.stream()
                .filter(position -> position.atMs() > lastMs)
                .mapToLong(position -> position.what().offset())
                .reduce(commits.isEmpty() ? start() : commits.getLast().what().offset(), Math::max);
    }

    /** Returns the offsets that the group has passed without receiving them, as far as a broker cannot have sent them unseen. */
    List<Range<Long>> skipped() {
        RangeSet<Long> delivered = delivered();
        long passed = Math.max(
                commits.isEmpty() ? 0 : commits.getLast().what().offset(),
                delivered.isEmpty() ? 0 : delivered.span().upperEndpoint());
        // Without a fetch or a join, the group may only be working on what it had received before the watch.
        if (passed <= start() || deliveries.isEmpty() && (!hasJoined() || writes.isEmpty())) {
            return List.of();
        }
        Map<Long, Seen<Delivery>> byEnd = new HashMap<>();
        Map<Long, Seen<Delivery>> byStart = new HashMap<>();
        for (Seen<Delivery> delivery : deliveries) {
            byEnd.putIfAbsent(delivery.what().to(), delivery);
            byStart.putIfAbsent(delivery.what().from(), delivery);
        }
        return delivered.complement().subRangeSet(Range.closedOpen(start(), passed)).asRanges().stream()
                .map(gap -> certainPart(
                        gap,
                        Optional.ofNullable(byEnd.get(gap.lowerEndpoint())),
                        Optional.ofNullable(byStart.get(gap.upperEndpoint()))))
                .filter(gap -> log.records(gap) > 0)
                .toList();
    }

    /** A broker that was blind between the two deliveries may have sent the records that had been written by then. */
    private Range<Long> certainPart(Range<Long> gap, Optional<Seen<Delivery>> before, Optional<Seen<Delivery>> after) {
        long sinceMs = before.map(Seen::atMs).orElse(Long.MIN_VALUE);
        Range<Long> meanwhile =
                Range.closed(sinceMs, Math.max(sinceMs, after.map(Seen::atMs).orElse(Long.MAX_VALUE)));
        long blindUntilMs = Stream.<Seen<?>>concat(
                        Stream.concat(before.stream(), after.stream()),
                        byOffset.subMap(gap.lowerEndpoint(), gap.upperEndpoint()).values().stream())
                .map(Seen::broker)
                .distinct()
                .flatMap(broker -> evidence.blindSpots(broker).subRangeSet(meanwhile).asRanges().stream())
                .mapToLong(Range::upperEndpoint)
                .max()
                .orElse(Long.MIN_VALUE);
        if (blindUntilMs == Long.MIN_VALUE) {
            return gap;
        }
        long first = writes.stream()
                .filter(write -> write.atMs() - write.what().heldMs() > blindUntilMs)
                .mapToLong(write -> write.what().offset())
                .min()
                .orElse(Long.MAX_VALUE);
        return Range.closedOpen(Math.clamp(first, gap.lowerEndpoint(), gap.upperEndpoint()), gap.upperEndpoint());
    }

    long records(Range<Long> offsets) {
        return log.records(offsets);
    }

    /** True if the group was told that it has no offset here, and then went on behind these. */
    boolean wasResetPast(Range<Long> gap) {
        long readMs = deliveries.stream()
                .filter(delivery -> delivery.what().to() == gap.lowerEndpoint())
                .mapToLong(Seen::atMs)
                .max()
                .orElse(Long.MIN_VALUE);
        return positions.stream().anyMatch(position -> position.what().offset() < 0 && position.atMs() > readMs);
    }

    /** Counts the records that were written before that time, and that the group has not committed. */
    long owed(long beforeMs) {
        long committed = committed();
        return writes.stream()
                .filter(write -> write.atMs() < beforeMs)
                .mapToLong(write -> Math.clamp(
                        offsets(write).upperEndpoint() - committed,
                        0,
                        write.what().records()))
                .sum();
    }
}
