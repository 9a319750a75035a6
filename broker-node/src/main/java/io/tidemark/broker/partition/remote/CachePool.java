package io.tidemark.broker.partition.remote;

import io.tidemark.broker.storage.log.CachedBlock;
import io.tidemark.broker.storage.remote.SpareBuffers;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A part of the {@link RemoteCache}'s memory with a capacity of its own. It decides which ranges are evicted for new
 * ones (H17). The cache's lock guards it.
 */
final class CachePool {
    /** The memory that a range takes besides its bytes. */
    static final int OVERHEAD_BYTES = 512;

    private static final class Item {
        Object value;
        long bytes;
        long usedMs;
        long keptUntilMs;
    }

    final long capacity;
    private final long patienceMs;
    private final SpareBuffers spares;

    /** The range that was used longest ago comes first. */
    private final Map<CachedRange.Key, Item> items = new LinkedHashMap<>(16, 0.75f, true);

    /** Includes the room that is reserved for calls under way. */
    private long bytes;

    CachePool(long capacity, long patienceMs, SpareBuffers spares) {
        this.capacity = capacity;
        this.patienceMs = patienceMs;
        this.spares = spares;
    }

    long bytes() {
        return bytes;
    }

    boolean has(CachedRange.Key key) {
        return items.containsKey(key);
    }

    /** Returns null if the range is missing. */
    Object use(CachedRange.Key key, long nowMs) {
        Item item = items.get(key);
        if (item == null) {
            return null;
        }
        item.usedMs = nowMs;
        return item.value;
    }

    void put(CachedRange.Key key, Object value, int size, long nowMs) {
        Item item = new Item();
        item.value = value;
        item.bytes = (long) size + OVERHEAD_BYTES;
        item.usedMs = nowMs;
        items.put(key, item);
        bytes += item.bytes;
    }

    /** Sets the time from which the range may be evicted. */
    void keep(CachedRange.Key key, long untilMs) {
        Item item = items.get(key);
        if (item != null) {
            item.keptUntilMs = untilMs;
        }
    }

    /** A negative size gives the room back. */
    void reserve(long size) {
        bytes += size;
    }

    /** Drops ranges until at most {@code most} bytes are taken. Returns false if too many must stay. */
    boolean shrinkTo(long most, long nowMs) {
        return shrinkTo(most, Long.MAX_VALUE, nowMs);
    }

    /** Also drops ranges that are kept for a reader, if they have been unused for {@code idleMs}. */
    boolean shrinkTo(long most, long idleMs, long nowMs) {
        for (Iterator<Item> all = items.values().iterator(); bytes > most && all.hasNext(); ) {
            Item item = all.next();
            long unusedMs = nowMs - item.usedMs;
            // A client that does not read its response holds the memory only for a while.
            if ((nowMs >= item.keptUntilMs || unusedMs >= idleMs) && (!isBeingSent(item) || unusedMs >= patienceMs)) {
                drop(all, item);
            }
        }
        return bytes <= most;
    }

    void dropUnusedSince(long sinceMs) {
        for (Iterator<Item> all = items.values().iterator(); all.hasNext(); ) {
            Item item = all.next();
            if (item.usedMs > sinceMs) {
                return;
            } else if (!isBeingSent(item)) {
                drop(all, item);
            }
        }
    }

    private static boolean isBeingSent(Item item) {
        return item.value instanceof CachedBlock block && block.inUse();
    }

    private void drop(Iterator<Item> at, Item item) {
        at.remove();
        bytes -= item.bytes;
        if (item.value instanceof CachedBlock block) {
            spares.give(block.vacate());
        }
    }
}
