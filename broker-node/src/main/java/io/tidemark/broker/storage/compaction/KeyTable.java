package io.tidemark.broker.storage.compaction;

import io.tidemark.broker.storage.log.RecordCursor;
import java.util.BitSet;
import java.util.random.RandomGenerator;

/**
 * Keeps the last offset of each key of one round, by the key's hash (G1.40). It grows with the keys up to its budget
 * (G1.41). Not thread-safe.
 */
final class KeyTable {
    /** A slot has both halves of the hash, and the offset plus one, which is 0 in a free slot. */
    private static final int WORDS = 3;

    private static final int FIRST_SLOTS = 256;
    private static final int LEAST_SLOTS = 8;

    private final SipHash hash;
    private final int mostSlots;
    private final long firstOffset;

    /** Has a bit for each of the first offsets, set if a later record has its key. It saves the second look-up. */
    private final BitSet superseded = new BitSet();

    private final int mostBits;
    private long[] slots;
    private int keys;

    /** @param firstOffset no key is put with a lower offset, and all keys from it on are put, in order */
    KeyTable(long budgetBytes, long firstOffset, RandomGenerator secrets) {
        long budget = Math.min(budgetBytes, Integer.MAX_VALUE);
        this.hash = new SipHash(secrets.nextLong(), secrets.nextLong());
        this.firstOffset = firstOffset;
        // The last growth needs the largest table (60 %) and one of half its size. The bits take the rest.
        this.mostSlots = (int) Math.max(LEAST_SLOTS, budget * 6 / 10 / (WORDS * Long.BYTES));
        this.mostBits = (int) (budget / 4);
        this.slots = new long[WORDS * slotsAbove(FIRST_SLOTS)];
    }

    /** Returns the next larger size: the largest one, halved as often as possible. */
    private int slotsAbove(int present) {
        int count = mostSlots;
        while (count / 2 > present) {
            count /= 2;
        }
        return count;
    }

    private static int capacity(int slotCount) {
        return slotCount / 5 * 4;
    }

    /** Notes the record as the last of its key. Returns false, and notes nothing, if no further key fits. */
    boolean put(RecordCursor record) {
        int slot = slotOf(record);
        if (slots[slot + 2] != 0) {
            long bit = slots[slot + 2] - 1 - firstOffset;
            if (bit < mostBits) {
                superseded.set((int) bit);
            }
        } else if (keys == capacity(mostSlots)) {
            return false;
        } else {
            if (keys++ == capacity(slots.length / WORDS)) {
                grow();
                slot = slotOf(hash.low, hash.high);
            }
            slots[slot] = hash.low;
            slots[slot + 1] = hash.high;
        }
        slots[slot + 2] = record.offset() + 1;
        return true;
    }

    /** True if a record with the same key and a higher offset was put. */
    boolean isSuperseded(RecordCursor record) {
        long bit = record.offset() - firstOffset;
        return bit >= 0 && bit < mostBits ? superseded.get((int) bit) : slots[slotOf(record) + 2] - 1 > record.offset();
    }

    /** The share of the keys that fit which are in use, 0 to 1. */
    double utilization() {
        return keys / (double) capacity(mostSlots);
    }

    private int slotOf(RecordCursor record) {
        hash.hash(record.bytes(), record.keyAt(), record.keyLength());
        return slotOf(hash.low, hash.high);
    }

    /** Returns the index of the slot that has this hash, or of the free one where it belongs. */
    private int slotOf(long low, long high) {
        int slot = WORDS * (int) (((low >>> 32) * (slots.length / WORDS)) >>> 32);
        while (slots[slot + 2] != 0 && (slots[slot] != low || slots[slot + 1] != high)) {
            slot = slot + WORDS == slots.length ? 0 : slot + WORDS;
        }
        return slot;
    }

    private void grow() {
        long[] old = slots;
        slots = new long[WORDS * slotsAbove(old.length / WORDS)];
        for (int slot = 0; slot < old.length; slot += WORDS) {
            if (old[slot + 2] != 0) {
                System.arraycopy(old, slot, slots, slotOf(old[slot], old[slot + 1]), WORDS);
            }
        }
    }
}
