package io.tidemark.model.metadata;

/**
 * The one measure of a disk's fill (D12). It is the {@code Use%} of {@code df}: the capacity is what is used plus what
 * is free for this user, so the blocks that a file system keeps for root count as neither. All sizes are bytes.
 */
public final class DiskFill {
    private static final long MOST_AUTOMATIC_RESERVE = 2L << 30;
    private static final long MOST_MARGIN = 256L << 20;

    private DiskFill() {}

    /** Returns the fraction that is in use; 0 if the capacity is unknown. */
    public static double used(long capacity, long free) {
        return capacity <= 0 ? 0 : (double) (capacity - free) / capacity;
    }

    /** Rounds up, as {@code df} does. Returns -1 if the capacity is unknown. */
    public static int percent(long capacity, long free) {
        return capacity <= 0 ? -1 : (int) Math.ceil(100.0 * (capacity - free) / capacity);
    }

    /** Returns the reserve of a disk for which {@code log.dir.reserve.bytes} is not set (G2.7). */
    public static long automaticReserve(long capacity) {
        return Math.min(MOST_AUTOMATIC_RESERVE, capacity / 50);
    }

    /** Returns what copies of replicas leave free: the reserve, and a margin for indexes and other writers (D13). */
    public static long keptFromCopies(long capacity, long reserve) {
        return Math.min(capacity, reserve) + Math.max(reserve / 10, Math.min(MOST_MARGIN, capacity / 100));
    }
}
