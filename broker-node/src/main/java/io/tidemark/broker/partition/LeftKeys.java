package io.tidemark.broker.partition;

import com.google.common.hash.Hashing;
import io.tidemark.broker.core.mirror.Doubt;
import io.tidemark.broker.core.mirror.Doubt.Markers;
import io.tidemark.broker.storage.log.AbortedInSlice;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.RecordCursor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Semaphore;

/**
 * Compares a compacted copy with its source during one pass of a {@link Doubt}. It keeps the keys whose last record so
 * far is a value that only the copy still has. One thread at a time.
 */
final class LeftKeys {
    /** Each pass may keep this many keys, and takes further room in steps of this size. */
    private static final int STEP = 64;
    /**
     * The steps that the passes of one process share, about 32 MB. A pass that finds none left reads the log once more.
     */
    static final Semaphore SHARED = new Semaphore(8_192);

    private final Set<Long> keys = new HashSet<>();
    /** The producers whose open transaction has a record that only the copy has, and that may have been aborted. */
    private final Set<Long> undecided = new HashSet<>();

    private int steps;
    private long fullAt = -1;
    private boolean unsure;

    /**
     * Compares the copy's batches up to the end of the stretch, and returns the offset that this has reached.
     *
     * @param copied whole batches, on the heap
     * @param source the response of the source, on the heap
     */
    long compare(Doubt.Stretch stretch, ByteBuffer copied, AbortedInSlice aborted, ByteBuffer source)
            throws IOException {
        SourceOffsets present = new SourceOffsets(source);
        RecordCursor record = new RecordCursor();
        long reached = stretch.from();
        for (int at = 0; at < copied.limit() && reached < stretch.to(); ) {
            BatchHeader batch = BatchHeader.read(copied, at);
            unsure |= !undecided.isEmpty() && (batch.baseOffset() > reached || batch.count() == 0);
            if (batch.isControl()) {
                undecided.remove(batch.producerId());
            } else if (aborted.leavesRecordsIn(batch) && record.open(batch, copied, at)) {
                while (record.next() && record.offset() < stretch.to()) {
                    if (record.offset() >= stretch.from() && record.keyLength() >= 0) {
                        boolean doubted =
                                record.offset() < stretch.doubtedBelow() && (fullAt < 0 || record.offset() < fullAt);
                        boolean onlyHere = doubted && !present.has(record.offset());
                        if (onlyHere && needsItsMarker(batch, record, stretch)) {
                            undecided.add(batch.producerId());
                        }
                        take(record, onlyHere);
                    }
                }
            }
            reached = Math.min(batch.nextOffset(), stretch.to());
            at += batch.sizeInBytes();
        }
        return reached;
    }

    /** A cleaner gives a horizon only to a committed batch. */
    private static boolean needsItsMarker(BatchHeader batch, RecordCursor record, Doubt.Stretch stretch) {
        return batch.isTransactional()
                && !batch.hasHorizon()
                && (record.isTombstone() || record.offset() >= stretch.markersFrom());
    }

    private void take(RecordCursor record, boolean onlyHere) {
        if (!onlyHere && keys.isEmpty()) {
            return;
        }
        long key = Hashing.murmur3_128()
                .hashBytes(record.bytes(), record.keyAt(), record.keyLength())
                .asLong();
        keys.remove(key);
        if (!onlyHere || record.isTombstone()) {
            return;
        }
        if (hasRoom()) {
            keys.add(key);
        } else {
            fullAt = record.offset();
        }
    }

    private boolean hasRoom() {
        if (keys.size() == (steps + 1) * STEP && SHARED.tryAcquire()) {
            steps++;
        }
        return keys.size() < (steps + 1) * STEP;
    }

    Doubt.Compared result(long reached, long stableOffset, long highWatermark) {
        Markers markers = unsure ? Markers.UNSURE : undecided.isEmpty() ? Markers.SURE : Markers.AWAITED;
        return new Doubt.Compared(reached, stableOffset, highWatermark, keys.size(), fullAt, markers);
    }

    /** Gives the shared room back. */
    void close() {
        SHARED.release(steps);
        steps = 0;
    }

    /** Tells for rising offsets whether a response has a record there. Only thinned batches are unpacked. */
    private static final class SourceOffsets {
        private final ByteBuffer bytes;
        private final RecordCursor record = new RecordCursor();
        private int next;
        private BatchHeader batch;
        /** False if the batch is whole, or too large to be unpacked. */
        private boolean unpacked;

        SourceOffsets(ByteBuffer bytes) {
            this.bytes = bytes;
        }

        boolean has(long offset) throws IOException {
            while (batch == null || batch.nextOffset() <= offset) {
                if (next == bytes.limit()) {
                    return false;
                }
                batch = BatchHeader.read(bytes, next);
                unpacked = batch.isThinned() && record.open(batch, bytes, next);
                next += batch.sizeInBytes();
            }
            boolean more = unpacked;
            while (more && record.offset() < offset) {
                more = record.next();
            }
            return unpacked ? record.offset() == offset : !batch.isThinned() && offset >= batch.baseOffset();
        }
    }
}
