package io.tidemark.broker.storage.log;

/**
 * The tombstones and markers that the last round has left in a log.
 *
 * @param offset the last one of the batch whose turn comes first; Long.MAX_VALUE if there is none
 * @param horizonMs of that batch (G1.11), wall clock
 * @param dueMs wall clock from which a round for their removal is worth its work (G1.3)
 */
public record Removables(long bytes, long offset, long horizonMs, long dueMs) {
    public static final Removables NONE = new Removables(0, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);

    /** Stands for batches from this offset on that came from another replica: a round must look at them. */
    public static Removables unseenFrom(long offset) {
        return new Removables(0, offset, Long.MAX_VALUE, 0);
    }
}
