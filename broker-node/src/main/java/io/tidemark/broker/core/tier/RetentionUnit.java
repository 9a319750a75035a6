package io.tidemark.broker.core.tier;

/**
 * Records that are uploaded or deleted together: a segment, or one or more objects of the store.
 *
 * @param agesFromMs the time from which their age counts (G2.1); -1 if they have no timestamps
 * @param arrivedMs the time at which they arrived, if that is known and later (G2.20); else -1
 */
public record RetentionUnit(long first, long end, long bytes, long agesFromMs, long arrivedMs) {
    /**
     * An object notes its arrival only if that is later than its timestamps by more than this, because searches and the lag of
     * groups take the noted time for that of the records. A retention by arrival therefore keeps objects so much longer.
     */
    public static final long UNNOTED_DELAY_MS = 24 * 3_600_000L;

    public RetentionUnit(long first, long end, long bytes, long agesFromMs) {
        this(first, end, bytes, agesFromMs, -1);
    }
}
