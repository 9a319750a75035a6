package io.tidemark.console.records;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * Limits the time and the decompressed bytes that one {@link Scan} spends, so that a search or a highly compressed
 * batch cannot occupy a worker of the console for long.
 */
final class Budget {
    static final long BYTES = 64 << 20;
    private static final long NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Ends the reading of a batch. */
    static final class Spent extends IOException {}

    private final long began = System.nanoTime();
    private long used;
    private long json;

    void take(long bytes) throws Spent {
        if (used + bytes > BYTES) {
            throw new Spent();
        }
        used += bytes;
    }

    /** Counts the JSON of a decoded field. It ends a scan between two records, and never skips the rest of a batch. */
    void decoded(int chars) {
        json += chars;
    }

    long used() {
        return used;
    }

    boolean lasts() {
        return System.nanoTime() - began < NANOS && used + json <= BYTES;
    }
}
