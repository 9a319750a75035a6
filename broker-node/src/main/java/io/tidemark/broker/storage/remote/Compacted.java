package io.tidemark.broker.storage.remote;

import com.google.common.io.ByteArrayDataOutput;
import io.tidemark.broker.storage.log.Removables;
import java.nio.ByteBuffer;

/**
 * Says how far the objects of a manifest are compacted (H21).
 *
 * @param firstDirty the end of the last round of compaction
 * @param settledTo below this offset each key has at most one record (G1.30)
 * @param purgedTo the offset behind the last tombstone or marker that was removed
 * @param completeFrom a copy of the log is complete only if it ends at or above this offset (G1.37)
 * @param obstacle the offset of a batch that is too large to unpack; -1 if there is none
 */
public record Compacted(
        long firstDirty, long settledTo, long purgedTo, long completeFrom, long obstacle, Removables left) {
    public static final Compacted NEVER = new Compacted(0, 0, 0, 0, -1, Removables.NONE);

    void write(ByteArrayDataOutput out) {
        Frame.writeLongs(out, firstDirty, settledTo, purgedTo, completeFrom, obstacle);
        Frame.writeLongs(out, left.bytes(), left.offset(), left.horizonMs(), left.dueMs());
    }

    static Compacted read(ByteBuffer in) {
        return new Compacted(
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                new Removables(in.getLong(), in.getLong(), in.getLong(), in.getLong()));
    }
}
