package io.tidemark.broker.core.tier;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Decides how far the store is read ahead of the readers of one partition (H17). It recognizes a reader by its offsets
 * alone: one that finishes a block continues the run that ended where the block begins.
 */
public final class ReadAhead {
    private static final int MOST_RUNS = 32;

    /** The {@code bytes} behind a block are loaded, in calls of about {@code getBytes}. */
    public record Window(long bytes, long getBytes) {
        /** True if a call may begin that many bytes ahead of the reader. */
        public boolean allowsCallAt(long distance) {
            return distance + getBytes <= bytes;
        }

        /** True if a call of that size takes no more blocks. A short rest of an object is not worth a call of its own. */
        public boolean endsCall(long size, long rest) {
            return size >= getBytes && rest > getBytes / 2;
        }
    }

    private final Window largest;

    /** The bytes that were read without a jump, by the offset at which they end. The oldest run comes first. */
    private final Map<Long, Long> runs = new LinkedHashMap<>();

    public ReadAhead(Window largest) {
        this.largest = largest;
    }

    /** Notes that a reader has reached the end of a block. The window is twice as large as the reader's run. */
    public Window finished(long first, long end, int bytes) {
        long run = Math.min(largest.bytes, runs.getOrDefault(first, 0L) + bytes);
        runs.remove(end);
        runs.put(end, run);
        if (runs.size() > MOST_RUNS) {
            runs.remove(runs.keySet().iterator().next());
        }
        return new Window(Math.min(largest.bytes, 2 * run), Math.min(largest.getBytes, run));
    }
}
