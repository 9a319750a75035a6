package io.tidemark.broker.latency;

import com.google.common.collect.EvictingQueue;
import com.google.common.collect.Maps;
import io.tidemark.broker.latency.LatencyReport.Blame;
import io.tidemark.broker.latency.LatencyReport.Spell;
import io.tidemark.broker.storage.log.LogName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps the slow requests and the stalls of a broker for {@code request.history.ms}, in memory. For each five seconds it has one sum for
 * each kind of request, culprit, partition and client, with the slowest request of that sum. Loops only put their
 * findings into a queue; the thread that ticks or reads does the adding. Thread-safe.
 */
public final class SlowHistory {
    private static final int LOOP_STALLS = 1_024;
    private static final int PARTITION_STALLS = 256;
    private static final int EXAMPLES = 20;

    /** With more sums than this, the oldest lose their partitions and clients, and merge. */
    static final int MOST_NAMED = 10_000;

    /** A queue drops further findings, so that explaining them cannot slow a broker that is overloaded already. */
    private static final int MOST_QUEUED = 20_000;

    /** The labels of a counter of slow time. */
    public record Label(Explained request, Cause cause, int follower) {}

    /**
     * @param kind null for stalls
     * @param client null if the names are not kept
     */
    private record Key(long slice, Explained kind, Culprit culprit, LogName partition, String client) {
        Key unnamed() {
            return new Key(
                    slice,
                    kind,
                    culprit.cause().isOfOneClient() ? new Culprit(culprit.cause(), "") : culprit,
                    null,
                    null);
        }

        boolean matches(LatencyReport.Wanted wanted) {
            return (wanted.client() == null
                            || SlowRequest.shortened(wanted.client()).equals(client))
                    && (wanted.topic() == null
                            || partition != null
                                    && partition.topic().equals(wanted.topic())
                                    && (wanted.partition() < 0 || partition.partition() == wanted.partition()));
        }
    }

    /**
     * @param count the stalls, or the requests whose main culprit this is
     * @param slowest null for stalls
     */
    private record Sum(long from, long to, long count, long nanos, long longest, SlowRequest slowest) {
        /** Keeps the part of the time that lies in a period. A throttle may last far longer, and into the future. */
        Sum within(long start, long end) {
            double part = (double) (Math.min(to, end) - Math.max(from, start)) / (to - from);
            return new Sum(from, to, count, Math.max(1, (long) (nanos * part)), longest, slowest);
        }

        Sum plus(Sum other) {
            return new Sum(
                    Math.min(from, other.from),
                    Math.max(to, other.to),
                    count + other.count,
                    nanos + other.nanos,
                    Math.max(longest, other.longest),
                    slowest == null || slowest.nanos() >= other.slowest.nanos() ? slowest : other.slowest);
        }
    }

    // The stalls of loops are kept apart, so that the syncs of many partitions cannot displace them.
    private final BlockingQueue<Runnable> loopFindings = new LinkedBlockingQueue<>(MOST_QUEUED);
    private final BlockingQueue<Runnable> findings = new LinkedBlockingQueue<>(MOST_QUEUED);
    private final Queue<Stall> loopStalls = EvictingQueue.create(LOOP_STALLS);
    private final Queue<Stall> partitionStalls = EvictingQueue.create(PARTITION_STALLS);

    // Both have their oldest sums first.
    private final Map<Key, Sum> named = new LinkedHashMap<>();
    private final Map<Key, Sum> unnamed = new LinkedHashMap<>();

    private final Map<Label, Long> totals = new HashMap<>();
    private volatile long slowMs = Integer.MAX_VALUE;

    /** Sets {@code request.slow.ms}. No request is slow before the first call. */
    public void slowMs(int ms) {
        slowMs = ms;
    }

    long slowMs() {
        return slowMs;
    }

    boolean isSlow(long nanos) {
        return nanos >= slowMs * 1_000_000;
    }

    void add(Stall stall) {
        (stall.partition() == null ? loopFindings : findings).offer(() -> enter(stall));
    }

    void add(SlowRequest request) {
        findings.offer(() -> enter(request));
    }

    /** Enters the stalls of loops first: a loop reports one after its turn, when another may have sent the response. */
    private void catchUp() {
        List<Runnable> due = new ArrayList<>();
        int others = findings.size();
        loopFindings.drainTo(due);
        findings.drainTo(due, others);
        due.forEach(Runnable::run);
    }

    private void enter(Stall stall) {
        // Each loop reports a pause of the whole process, which counts once.
        boolean known = stall.partition() == null
                && loopStalls.stream()
                        .anyMatch(other ->
                                other.to() > stall.from() && other.culprit().equals(stall.culprit()));
        (stall.partition() == null ? loopStalls : partitionStalls).add(stall);
        unnamed.merge(
                new Key(stall.to() / RequestTimes.SLICE_NANOS, null, stall.culprit(), null, null),
                new Sum(
                        stall.from(),
                        stall.to(),
                        known ? 0 : 1,
                        known ? 0 : stall.to() - stall.from(),
                        stall.longestNanos(),
                        null),
                Sum::plus);
    }

