package io.tidemark.tool.backup.tier;

import com.google.common.hash.Hashing;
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
import java.util.stream.Stream;

/**
 * A choice of objects that do not overlap, for the offsets of a lost manifest or page (H24). A folder can also have the
 * objects of failed rounds, and those that compaction has replaced. The size that the metadata has kept tells them apart.
 */
record ObjectChain(List<RemoteObject> objects, Fit fit) {
    /** Says whether the objects have all offsets, and together the size of those that were listed. */
    enum Fit {
        ONLY,
        /** They do, but so do objects with other bounds or sizes. */
        ONE_OF_SEVERAL,
        NONE
    }

    /** Each dead object can double the number of possible sizes, so only the best chains to an offset are followed. */
    private static final int MOST_CHAINS = 1_000;

    /** More offsets are better, and then later commits. */
    private static final Comparator<Link> MERIT =
            Comparator.comparingLong(Link::offsets).thenComparingDouble(Link::commits);

    /**
     * The last object of a chain, with the sums over all its objects.
     *
     * @param commits the sum of the commit numbers, with one for each offset
     * @param shape a hash of the bounds and sizes of the objects
     * @param rivalled true if a chain of another shape has the same end and size
     */
    private record Link(
            Link before, RemoteObject object, long bytes, long offsets, double commits, long shape, boolean rivalled) {
        static final Link START = new Link(null, null, 0, 0, 0, 0, false);

        Link then(RemoteObject next, long start) {
            long more = Math.max(0, next.end() - Math.max(start, next.first()));
            return new Link(
                    this,
                    next,
                    bytes + next.bytes(),
                    offsets + more,
                    commits + (double) more * next.name().commit(),
                    Hashing.farmHashFingerprint64()
                            .newHasher()
                            .putLong(shape)
                            .putLong(next.first())
                            .putInt(next.bytes())
                            .hash()
                            .asLong(),
                    rivalled);
        }

        /** Chooses between two chains with the same end and size. */
        Link or(Link other) {
            Link best = MERIT.compare(this, other) >= 0 ? this : other;
            return new Link(
                    best.before,
                    best.object,
                    bytes,
                    best.offsets,
                    best.commits,
                    best.shape,
                    rivalled || other.rivalled || shape != other.shape);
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
                .map(chain -> new ObjectChain(chain.objects(), chain.rivalled ? Fit.ONE_OF_SEVERAL : Fit.ONLY))
                .orElseGet(() -> new ObjectChain(longest(sorted, start).objects(), Fit.NONE));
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
                    .forEach(link -> chains.merge(link.bytes, link, Link::or));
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
