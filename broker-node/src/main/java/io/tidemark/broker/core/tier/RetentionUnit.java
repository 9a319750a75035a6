package io.tidemark.broker.core.tier;

/**
 * Records that are uploaded or deleted together: a segment, or one or more objects of the store.
 *
 * @param agesFromMs the time from which their age counts (G2.1); -1 if they have no timestamps
 * @param arrivedMs the time at which they arrived, if that is known and later (G2.20); else -1
 */
public record RetentionUnit(long first, long end, long bytes, long agesFromMs, long arrivedMs) {
    public RetentionUnit(long first, long end, long bytes, long agesFromMs) {
        this(first, end, bytes, agesFromMs, -1);
    }
}
