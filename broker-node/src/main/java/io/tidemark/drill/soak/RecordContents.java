package io.tidemark.drill.soak;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;

/**
 * Derives the key and the value of a record from its number. A reader can so check every byte, and the drill need not
 * remember what it has written.
 *
 * <p>A table is written in generations of 100 keys. Each generation writes its keys twice, and then deletes those of the
 * generation before. The first generation is never deleted, so it must outlast every compaction.
 */
final class RecordContents {
    static final int VALUE_BYTES = 200;

    private static final int KEYS = 100;
    private static final int GENERATION = 3 * KEYS;

    private RecordContents() {}

    /** Returns bytes that begin with the number, and that no codec can shorten. */
    static byte[] value(int salt, long number, int bytes) {
        byte[] value = new byte[bytes];
        new SplittableRandom(((long) salt << 32) + number).nextBytes(value);
        return ByteBuffer.wrap(value).putLong(number).array();
    }

    /** Returns -1 if {@link #value} cannot have made these bytes. */
    static long number(byte[] value) {
        return value == null || value.length < Long.BYTES
                ? -1
                : ByteBuffer.wrap(value).getLong();
    }

    static byte[] tableKey(long number) {
        long generation = number / GENERATION;
        if (isTombstone(number)) {
            generation = generation > 1 ? generation - 1 : -1;
        }
        return (generation + "/" + number % KEYS).getBytes(StandardCharsets.UTF_8);
    }

    static boolean isTombstone(long number) {
        return number % GENERATION >= 2 * KEYS;
    }

    /** Returns the number of the tombstone for the key of a value; Long.MAX_VALUE if there will be none. */
    static long deletion(long number) {
        long generation = number / GENERATION;
        return generation == 0 ? Long.MAX_VALUE : (generation + 1) * GENERATION + 2 * KEYS + number % KEYS;
    }

    /** True if compaction may have removed the record from a table with so many records. */
    static boolean mayBeCompacted(long number, long written) {
        return isTombstone(number) || (number % GENERATION < KEYS ? number + KEYS : deletion(number)) < written;
    }
}
