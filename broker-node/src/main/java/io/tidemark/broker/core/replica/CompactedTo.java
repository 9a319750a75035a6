package io.tidemark.broker.core.replica;

import io.tidemark.model.Settlement;

/**
 * Tells a replica how far the log from which it fetches is compacted (G1.31). A log is settled up to the offset below
 * which it needs no tombstone or marker any more; see {@link Settlement}.
 *
 * @param completeFrom batches below this offset may differ from those that were appended (G1.37)
 * @param bound as far as the sender knows, all replicas are settled up to this offset
 */
public record CompactedTo(long completeFrom, Settlement settlement, long bound) {
    /** Stands for a log that was never compacted, and for a broker of a version that does not tell. */
    public static final CompactedTo NOTHING = new CompactedTo(0, Settlement.NONE, 0);
}
