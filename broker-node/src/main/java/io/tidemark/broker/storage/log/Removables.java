package io.tidemark.broker.storage.log;

/**
 * Sums up the tombstones and transaction markers that the last round of compaction has left in a log. The cleaner
 * decides from it when another round is due.
 *
 * @param offset the last offset of the batch that may be removed first; Long.MAX_VALUE if there is none
 * @param horizonMs the delete horizon of that batch, wall clock (G1.11)
 * @param dueMs wall clock from which a round for their removal is worth its work (G1.3)
 */
public record Removables(long bytes, long offset, long horizonMs, long dueMs) {
    public static final Removables NONE = new Removables(0, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);

    /** Stands for batches from this offset on that came from another replica: a round must look at them. */
    public static Removables unseenFrom(long offset) {
        return new Removables(0, offset, Long.MAX_VALUE, 0);
    }
}
