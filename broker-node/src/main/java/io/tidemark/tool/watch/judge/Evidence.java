package io.tidemark.tool.watch.judge;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.Streams;
import com.google.common.collect.TreeRangeSet;
import io.tidemark.common.watch.Place;
import io.tidemark.common.watch.Sighting;
import io.tidemark.common.watch.Sighting.Write;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.utils.Utils;

/** The sightings of a watch in the order of time, and when each partition was unavailable. */
public final class Evidence {
    private final long untilMs;
    private final List<Seen<?>> seen;
    private final List<Absence> absences;
    private final List<Range<Long>> missed;
    private final Map<String, Seen<Write>> firstWrites = new LinkedHashMap<>();
    private final Map<Place, List<Seen<Write>>> writes;
    private final Map<Place, RangeSet<Long>> available = new HashMap<>();
    private final Map<String, Integer> partitionCounts = new HashMap<>();
    private final Map<Integer, RangeSet<Long>> blindSpots = new HashMap<>();

    /** @param untilMs the end of the watch */
    public Evidence(List<Seen<?>> sightings, List<Absence> absences, long untilMs) {
        this.untilMs = untilMs;
        this.seen =
                sightings.stream().sorted(Comparator.comparingLong(Seen::atMs)).toList();
        this.absences = List.copyOf(absences);
        this.writes = by(Write.class, Write::place);
        all(Write.class)
                .filter(write -> write.what().error() == null)
                .forEach(
                        write -> firstWrites.putIfAbsent(write.what().producer().client(), write));
        this.missed = all(Sighting.Missed.class).map(Evidence::span).toList();
        absences.forEach(absence -> absence.blindSpots().forEach(blindSpots(absence.broker())::add));
        all(Sighting.Missed.class).forEach(one -> blindSpots(one.broker()).add(span(one)));
        all(Sighting.Leads.class).collect(Collectors.groupingBy(Seen::broker)).forEach(this::noteAvailable);
    }

    /** A partition is available while a broker that answers the polls leads it with enough replicas. */
    private void noteAvailable(int broker, List<Seen<Sighting.Leads>> leads) {
        for (int i = 0; i < leads.size(); i++) {
            long fromMs = leads.get(i).atMs();
            long toMs = i + 1 < leads.size() ? leads.get(i + 1).atMs() : Math.max(fromMs, untilMs);
            RangeSet<Long> serving = TreeRangeSet.create(List.of(Range.closedOpen(fromMs, toMs)));
            serving.removeAll(absent(broker));
            for (Place place : leads.get(i).what().places()) {
                available.computeIfAbsent(place, _ -> TreeRangeSet.create()).addAll(serving);
                partitionCounts.merge(place.topic(), place.partition() + 1, Math::max);
            }
        }
    }

    /** Returns the times in which a broker or the watch had no room for more sightings. */
    List<Range<Long>> missed() {
        return missed;
    }

    private static Range<Long> span(Seen<Sighting.Missed> missed) {
        return Range.closedOpen(missed.atMs() - missed.what().lastedMs(), missed.atMs());
    }

    @SuppressWarnings("unchecked") // The filter has checked the type.
    <T extends Sighting> Stream<Seen<T>> all(Class<T> type) {
        return seen.stream().filter(one -> type.isInstance(one.what())).map(one -> (Seen<T>) one);
    }

    <T extends Sighting, K extends Comparable<K>> SortedMap<K, List<Seen<T>>> by(Class<T> type, Function<T, K> key) {
        return all(type)
                .collect(Collectors.groupingBy(one -> key.apply(one.what()), TreeMap::new, Collectors.toList()));
    }

    /** Returns the partitions to which a client has tried to write. */
    public Set<Place> written() {
        return writes.keySet();
    }

    /** Returns the clients that have written or received records, or have asked where to begin. */
    public Set<String> clients() {
        return Streams.concat(
                        all(Write.class).map(write -> write.what().producer().client()),
                        all(Sighting.Delivery.class)
                                .map(delivery -> delivery.what().client()),
                        all(Sighting.Position.class)
                                .map(position -> position.what().client()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the partition to which clients have sent the most records. */
    public Optional<Place> busiest() {
        return writes.keySet().stream()
                .max(Comparator.comparingLong(place -> writes(place).stream()
                        .mapToLong(write -> write.what().records())
                        .sum()));
    }

    /** Returns the batches that brokers have refused, as far as they could keep them. */
    public List<Write> refused() {
        return all(Write.class)
                .map(Seen::what)
                .filter(write -> write.refused() != null)
                .toList();
    }

    List<Seen<Write>> writes(Place place) {
        return writes.getOrDefault(place, List.of());
    }

    /** Returns the first write to the same topic by a client that had written nothing before this write. */
    Optional<Seen<Write>> firstWriteOfNewClient(Seen<Write> last) {
        return firstWrites.values().stream()
                .filter(first -> first.atMs() > last.atMs()
                        && first.what()
                                .place()
                                .topic()
                                .equals(last.what().place().topic()))
                .findFirst();
    }

    List<Absence> absences() {
        return absences;
    }

    List<Range<Long>> absent(int broker) {
        return absences.stream()
                .filter(one -> one.broker() == broker)
                .map(Absence::span)
                .toList();
    }

    /** Returns the times in which the broker may have served clients unseen. */
    RangeSet<Long> blindSpots(int broker) {
        return blindSpots.computeIfAbsent(broker, _ -> TreeRangeSet.create());
    }

    /** Returns the times in which any of these partitions was unavailable, after it had been available once. */
    RangeSet<Long> outages(Collection<Place> places) {
        RangeSet<Long> outages = TreeRangeSet.create();
        for (Place place : places) {
            RangeSet<Long> times = available.get(place);
            if (times != null && !times.isEmpty() && times.span().lowerEndpoint() < untilMs) {
                outages.addAll(times.complement()
                        .subRangeSet(Range.closedOpen(times.span().lowerEndpoint(), untilMs)));
            }
        }
        return outages;
    }

    Place coordinatorOfGroup(String group) {
        return coordinator(Topic.GROUP_METADATA_TOPIC_NAME, group);
    }

    Place coordinatorOfTransactions(String transactionalId) {
        return coordinator(Topic.TRANSACTION_STATE_TOPIC_NAME, transactionalId);
    }

    private Place coordinator(String topic, String key) {
        return new Place(topic, Utils.abs(key.hashCode()) % partitionCounts.getOrDefault(topic, 1));
    }
}
