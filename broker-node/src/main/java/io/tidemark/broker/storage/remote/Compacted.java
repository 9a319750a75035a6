package io.tidemark.broker.storage.remote;

import com.google.common.io.ByteArrayDataOutput;
import io.tidemark.broker.storage.log.Removables;
import io.tidemark.model.Settlement;
import java.nio.ByteBuffer;

/**
 * Says how far the objects of a manifest are compacted (H21).
 *
 * @param firstDirty the end of the last round of compaction
 * @param completeFrom a copy of the log is complete only if it ends at or above this offset (G1.37)
 * @param obstacle the offset of a batch that is too large to unpack; -1 if there is none
 */
public record Compacted(long firstDirty, Settlement settlement, long completeFrom, long obstacle, Removables left) {
    public static final Compacted NEVER = new Compacted(0, Settlement.NONE, 0, -1, Removables.NONE);

    /**
     * Returns the state with which objects from {@code start} to {@code end} take the next batches of a log, as a follower
     * would (H22). Returns null if the objects may have values whose tombstones that log has removed.
     */
    public Compacted taking(Settlement log, long logCompleteFrom, long start, long end) {
        Settlement both = settlement.copying(log, start, end);
        if (both == null) {
            return null;
        }
        return logCompleteFrom > end
                ? new Compacted(
                        firstDirty, both, Math.max(completeFrom, logCompleteFrom), obstacle, Removables.unseenFrom(0))
                : new Compacted(firstDirty, both, completeFrom, obstacle, left);
    }

    void write(ByteArrayDataOutput out) {
        FileFrame.writeLongs(out, firstDirty, settlement.settledTo(), settlement.purgedTo(), completeFrom, obstacle);
        FileFrame.writeLongs(out, left.bytes(), left.offset(), left.horizonMs(), left.dueMs());
    }

    static Compacted read(ByteBuffer in) {
        return new Compacted(
                in.getLong(),
                new Settlement(in.getLong(), in.getLong()),
                in.getLong(),
                in.getLong(),
                new Removables(in.getLong(), in.getLong(), in.getLong(), in.getLong()));
    }
}
