package io.tidemark.tool.watch.judge;

import io.tidemark.common.watch.Place;
import io.tidemark.common.watch.Sighting;
import io.tidemark.common.watch.Sighting.Write;
import io.tidemark.tool.watch.judge.StoredLog.Batch;
import io.tidemark.tool.watch.judge.StoredLog.Transaction;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Compares the writes that brokers have seen with the logs, and counts for each client what became of its records. */
final class Fates {
    /** The clocks of a broker and of the watch may differ by this much. */
    private static final long SKEW_MS = 2_000;

    /** The counts of one client. */
    static final class Fate {
        long truncated;
        /** Those of the truncated records that were written with acks=all. */
        long lost;

        long storedTwice;
        /** True if a record of the client has the key or header that the user has named. */
        boolean identified;

        long refused;
        long neverStored;
        final SortedSet<String> errors = new TreeSet<>();
        /** Refused records whose fate is unknown. */
        long untraced;

        long aborted;
        long open;
        /** Transactions that the client has neither ended nor continued, and the longest time for which one was idle. */
        long abandoned;

        long abandonedMs;
    }

    private final Evidence evidence;
    private final Contents contents;
    private final Scene scene;
    private final Map<String, Fate> fates = new HashMap<>();
    private final Map<Place, Map<Long, Seen<Write>>> kept = new HashMap<>();

    /** Further copies in each topic whose writer was not seen. */
    private final SortedMap<String, Long> strayCopies = new TreeMap<>();

    Fates(Evidence evidence, Contents contents, Scene scene) {
        this.evidence = evidence;
        this.contents = contents;
        this.scene = scene;
        evidence.all(Write.class).filter(write -> write.what().offset() >= 0).forEach(this::findInLog);
        evidence.by(Write.class, write -> write.place().topic()).forEach((topic, writes) -> {
            countCopies(topic);
            traceRefused(
                    topic,
                    writes.stream()
                            .filter(write -> write.what().error() != null)
                            .toList());
        });
        countTransactions();
    }

    Fate of(String client) {
        return fates.computeIfAbsent(client, _ -> new Fate());
    }

    SortedMap<String, Long> strayCopies() {
        return strayCopies;
    }

    private Fate of(Seen<Write> write) {
        return of(write.what().producer().client());
    }

    private void findInLog(Seen<Write> seen) {
        Write write = seen.what();
        if (!contents.log(write.place()).hasLost(write)) {
            kept.computeIfAbsent(write.place(), _ -> new HashMap<>()).put(write.offset(), seen);
        } else if (write.heard()) {
            of(seen).truncated += write.records();
            of(seen).lost += write.producer().acks() < 0 ? write.records() : 0;
        }
    }

    /** Returns null if no broker was seen to take the batch. */
    private Seen<Write> writeOf(Place place, Batch batch) {
        return kept.getOrDefault(place, Map.of()).get(batch.from());
    }

    /** The copy whose answer was lost often has no known writer, so the writer of any copy answers for all. */
    private void countCopies(String topic) {
        long[] sorted = contents.identities(topic, StoredLog::visible);
        Map<Long, Long> copies = new HashMap<>();
        for (int i = 1; i < sorted.length; i++) {
            if (sorted[i] == sorted[i - 1] && Contents.isNamed(sorted[i])) {
                copies.merge(sorted[i], 1L, Long::sum);
            }
        }
        contents.logsOf(topic)
                .forEach(log -> log.getValue().visible().forEach(batch -> {
                    Seen<Write> write = writeOf(log.getKey(), batch);
                    if (write != null && batch.identities() != null) {
                        Fate fate = of(write);
                        for (long identity : batch.identities()) {
                            fate.identified |= Contents.isNamed(identity);
                            fate.storedTwice +=
                                    copies.isEmpty() ? 0 : Objects.requireNonNullElse(copies.remove(identity), 0L);
                        }
                    }
                }));
        copies.values().forEach(count -> strayCopies.merge(topic, count, Long::sum));
    }

