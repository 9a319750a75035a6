package io.tidemark.broker.coordinator;

import io.tidemark.broker.log.BatchHeader;
import java.nio.ByteBuffer;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;

/** Folds the batches of a partition of {@code __transaction_state} into the last record of each id. Not thread-safe. */
final class StateReplay {
    private final LoadedIds ids = new LoadedIds();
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
    boolean replay(ByteBuffer batches, long logStart) {
        next = Math.max(next, logStart);
        for (int at = 0; at < batches.limit(); ) {
            int size = BatchHeader.sizeIfWhole(batches, at, next);
            if (size < 0) {
                return false;
            }
            MutableRecordBatch batch = MemoryRecords.readableRecords(batches.slice(at, size))
                    .batches()
                    .iterator()
                    .next();
            for (Record record : batch) {
                // Since the last read, compaction may have gathered replayed records with later ones.
                if (record.offset() >= next) {
                    next = record.offset();
                    skipped += ids.apply(record) ? 0 : 1;
                }
            }
            next = batch.nextOffset();
            at += size;
        }
        return true;
    }
}
