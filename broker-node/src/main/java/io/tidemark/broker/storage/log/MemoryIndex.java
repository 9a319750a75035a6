package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.IndexEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The in-memory index of one recent segment: entries ascending in offset and position, about one per few KiB. It also
 * knows where each of the last few appended batches begins, so that a reader who keeps up causes no search in the file.
 */
final class MemoryIndex {
    private static final int NEWEST_BATCHES = 8;

    /** Pairs of base offset and position, the newest first, -1 where unused; null before the first append. */
    private long[] newest;

    private long[] offsets = new long[16];
    private int[] positions = new int[16];
    private long[] timestamps = new long[16];
    private int size;
    /** Position of the newest entry that {@link #takeUnstored} returned, -1 if none. */
    private int storedPosition = -1;

    int size() {
        return size;
    }

    boolean isEmpty() {
        return size == 0;
    }

    IndexEntry get(int i) {
        return new IndexEntry(offsets[i], positions[i], timestamps[i]);
    }

    IndexEntry last() {
        return get(size - 1);
    }

    /** Adds entries that are in the stored index already. */
    void addStored(List<IndexEntry> entries) {
        for (IndexEntry entry : entries) {
            add(entry.offset(), entry.position(), entry.maxTimestampBefore());
            storedPosition = entry.position();
        }
    }

    /** Adds an entry if the index is empty or the last entry is at least {@code spacing} bytes before this one. */
    void offer(long offset, int position, long maxTimestampBefore, int spacing) {
        if (size == 0 || position - positions[size - 1] >= Math.max(1, spacing)) {
            add(offset, position, maxTimestampBefore);
        }
    }

    /** Notes a batch that is being appended. */
    void appended(long offset, int position) {
        if (newest == null) {
            newest = new long[2 * NEWEST_BATCHES];
            Arrays.fill(newest, -1);
        }
        System.arraycopy(newest, 0, newest, 2, newest.length - 2);
        newest[0] = offset;
        newest[1] = position;
    }

    /** Returns the position of the batch with this base offset if it is among the last appended, else -1. */
    int positionOfNew(long offset) {
        for (int i = 0; newest != null && i < newest.length; i += 2) {
            if (newest[i] == offset) {
                return (int) newest[i + 1];
            }
        }
        return -1;
    }

    private void add(long offset, int position, long maxTimestampBefore) {
        if (size == offsets.length) {
            offsets = Arrays.copyOf(offsets, 2 * size);
            positions = Arrays.copyOf(positions, 2 * size);
            timestamps = Arrays.copyOf(timestamps, 2 * size);
        }
        offsets[size] = offset;
        positions[size] = position;
        timestamps[size] = maxTimestampBefore;
        size++;
    }

    /** The number of the last entry at or below {@code offset}, -1 if there is none. */
    int floorOffset(long offset) {
        int found = Arrays.binarySearch(offsets, 0, size, offset);
        return found >= 0 ? found : -found - 2;
    }

    /** The number of the last entry at or below {@code position}, -1 if there is none. */
    int floorPosition(int position) {
        int found = Arrays.binarySearch(positions, 0, size, position);
        return found >= 0 ? found : -found - 2;
    }

    /**
     * Returns the entries below position {@code limit} that no earlier call returned, at most one per {@code spacing}
     * bytes.
     */
    List<IndexEntry> takeUnstored(int limit, int spacing) {
        List<IndexEntry> taken = new ArrayList<>();
        for (int i = floorPosition(storedPosition) + 1; i < size && positions[i] < limit; i++) {
            if (storedPosition < 0 || positions[i] - storedPosition >= spacing) {
                taken.add(get(i));
                storedPosition = positions[i];
            }
        }
        return taken;
    }

    /** Drops the entries at or behind {@code position}. */
    void truncate(int position) {
        newest = null;
        size = floorPosition(position - 1) + 1;
        if (storedPosition >= position) {
            storedPosition = size == 0 ? -1 : positions[size - 1];
        }
    }
}
