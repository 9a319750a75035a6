package io.tidemark.broker.coordinator.transaction;

import io.tidemark.model.Check;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntPredicate;

/**
 * Keeps the last record of each key as bytes in a few large arrays. A million keys in a HashMap cost seconds of garbage
 * collection, during which the whole broker stands still. An <em>entry</em> is the address of a record. The room of a
 * removed record is not used again; all room is freed with the last record. Not thread-safe.
 */
final class LastValues {
    static final int NO_ENTRY = -1;

    // The layout of an entry. The key and the room for the value follow the header.
    private static final int OFFSET = 0;
    private static final int TIMESTAMP = 8;
    private static final int KEY_SIZE = 16;
    private static final int VALUE_SIZE = 20;
    private static final int ROOM = 24;
    private static final int HEADER = 28;

    /** The value size of an entry that was removed or has moved. */
    private static final int GONE = -1;

    /** An address has the number of the page above these bits, and the position in that page in them. */
    private static final int POSITION_BITS = 18;

    private static final int LARGEST_PAGE = 1 << POSITION_BITS;
    private static final int FIRST_PAGE = 4 << 10;
    private static final int FIRST_SLOTS = 64;

    /** Clients choose the keys. A factor that they do not know keeps them from choosing keys that collide. */
    private final long factor = ThreadLocalRandom.current().nextLong() | 1;

    /** The position of a page is the end of its entries. */
    private final List<ByteBuffer> pages = new ArrayList<>();

    /** Open addressing: the hash of a key in the upper half, and its entry plus one in the lower half; 0 is free. */
    private long[] slots = new long[FIRST_SLOTS];

    private int usedSlots;
    private int size;

    int size() {
        return size;
    }

    /** Stores a record in place of the one with the same key. Both buffers must have arrays, and are not changed. */
    void put(ByteBuffer key, ByteBuffer value, long offset, long timestampMs) {
        int hash = hash(key);
        int slot = slotOf(key, hash);
        int entry = entryIn(slot);
        int room = entry == NO_ENTRY ? -1 : field(entry, ROOM);
        if (entry == NO_ENTRY) {
            usedSlots++;
        }
        if (entry == NO_ENTRY || isGone(entry)) {
            size++;
        }
        if (room < value.remaining()) {
            if (entry != NO_ENTRY) {
                page(entry).putInt(position(entry) + VALUE_SIZE, GONE);
            }
            // Doubling bounds the room that a growing value leaves behind.
            entry = allocate(key, Math.max(value.remaining(), 2 * room));
            slots[slot] = (long) hash << 32 | (entry + 1);
        }
        int at = position(entry);
        page(entry)
                .putLong(at + OFFSET, offset)
                .putLong(at + TIMESTAMP, timestampMs)
                .putInt(at + VALUE_SIZE, value.remaining());
        copy(value, page(entry), at + HEADER + key.remaining());
        if (usedSlots > slots.length / 2) {
            grow();
        }
    }

    /** Returns the entry of a key, or {@link #NO_ENTRY}. */
    int find(ByteBuffer key) {
        int entry = entryIn(slotOf(key, hash(key)));
        return entry == NO_ENTRY || isGone(entry) ? NO_ENTRY : entry;
    }

    void remove(int entry) {
        page(entry).putInt(position(entry) + VALUE_SIZE, GONE);
        if (--size == 0) {
            pages.clear();
            slots = new long[FIRST_SLOTS];
            usedSlots = 0;
        }
    }

    /** Passes each entry to {@code goOn} until that returns false. It may remove the entry. */
    void forEach(IntPredicate goOn) {
        forEach(0, goOn);
    }

