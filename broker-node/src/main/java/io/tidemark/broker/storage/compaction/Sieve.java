package io.tidemark.broker.storage.compaction;

import io.tidemark.broker.storage.io.AbortedTransaction;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.CurrentBatch;
import io.tidemark.broker.storage.log.EndMarker;
import io.tidemark.broker.storage.log.ProducerStates;
import io.tidemark.broker.storage.log.RecordCursor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * Decides which records and batches survive one {@link Round} of compaction. It first collects the keys of the dirty
 * part in {@link #mark}, then filters the batches of the whole log in {@link #sweep} (G1.40). Not thread-safe.
 */
final class Sieve {
    private final long firstDirty;
    private final KeyTable keys;
    private final ProducerStates producers;
    private final RecordCursor record = new RecordCursor();
    private final BatchBuilder builder = new BatchBuilder();

    /**
     * Null unless the round may remove tombstones, markers and transactional flags, which is called settling the log.
     */
    private final Purge purge;

    /** The survivors of the batch that {@link #judge} saw last, by their places in it. */
    private final BitSet survivors = new BitSet();

    /** Null until {@link #marked}. */
    private NeededBatches needed;

    private AbortedBatches aborted;
    private long survivingBytes;
    private int keylessInBatch;

    private boolean tombstoneSurvives;

    /** The offset of the last tombstone of that batch that goes; -1 if none does. */
    private long lastPurged;

    private long tombstoneBytes;
    private long keyless;
    private long unreadable = -1;
    private long end;

    /**
     * @param producers as they were before the first batch that is marked
     * @param end the offset up to which the round compacts if all keys fit
     */
    Sieve(long firstDirty, KeyTable keys, Purge purge, ProducerStates producers, long end) {
        this.firstDirty = firstDirty;
        this.keys = keys;
        this.purge = purge;
        this.producers = producers;
        this.end = end;
    }

    /** The offset below which the round removes records. It is final after the last {@link #mark}. */
    long end() {
        return end;
    }

    /**
     * The compacted log is complete if it ends at or above this offset (G1.37). A record of a transaction replaces
     * others only together with its marker, which may lie behind the {@link #end}, but lies below {@code decidedTo}.
     */
    long completeFrom(long decidedTo) {
        return producers.oldestOpenTransaction().isPresent() ? Math.max(end, decidedTo) : end;
    }

    /** Called before the batches of a segment or an object are passed to any other method. */
    void enter(long base, List<AbortedTransaction> overlapping) {
        aborted = new AbortedBatches(overlapping);
        if (purge != null) {
            purge.enter(base);
        }
    }

    /** The number of records that were removed because they have no key (G1.12). */
    long keyless() {
        return keyless;
    }

    /** The offset of the last batch that was too large to unpack; -1 if there was none. */
    long unreadable() {
        return unreadable;
    }

    /** Notes the keys of a batch. Returns false if the table is full, so that the round ends in this batch (G1.42). */
    boolean mark(BatchHeader batch, CurrentBatch reader) throws IOException {
        producers.append(batch, EndMarker.of(batch, reader.bytes(), reader.at()));
        if (batch.nextOffset() > firstDirty && open(batch, reader)) {
            while (record.next()) {
                if (record.offset() >= firstDirty && record.keyLength() >= 0 && !keys.put(record)) {
                    end = record.offset();
                    return false;
                }
            }
        }
        return true;
    }

    /** Called after the last {@link #mark}. */
    void marked(LongPredicate knownProducers) {
        needed = new NeededBatches(producers, knownProducers);
    }

    /** Markers and aborted records are not read, so they replace no other records (G1.13). */
    private boolean open(BatchHeader batch, CurrentBatch reader) throws IOException {
        if (batch.baseOffset() >= end || batch.isControl() || aborted.contains(batch)) {
            return false;
        }
        boolean readable = record.open(batch, reader.bytes(), reader.at());
        unreadable = readable ? unreadable : Math.max(unreadable, batch.baseOffset());
        return readable;
    }

    /** True if the round must write the batch anew. */
    boolean changes(BatchHeader batch, CurrentBatch reader) throws IOException {
        if (isMarker(batch, reader)) {
            return markerGoes(batch) || !batch.hasHorizon();
        }
        if (isAborted(batch)) {
            return batch.count() > 0 || abortedBatchGoes(batch);
        }
        return open(batch, reader)
                && (judge(batch) < batch.count() || losesFlag(batch) || needsHorizon(batch) || isLeftOver(batch));
    }

    /** True for an empty batch that has stayed only for its producer, which no longer needs it (G1.14). */
    private boolean isLeftOver(BatchHeader batch) {
        return purge != null && batch.count() == 0 && batch.hasProducerId() && mayDissolve(batch);
    }

    /** Passes the survivors of a batch to the new segment. */
    void sweep(BatchHeader batch, CurrentBatch reader, Gatherer out) throws IOException {
        if (isMarker(batch, reader)) {
            sweepMarker(batch, reader, out);
        } else if (isAborted(batch)) {
            sweepAborted(batch, out);
        } else if (open(batch, reader)) {
            sweepRecords(batch, reader, out);
        } else {
            out.keep(batch, reader.bytes(), reader.at());
        }
    }

    // ---- transactions ----

    private boolean isMarker(BatchHeader batch, CurrentBatch reader) {
        return purge != null && batch.baseOffset() < end && EndMarker.of(batch, reader.bytes(), reader.at()) != null;
    }

    /** Counts a marker that has to wait. */
    private boolean markerGoes(BatchHeader marker) {
        if (needed.contains(marker)) {
            purge.staysForItsProducer(marker);
            return false;
        }
        boolean goes = purge.takes(marker);
        if (!goes) {
            purge.stays(marker, marker.sizeInBytes());
        }
        return goes;
    }

    private void sweepMarker(BatchHeader marker, CurrentBatch reader, Gatherer out) throws IOException {
        if (markerGoes(marker)) {
            purge.removed(marker.baseOffset());
            out.dissolve(marker);
        } else if (marker.hasHorizon()) {
            out.keep(marker, reader.bytes(), reader.at());
        } else {
            record.open(marker, reader.bytes(), reader.at());
            record.next();
            builder.begin(marker.baseOffset());
            builder.horizon(purge.horizonMs(marker));
            builder.add(record);
            out.keep(marker, builder.buildAs(marker), 0);
        }
    }

    private boolean isAborted(BatchHeader batch) {
        return batch.baseOffset() < end && aborted.contains(batch);
    }

    /** Counts a batch that has to wait: its marker may stay for much longer (G1.14). */
    private boolean abortedBatchGoes(BatchHeader batch) {
        if (purge == null) {
            return false;
        }
        boolean goes = purge.covers(batch);
        if (!goes) {
            purge.stays(batch, BatchHeader.SIZE);
        }
        return goes;
    }

    /**
     * The header stays as long as any replica may have the records. So every replica derives the aborted transaction,
     * and knows the outcome of such records if a repair brings them.
     */
    private void sweepAborted(BatchHeader batch, Gatherer out) throws IOException {
        boolean goes = abortedBatchGoes(batch);
        if (goes) {
            purge.removed(batch.lastOffset());
        }
        if (goes && mayDissolve(batch)) {
            out.dissolve(batch);
        } else {
            builder.begin(batch.baseOffset());
            out.keep(batch, builder.buildAs(goes ? batch.withoutTransaction() : batch), 0);
        }
    }

    /** G1.13: a committed record that has no transactional flag needs no marker. */
    private boolean losesFlag(BatchHeader batch) {
        return purge != null && batch.isTransactional();
    }

    // ---- records ----

    /** Finds the survivors of the open batch, and returns their number. Counts tombstones that have to wait. */
    private int judge(BatchHeader batch) {
        survivors.clear();
        survivingBytes = 0;
        keylessInBatch = 0;
        tombstoneSurvives = false;
        lastPurged = -1;
        tombstoneBytes = 0;
        for (int place = 0; record.next(); place++) {
            if (survives(batch)) {
                survivors.set(place);
                survivingBytes += record.contentLength();
                if (record.isTombstone()) {
                    tombstoneSurvives = true;
                    tombstoneBytes += record.contentLength();
                }
            }
        }
        record.rewind();
        if (purge != null && tombstoneSurvives) {
            boolean alone = tombstoneBytes == survivingBytes;
            purge.stays(batch, tombstoneBytes + (alone ? BatchHeader.SIZE : 0));
        }
        return survivors.cardinality();
    }

    private boolean survives(BatchHeader batch) {
        if (record.offset() >= end) {
            return true;
        } else if (record.keyLength() < 0) {
            keylessInBatch++;
            return false;
        } else if (keys.isSuperseded(record)) {
            return false;
        } else if (purge != null && record.isTombstone() && purge.takes(batch)) {
            lastPurged = record.offset();
            return false;
        }
        return true;
    }

    private boolean needsHorizon(BatchHeader batch) {
        return purge != null
                && tombstoneSurvives
                && (!batch.hasHorizon() || purge.horizonMs(batch) != batch.baseTimestamp());
    }

    private void sweepRecords(BatchHeader original, CurrentBatch reader, Gatherer out) throws IOException {
        int count = judge(original);
        keyless += keylessInBatch;
        if (lastPurged >= 0) {
            purge.removed(lastPurged);
        }
        BatchHeader batch = losesFlag(original) ? original.withoutTransaction() : original;
        if (mayGather(batch, count) && survivingBytes <= out.mostBytes(batch) / 2) {
            out.dissolve(batch);
            for (int place = 0; place < survivors.length() && record.next(); place++) {
                if (survivors.get(place)) {
                    out.add(batch, record);
                }
            }
        } else if (count < batch.count() || needsHorizon(batch)) {
            out.keep(batch, rebuilt(batch), 0);
        } else if (losesFlag(original)) {
            ByteBuffer copy =
                    ByteBuffer.allocate(batch.sizeInBytes()).put(0, reader.bytes(), reader.at(), batch.sizeInBytes());
            batch.seal(copy);
            out.keep(batch, copy, 0);
        } else {
            out.keep(batch, reader.bytes(), reader.at());
        }
    }

    private boolean mayDissolve(BatchHeader batch) {
        return batch.nextOffset() <= end && !needed.contains(batch);
    }

    /**
     * True if the survivors may be merged with those of neighbouring batches. That needs {@code CreateTime}, no
     * tombstone, and a header that no producer depends on (G1.21).
     */
    private boolean mayGather(BatchHeader batch, int count) {
        int others = batch.attributes() & ~(RecordCursor.CODEC_BITS | BatchHeader.HORIZON);
        return mayDissolve(batch) && (count == 0 || !tombstoneSurvives && others == 0);
    }

    private ByteBuffer rebuilt(BatchHeader batch) throws IOException {
        builder.begin(batch.baseOffset());
        if (needsHorizon(batch)) {
            builder.horizon(purge.horizonMs(batch));
        } else if (tombstoneSurvives) {
            builder.horizonOf(batch);
        }
        for (int place = 0; record.next(); place++) {
            if (survivors.get(place)) {
                builder.add(record);
            }
        }
        return builder.buildAs(batch);
    }
}
