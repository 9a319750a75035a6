package io.tidemark.console.records;

import java.util.Collection;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Collects one page of the matching records that a {@link Scan} finds in several partitions: the oldest ones, or the
 * newest. The page is bounded in records and in bytes, so a better match displaces the worst one.
 */
final class Hits {
    private static final int PAGE_BYTES = 1 << 20;

    /**
     * @param rank the timestamp; for the oldest records the largest one so far, so that a partition keeps its order
     * @param transaction "committed", "aborted", "undecided", or null
     * @param before the counts of its partition without this record, to which they return if a later page gets it
     */
    record Hit(int partition, long rank, String transaction, RecordStream.Parsed record, Counts before) {}

    /** The numbers of records that were tested, and of those that did not match and could not be decoded. */
    record Counts(long scanned, long undecoded) {}

    private final NavigableSet<Hit> kept;
    private final int most;
    private int bytes;

    /** The best hit that found no room; null while all have. */
    private Hit dropped;

    Hits(boolean newest, int most) {
        this.most = most;
        Comparator<Hit> oldestFirst = Comparator.comparingLong(Hit::rank)
                .thenComparingInt(Hit::partition)
                .thenComparingLong(hit -> hit.record().offset());
        this.kept = new TreeSet<>(newest ? oldestFirst.reversed() : oldestFirst);
    }

    /** True if the page is full, and ends before this record. */
    boolean endsBefore(Hit hit) {
        return dropped != null && kept.comparator().compare(hit, dropped) > 0;
    }

    /** @param displaced receives the hits that leave the page, perhaps this one */
    void add(Hit hit, Consumer<Hit> displaced) {
        kept.add(hit);
        bytes += hit.record().keptBytes();
        while (kept.size() > most || kept.size() > 1 && bytes > PAGE_BYTES) {
            dropped = kept.pollLast();
            bytes -= dropped.record().keptBytes();
            displaced.accept(dropped);
        }
    }

    Collection<Hit> page() {
        return kept;
    }
}