    private void enter(SlowRequest request) {
        Map<Culprit, Long> blame = request.blame(partitionStalls, loopStalls);
        Culprit main =
                blame.keySet().stream().max(Comparator.comparing(blame::get)).orElse(null);
        blame.forEach((culprit, nanos) -> {
            // Each request spends microseconds in every stage, which explain nothing.
            if (100 * nanos >= blame.get(main)) {
                int count = culprit.equals(main) && request.explainedTo == Stamps.AT_ONCE ? 1 : 0;
                long from = Math.max(request.from(), request.explainedTo);
                long to = culprit.cause() == Cause.QUOTA ? request.to() : request.sent();
                named.merge(
                        new Key(
                                request.sent() / RequestTimes.SLICE_NANOS,
                                request.kind,
                                culprit,
                                request.partition,
                                request.client),
                        new Sum(from, to, count, nanos, nanos, request),
                        Sum::plus);
                totals.merge(new Label(request.kind, culprit.cause(), culprit.follower()), nanos, Long::sum);
            }
        });
        while (named.size() > MOST_NAMED) {
            Key oldest = named.keySet().iterator().next();
            unnamed.merge(oldest.unnamed(), named.remove(oldest), Sum::plus);
        }
    }

    /** Forgets the sums from before that time. */
    synchronized void tick(long keptFrom) {
        catchUp();
        long oldest = keptFrom / RequestTimes.SLICE_NANOS;
        for (Map<Key, Sum> sums : List.of(named, unnamed)) {
            for (Iterator<Key> keys = sums.keySet().iterator(); keys.hasNext() && keys.next().slice < oldest; ) {
                keys.remove();
            }
        }
    }

    /** Ends the {@link #totals} of all other followers, so that an unregistered broker leaves no series behind. */
    public synchronized void keepFollowers(Set<Integer> registered) {
        totals.keySet().removeIf(label -> label.follower >= 0 && !registered.contains(label.follower));
    }

    /** Returns the slow nanoseconds since the start. */
    public synchronized Map<Label, Long> totals() {
        catchUp();
        return Map.copyOf(totals);
    }

    List<Blame> stalls(long from, long now) {
        return byCulprit(since(null, from), now);
    }

    LatencyReport.OfKind report(Explained kind, byte[] delays, LatencyReport.Wanted wanted, long from, long now) {
        Map<Key, Sum> all = since(kind, from);
        Map<Key, Sum> chosen = Maps.filterKeys(all, key -> key.matches(wanted));
        List<SlowRequest> slowest = chosen.values().stream()
                .map(Sum::slowest)
                .collect(Collectors.toMap(
                        request -> List.of(request.from(), request.client),
                        request -> request,
                        BinaryOperator.maxBy(Comparator.comparing(SlowRequest::nanos))))
                .values()
                .stream()
                .sorted(Comparator.comparing(SlowRequest::nanos).reversed())
                .toList();
        // A response that has been stuck for longer than the period was counted before it.
        long slow = Math.max(count(chosen), slowest.size());
        return new LatencyReport.OfKind(
                kind,
                delays,
                slow,
                count(Maps.filterKeys(all, key -> key.client == null && !key.matches(wanted))),
                byCulprit(Maps.transformValues(chosen, sum -> sum.within(from, now)), now),
                slowest.stream()
                        .limit(EXAMPLES)
                        .map(request -> request.example(now))
                        .toList());
    }

    private synchronized Map<Key, Sum> since(Explained kind, long from) {
        catchUp();
        return Stream.concat(named.entrySet().stream(), unnamed.entrySet().stream())
                .filter(row -> row.getKey().kind == kind && row.getValue().to > from)
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private static long count(Map<Key, Sum> sums) {
        return sums.values().stream().mapToLong(Sum::count).sum();
    }

    private static List<Blame> byCulprit(Map<Key, Sum> sums, long now) {
        List<Blame> blames = new ArrayList<>();
        sums.keySet().stream().collect(Collectors.groupingBy(Key::culprit)).forEach((culprit, keys) -> {
            long partitions = keys.stream()
                    .map(Key::partition)
                    .filter(Objects::nonNull)
                    .distinct()
                    .count();
            List<Spell> spells = keys.stream()
                    .collect(Collectors.toMap(Key::slice, sums::get, Sum::plus, TreeMap::new))
                    .values()
                    .stream()
                    .map(sum -> new Spell(
                            (now - sum.from) / 1e6,
                            (now - sum.to) / 1e6,
                            sum.count,
                            sum.nanos / 1e6,
                            sum.longest / 1e6))
                    .toList();
            blames.add(new Blame(culprit, (int) partitions, spells));
        });
        return blames;
    }
}
