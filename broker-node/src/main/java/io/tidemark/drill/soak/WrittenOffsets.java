package io.tidemark.drill.soak;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Remembers the offsets of numbered records in a log that transactions write. A record that was aborted is written
 * again, and then its last offset counts. Thread-safe.
 */
final class WrittenOffsets {
    /** The offset of each record that does not directly follow the one with the number before. */
    private final NavigableMap<Long, Long> byNumber = new TreeMap<>();

    private long nextNumber;
    private long nextOffset = -1;
    private long mostEnd;

    /** Notes a record before it is sent. */
    synchronized void sending() {
        mostEnd++;
    }

    synchronized void written(long number, long offset) {
        if (number != nextNumber || offset != nextOffset) {
            byNumber.tailMap(number).clear();
            byNumber.put(number, offset);
        }
        nextNumber = number + 1;
        nextOffset = offset + 1;
        mostEnd = Math.max(mostEnd, nextOffset);
    }

    /** Returns the offset at which the log ends if every record that was sent is in it. */
    synchronized long mostEnd() {
        return mostEnd;
    }

    /** Returns the number after the last record that is known to lie below the offset; 0 if there is none. */
    synchronized long below(long offset) {
        long end = nextNumber;
        for (Map.Entry<Long, Long> run : byNumber.descendingMap().entrySet()) {
            if (run.getValue() < offset) {
                return Math.min(end, run.getKey() + offset - run.getValue());
            }
            end = run.getKey();
        }
        return 0;
    }
}
