package io.tidemark.broker.coordinator.state;

import io.tidemark.broker.storage.log.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Verifies the batches of a coordinator's log and applies them in order. Used for one load. Not thread-safe. */
public abstract class BatchReplay {
    private long next;

    /** The offset of the first record that was not replayed. */
    public final long next() {
        return next;
    }

    /**
     * Replays whole batches, from the one that contains {@link #next} on. Returns false at a damaged batch: reads near
     * the end of a log are not verified. Throws a RuntimeException at a record that cannot be understood.
     */
    public final boolean replay(ByteBuffer batches, long logStart) throws IOException {
        next = Math.max(next, logStart);
        for (int at = 0; at < batches.limit(); ) {
            int size = BatchHeader.sizeIfWhole(batches, at, next);
            if (size < 0) {
                return false;
            }
            BatchHeader batch = BatchHeader.read(batches, at);
            apply(batch, batches, at);
            next = batch.nextOffset();
            at += size;
        }
        return true;
    }

    /** Applies those records of the batch at index {@code at} for which {@link #advanceTo} returns true. */
    protected abstract void apply(BatchHeader batch, ByteBuffer batches, int at) throws IOException;

    /** Returns false for a replayed record: since the last read, compaction may have gathered it with later ones. */
    protected final boolean advanceTo(long offset) {
        next = Math.max(next, offset);
        return next == offset;
    }
}
