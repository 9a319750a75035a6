package io.tidemark.broker.coordinator.transaction;

import io.tidemark.broker.coordinator.state.BatchReplay;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.RecordCursor;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Folds the batches of a partition of {@code __transaction_state} into the last record of each id. Not thread-safe. */
final class StateReplay extends BatchReplay {
    private final LoadedIds ids = new LoadedIds();
    private final RecordCursor cursor = new RecordCursor();
    private long skipped;

    /** The number of records with an unknown type of key (T2.22). */
    long skipped() {
        return skipped;
    }

    LoadedIds ids() {
        return ids;
    }

    @Override
    protected void apply(BatchHeader batch, ByteBuffer batches, int at) throws IOException {
        if (!cursor.open(batch, batches, at)) {
            throw new IllegalStateException("its batch is too large to be unpacked");
        }
        while (cursor.next()) {
            if (advanceTo(cursor.offset())) {
                cursor.holdWhole();
                skipped += ids.apply(cursor) ? 0 : 1;
            }
        }
    }
}
