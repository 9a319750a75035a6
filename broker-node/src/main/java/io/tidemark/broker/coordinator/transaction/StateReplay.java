package io.tidemark.broker.coordinator.transaction;

import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.RecordCursor;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Folds the batches of a partition of {@code __transaction_state} into the last record of each id. Not thread-safe. */
final class StateReplay {
    private final LoadedIds ids = new LoadedIds();
    private final RecordCursor cursor = new RecordCursor();
    private long next;
    private long skipped;

    /** The offset of the first record that was not replayed. */
    long next() {
        return next;
    }

    /** The number of records with an unknown type of key (T2.22). */
    long skipped() {
        return skipped;
    }

    LoadedIds ids() {
        return ids;
    }

    /**
     * Replays whole batches, from the one that contains {@link #next} on. Returns false at a damaged batch. Throws a
     * RuntimeException at a record that cannot be understood.
     */
    boolean replay(ByteBuffer batches, long logStart) throws IOException {
        next = Math.max(next, logStart);
        for (int at = 0; at < batches.limit(); ) {
            int size = BatchHeader.sizeIfWhole(batches, at, next);
            if (size < 0) {
                return false;
            }
            BatchHeader batch = BatchHeader.read(batches, at);
            if (!cursor.open(batch, batches, at)) {
                throw new IllegalStateException("its batch is too large to be unpacked");
            }
            while (cursor.next()) {
                // Since the last read, compaction may have gathered replayed records with later ones.
                if (cursor.offset() >= next) {
                    next = cursor.offset();
                    skipped += ids.apply(cursor) ? 0 : 1;
                }
            }
            next = batch.nextOffset();
            at += size;
        }
        return true;
    }
}
