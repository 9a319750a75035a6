package io.tidemark.broker.storage.log;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Keeps the transactions of one log that hold back its last stable offset (T3.9): the open ones, and the ended ones
 * until the high watermark is above their markers. Every change takes O(log n).
 */
final class UnstableTransactions {
    /** The most ended transactions to keep apart. Beyond it, the last stable offset rises later than it could. */
    static final int MOST_ENDED = 4096;

    /** The producer ids of the open transactions, by their first offsets. */
    private final NavigableMap<Long, Long> open = new TreeMap<>();
    /**
     * The first offsets of ended transactions, by their marker offsets; both ascend. A transaction that ended while an
     * older one was open is not here: the older one holds the last stable offset lower, and for longer.
     */
    private final NavigableMap<Long, Long> ended = new TreeMap<>();

    void opened(long firstOffset, long producerId) {
        open.put(firstOffset, producerId);
    }

    void ended(long firstOffset, long markerOffset) {
        if (open.firstKey() == firstOffset) {
            if (ended.size() == MOST_ENDED) {
                joinNeighbours();
            }
            ended.putIfAbsent(markerOffset, firstOffset);
        }
        open.remove(firstOffset);
    }

    /** Halves the number of ended transactions: two count as one, from the first batch to the last marker of both. */
    private void joinNeighbours() {
        Map.Entry<Long, Long> older = ended.firstEntry();
        while (older != null && ended.higherKey(older.getKey()) != null) {
            Long marker = ended.higherKey(older.getKey());
            ended.remove(older.getKey());
            ended.put(marker, older.getValue());
            older = ended.higherEntry(marker);
        }
    }

    /** Forgets the transactions whose markers are below the high watermark. */
    void forgetBelow(long highWatermark) {
        while (!ended.isEmpty() && ended.firstKey() < highWatermark) {
            ended.pollFirstEntry();
        }
    }

    /** The smallest first offset of a transaction without a marker below that offset; Long.MAX_VALUE if none. */
    long firstUnstable(long highWatermark) {
        Map.Entry<Long, Long> next = ended.isEmpty() ? null : ended.ceilingEntry(highWatermark);
        return next == null ? oldestOpen() : next.getValue();
    }

    /** The first offset of the oldest open transaction; Long.MAX_VALUE if none is open. */
    long oldestOpen() {
        return open.isEmpty() ? Long.MAX_VALUE : open.firstKey();
    }

    /** The producers with an open transaction, the oldest transaction first. */
    Iterable<Long> openProducers() {
        return open.values();
    }

    /** Returns the producers whose open transactions begin below that offset, the oldest transaction first. */
    List<Long> openBelow(long offset) {
        return List.copyOf(open.headMap(offset).values());
    }

    UnstableTransactions copy() {
        UnstableTransactions copy = new UnstableTransactions();
        copy.open.putAll(open);
        copy.ended.putAll(ended);
        return copy;
    }

    /** The number of bytes that {@link #writeEnded} takes. */
    int endedBytes() {
        return 4 + 16 * ended.size();
    }

    void writeEnded(ByteBuffer out) {
        out.putInt(ended.size());
        ended.forEach((marker, first) -> out.putLong(first).putLong(marker));
    }

    void readEnded(ByteBuffer in) {
        for (int left = in.getInt(); left > 0; left--) {
            long first = in.getLong();
            ended.put(in.getLong(), first);
        }
    }
}
