package io.tidemark.backup.tier;

import io.tidemark.broker.storage.remote.RemoteObject;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * A choice of objects that do not overlap, for the offsets of a lost manifest or page (H24). A folder can also have the
 * objects of failed rounds, and those that compaction has replaced. The size that the metadata has kept tells them apart.
 *
 * @param exact true if the objects have all offsets, and together the size of those that were listed
 */
record ObjectChain(List<RemoteObject> objects, boolean exact) {
    /** Each dead object can double the number of possible sizes, so only the best chains to an offset are followed. */
    private static final int MOST_CHAINS = 1_000;

    /** More offsets are better, and then later commits. */
    private static final Comparator<Link> MERIT =
            Comparator.comparingLong(Link::offsets).thenComparingDouble(Link::commits);

    /**
     * The last object of a chain, with the sums over all its objects.
     *
     * @param commits the sum of the commit numbers, with one for each offset
     */
    private record Link(Link before, RemoteObject object, long bytes, long offsets, double commits) {
        static final Link START = new Link(null, null, 0, 0, 0);

        Link then(RemoteObject next, long start) {
            long more = Math.max(0, next.end() - Math.max(start, next.first()));
            return new Link(
                    this,
                    next,
                    bytes + next.bytes(),
                    offsets + more,
                    commits + (double) more * next.name().commit());
        }

        List<RemoteObject> objects() {
            Deque<RemoteObject> all = new ArrayDeque<>();
            for (Link link = this; link.object != null; link = link.before) {
                all.addFirst(link.object);
            }
            return List.copyOf(all);
        }
    }

    /** Returns an exact chain if there is one, and otherwise the one with the most offsets. The first object may begin below the start. */
    static ObjectChain choose(Collection<RemoteObject> found, long start, long end, long bytes) {
        List<RemoteObject> sorted = found.stream()
                .filter(object -> object.end() <= end)
                .sorted(Comparator.comparingLong(RemoteObject::first))
                .toList();
        return exact(sorted, start, end, bytes)
                .map(chain -> new ObjectChain(chain.objects(), true))
                .orElseGet(() -> new ObjectChain(longest(sorted, start).objects(), false));
    }

    private static Optional<Link> exact(List<RemoteObject> sorted, long start, long end, long bytes) {
        NavigableMap<Long, Map<Long, Link>> byEndAndSize = new TreeMap<>();
        for (RemoteObject object : sorted) {
            byEndAndSize.headMap(object.first()).clear();
            Stream<Link> before = byEndAndSize.getOrDefault(object.first(), Map.of()).values().stream()
                    .sorted(MERIT.reversed())
                    .limit(MOST_CHAINS);
            Map<Long, Link> chains = byEndAndSize.computeIfAbsent(object.end(), offset -> new HashMap<>());
            Stream.concat(object.first() <= start ? Stream.of(Link.START) : Stream.empty(), before)
                    .map(link -> link.then(object, start))
                    .forEach(link -> chains.merge(link.bytes, link, BinaryOperator.maxBy(MERIT)));
        }
        return start == end && bytes == 0
                ? Optional.of(Link.START)
                : Optional.ofNullable(byEndAndSize.getOrDefault(end, Map.of()).get(bytes));
    }

    private static Link longest(List<RemoteObject> sorted, long start) {
        NavigableMap<Long, Link> bestByEnd = new TreeMap<>(Map.of(0L, Link.START));
        sorted.stream()
                .filter(object -> object.end() > start)
                .sorted(Comparator.comparingLong(RemoteObject::end))
                .forEach(object -> {
                    Link with = bestByEnd.floorEntry(object.first()).getValue().then(object, start);
                    if (MERIT.compare(with, bestByEnd.lastEntry().getValue()) > 0) {
                        bestByEnd.put(object.end(), with);
                    }
                });
        return bestByEnd.lastEntry().getValue();
    }
}
