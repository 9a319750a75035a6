package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.AbortedTransaction;
import io.tidemark.broker.storage.io.IncompleteIndexException;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Lists the aborted transactions of one log in the order of their markers (T3.12, T3.15). The newest ones are in
 * memory, the older ones in the index. The index may be lost at any time, so a search checks that each entry names the
 * one before it. Only the log's writer uses this list; other threads use a {@link #copy}.
 */
public final class AbortedTransactions {
    /** At least this many of the newest entries stay in memory. */
    static final int RECENT = 1024;
    /** A flush is due when this many entries are not in the index. */
    static final int MOST_UNSTORED = 4096;

    private static final int PAGE = 256;

    private final PartitionId log;
    private final OffsetIndex index;
    private final List<AbortedTransaction> recent;

    /** No search finds a transaction with a marker below this offset: the marker may be gone, and so are its records. */
    private final LongSupplier forgottenBelow;
    /** The highest offset from which a search has missed entries in the index; -1 if none has. Copies share it. */
    private final AtomicLong missedFrom;
    /** The marker offset of the newest entry that is not in memory; -1 if there is none. */
    private long newestOld;
    /** The index has been given all entries with a marker below this offset. */
    private long storedTo;

    /** @param newestStored the marker offset of the newest entry, which the index has; -1 if there is none */
    AbortedTransactions(PartitionId log, OffsetIndex index, LongSupplier forgottenBelow, long newestStored) {
        this(log, index, forgottenBelow, new ArrayList<>(), new AtomicLong(-1), newestStored);
    }

    private AbortedTransactions(
            PartitionId log,
            OffsetIndex index,
            LongSupplier forgottenBelow,
            List<AbortedTransaction> recent,
            AtomicLong missedFrom,
            long newestOld) {
        this.log = log;
        this.index = index;
        this.forgottenBelow = forgottenBelow;
        this.recent = recent;
        this.missedFrom = missedFrom;
        this.newestOld = newestOld;
    }

    void add(AbortedTransaction aborted) {
        recent.add(aborted);
    }

    /** Returns the list as it is now, for searches on another thread. */
    public AbortedTransactions copy() {
        long forgotten = forgottenBelow.getAsLong();
        return new AbortedTransactions(log, index, () -> forgotten, List.copyOf(recent), missedFrom, newestOld);
    }

    // ---- searches ----

    /** True if {@link #recentBetween} can search from this offset on. */
    public boolean inMemory(long from) {
        return known(from) > newestOld;
    }

    private long known(long from) {
        return Math.max(from, forgottenBelow.getAsLong());
    }

    /** Like {@link #between}, but looks at the entries in memory only, and does not block. */
    public List<AbortedTransaction> recentBetween(long from, long to) {
        int first = firstAtOrAbove(known(from));
        if (first == recent.size()) {
            return List.of();
        }
        List<AbortedTransaction> found = new ArrayList<>();
        collect(recent.subList(first, recent.size()), to, found);
        return found;
    }

    /**
     * Blocking: returns the transactions that begin below {@code to} and have their marker at or above {@code from}.
     *
     * @throws IncompleteIndexException if the index lacks an entry
     */
    public List<AbortedTransaction> between(long from, long to) throws IOException {
        List<AbortedTransaction> found = new ArrayList<>();
        long start = known(from);
        for (long next = start; next <= newestOld; ) {
            List<AbortedTransaction> page = index.aborted(log, next, newestOld + 1, PAGE);
            next = endOfChain(page, next);
            if (next < 0) {
                missedFrom.accumulateAndGet(start, Math::max);
                throw new IncompleteIndexException(from);
            }
            if (collect(page, to, found)) {
                return found;
            }
        }
        found.addAll(recentBetween(from, to));
        return found;
    }

    /** The offset behind the last marker; -1 if there is no entry, or if one is missing from {@code from} on. */
    private static long endOfChain(List<AbortedTransaction> entries, long from) {
        long next = from;
        for (AbortedTransaction entry : entries) {
            if (entry.previousMarker() >= next) {
                return -1;
            }
            next = entry.markerOffset() + 1;
        }
        return entries.isEmpty() ? -1 : next;
    }

    /** Adds the entries that begin below {@code to}. Returns true if no later one does. */
    private static boolean collect(List<AbortedTransaction> entries, long to, List<AbortedTransaction> found) {
        for (AbortedTransaction entry : entries) {
            if (entry.firstOffset() < to) {
                found.add(entry);
            }
            if (entry.stableOffset() >= to) {
                return true;
            }
        }
        return false;
    }

    /** The place in memory of the first entry with a marker at or above the offset. */
    private int firstAtOrAbove(long offset) {
        int low = 0;
        int high = recent.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (recent.get(middle).markerOffset() < offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** True if a search at or above {@code offset} has missed an entry. Below, retention has deleted the entries. */
    boolean incompleteFrom(long offset) {
        return missedFrom.get() >= known(offset);
    }

    // ---- the index ----

    boolean needsStoring() {
        return recent.size() >= MOST_UNSTORED
                && recent.get(recent.size() - MOST_UNSTORED).markerOffset() >= storedTo;
    }

    List<AbortedTransaction> unstored() {
        return recent.isEmpty() ? List.of() : List.copyOf(recent.subList(firstAtOrAbove(storedTo), recent.size()));
    }

    /** Called when the index has been given all entries with a marker below {@code end}. */
    void stored(long end) {
        storedTo = Math.max(storedTo, end);
        int surplus = Math.min(firstAtOrAbove(storedTo), recent.size() - RECENT);
        if (surplus > 0) {
            newestOld = recent.get(surplus - 1).markerOffset();
            recent.subList(0, surplus).clear();
        }
    }

    /** Blocking: gives the index all entries that it lacks. Their markers are below {@code end}. */
    void store(long end) throws IOException {
        index.putAborted(log, unstored());
        stored(end);
    }
}