    /**
     * Looks for each refused record in the whole topic, so it is found whoever has sent it again. A transaction fails as a whole
     * with its batch, and a program that was stopped later may have had no time for a retry.
     */
    private void traceRefused(String topic, List<Seen<Write>> refused) {
        if (refused.isEmpty()) {
            return;
        }
        long[] stored = contents.identities(topic, StoredLog::all);
        boolean traceable = contents.logsOf(topic)
                .allMatch(log ->
                        log.getValue().isOpenBook() && log.getValue().reachesBackTo(evidence.writes(log.getKey())));
        Set<Long> met = new HashSet<>();
        for (Seen<Write> write : refused) {
            Fate fate = of(write);
            long[] identities = contents.refused().get(write.what());
            if (identities == null) {
                fate.refused += write.what().records();
                fate.untraced += write.what().records();
                continue;
            }
            boolean cutShort = scene.stopped().stream()
                    .anyMatch(time ->
                            time.upperEndpoint() >= write.atMs() - write.what().heldMs());
            for (long identity : identities) {
                if (!met.add(identity)) {
                    continue;
                }
                fate.refused++;
                if (Arrays.binarySearch(stored, identity) >= 0
                        || write.what().producer().transactionalId() != null) {
                    continue;
                }
                if (traceable && !cutShort) {
                    fate.neverStored++;
                    fate.errors.add(write.what().error());
                } else {
                    fate.untraced++;
                }
            }
        }
    }

    /** A transaction with several partitions has a marker in each. Its parts are joined by their producer and their times. */
    private void countTransactions() {
        record Part(Seen<Write> first, Seen<Write> last, Batch marker) {}
        Map<Long, List<Part>> byProducer = new HashMap<>();
        contents.logs().forEach((place, log) -> {
            for (Transaction transaction : log.transactions()) {
                List<Seen<Write>> writes = transaction.committed()
                        ? List.of()
                        : transaction.batches().stream()
                                .map(batch -> writeOf(place, batch))
                                .filter(Objects::nonNull)
                                .toList();
                if (!writes.isEmpty()) {
                    byProducer
                            .computeIfAbsent(transaction.batches().getFirst().producerId(), _ -> new ArrayList<>())
                            .add(new Part(writes.getFirst(), writes.getLast(), transaction.marker()));
                }
            }
        });
        Map<String, List<Seen<Sighting.Abort>>> aborts =
                evidence.by(Sighting.Abort.class, Sighting.Abort::transactionalId);
        for (List<Part> parts : byProducer.values()) {
            parts.sort(Comparator.comparingLong(part -> part.first().atMs()));
            for (int i = 0; i < parts.size(); ) {
                Part begun = parts.get(i);
                long endedMs =
                        begun.marker() == null ? Long.MAX_VALUE : begun.marker().timestampMs();
                Seen<Write> last = begun.last();
                for (i++; i < parts.size() && parts.get(i).first().atMs() < endedMs; i++) {
                    last = parts.get(i).last().atMs() > last.atMs()
                            ? parts.get(i).last()
                            : last;
                }
                String id = Objects.requireNonNullElse(last.what().producer().transactionalId(), "");
                countUncommitted(last, begun.marker(), id, aborts.getOrDefault(id, List.of()));
            }
        }
    }

    private void countUncommitted(Seen<Write> last, Batch marker, String id, List<Seen<Sighting.Abort>> aborts) {
        Fate fate = of(last);
        fate.open += marker == null ? 1 : 0;
        fate.aborted += marker == null ? 0 : 1;
        long untilMs = marker == null ? scene.endMs() : Math.min(scene.endMs(), marker.timestampMs());
        boolean byClient = marker != null
                && aborts.stream()
                        .anyMatch(abort ->
                                abort.atMs() >= last.atMs() - last.what().heldMs()
                                        && abort.atMs() <= marker.timestampMs() + SKEW_MS);
        Wait idle = new Waits(
                        evidence,
                        scene,
                        evidence.outages(List.of(last.what().place(), evidence.coordinatorOfTransactions(id))),
                        Set.of())
                .split(last.atMs(), untilMs);
        if (!byClient && idle.clientMs() > scene.maxWaitMs()) {
            fate.abandoned++;
            fate.abandonedMs = Math.max(fate.abandonedMs, idle.lastedMs());
        }
    }
}