    /**
     * Like {@link #forEach(IntPredicate)}, from that entry on, which may have been removed since. Returns the entry at
     * which {@code goOn} returned false, or {@link #NO_ENTRY}.
     */
    int forEach(int from, IntPredicate goOn) {
        int first = from >>> POSITION_BITS;
        for (int number = first; number < pages.size(); number++) {
            ByteBuffer page = pages.get(number);
            for (int at = number == first ? position(from) : 0;
                    at < page.position();
                    at += HEADER + page.getInt(at + KEY_SIZE) + page.getInt(at + ROOM)) {
                if (page.getInt(at + VALUE_SIZE) != GONE && !goOn.test(number << POSITION_BITS | at)) {
                    return number << POSITION_BITS | at;
                }
            }
        }
        return NO_ENTRY;
    }

    long offset(int entry) {
        return page(entry).getLong(position(entry) + OFFSET);
    }

    long timestampMs(int entry) {
        return page(entry).getLong(position(entry) + TIMESTAMP);
    }

    ByteBuffer key(int entry) {
        return page(entry).slice(position(entry) + HEADER, field(entry, KEY_SIZE));
    }

    ByteBuffer value(int entry) {
        return page(entry).slice(position(entry) + HEADER + field(entry, KEY_SIZE), field(entry, VALUE_SIZE));
    }

    private int allocate(ByteBuffer key, int room) {
        int bytes = HEADER + key.remaining() + room;
        ByteBuffer page = pages.isEmpty() ? null : pages.getLast();
        if (page == null || page.remaining() < bytes) {
            Check.that(pages.size() < Integer.MAX_VALUE >> POSITION_BITS, "the records have at most 2 GB");
            // An entry that is larger than a page fills a page of its own.
            int usual = page == null ? FIRST_PAGE : (int) Math.min(LARGEST_PAGE, 2L * page.capacity());
            page = ByteBuffer.allocate(Math.max(usual, bytes));
            pages.add(page);
        }
        int at = page.position();
        page.putInt(at + KEY_SIZE, key.remaining()).putInt(at + ROOM, room).position(at + bytes);
        copy(key, page, at + HEADER);
        return (pages.size() - 1) << POSITION_BITS | at;
    }

    private static void copy(ByteBuffer source, ByteBuffer page, int at) {
        System.arraycopy(
                source.array(), source.arrayOffset() + source.position(), page.array(), at, source.remaining());
    }

    private int hash(ByteBuffer key) {
        byte[] bytes = key.array();
        long hash = factor;
        for (int i = key.arrayOffset() + key.position(), end = i + key.remaining(); i < end; i++) {
            hash = (hash ^ hash >>> 32 ^ bytes[i]) * factor;
        }
        return (int) ((hash ^ hash >>> 32) * 0x9E3779B97F4A7C15L >>> 32);
    }

    /** Returns the slot that has the key, or the free one in which it belongs. */
    private int slotOf(ByteBuffer key, int hash) {
        int mask = slots.length - 1;
        int slot = hash & mask;
        while (slots[slot] != 0 && !((int) (slots[slot] >>> 32) == hash && hasKey(entryIn(slot), key))) {
            slot = (slot + 1) & mask;
        }
        return slot;
    }

    private boolean hasKey(int entry, ByteBuffer key) {
        int own = position(entry) + HEADER;
        int other = key.arrayOffset() + key.position();
        return Arrays.equals(
                page(entry).array(), own, own + field(entry, KEY_SIZE), key.array(), other, other + key.remaining());
    }

    private void grow() {
        long[] old = slots;
        slots = new long[2 * old.length];
        int mask = slots.length - 1;
        for (long content : old) {
            if (content != 0) {
                int slot = (int) (content >>> 32) & mask;
                while (slots[slot] != 0) {
                    slot = (slot + 1) & mask;
                }
                slots[slot] = content;
            }
        }
    }

    private int entryIn(int slot) {
        return (int) slots[slot] - 1;
    }

    private boolean isGone(int entry) {
        return field(entry, VALUE_SIZE) == GONE;
    }

    private int field(int entry, int field) {
        return page(entry).getInt(position(entry) + field);
    }

    private ByteBuffer page(int entry) {
        return pages.get(entry >>> POSITION_BITS);
    }

    private static int position(int entry) {
        return entry & (LARGEST_PAGE - 1);
    }
}
