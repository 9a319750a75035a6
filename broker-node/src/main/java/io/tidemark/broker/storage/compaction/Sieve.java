package io.tidemark.broker.storage.compaction;

import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.BatchReader;
import io.tidemark.broker.storage.log.EndMarker;
import io.tidemark.broker.storage.log.ProducerStates;
import io.tidemark.broker.storage.log.RecordCursor;
import io.tidemark.broker.storage.log.SealedLog;
import io.tidemark.broker.storage.log.SealedSegment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Set;

/**
 * Decides which records and batches survive one round. It first sees the batches of the dirty part in {@link #mark}, then
 * those of the whole log in {@link #sweep} (G1.40). Not thread-safe.
 */
final class Sieve {
    private final SealedLog log;
    private final KeyTable keys;
    private final ProducerStates producers;
    private final RecordCursor record = new RecordCursor();
    private final BatchBuilder builder = new BatchBuilder();

    /** The base offsets of the batches by which a retry of a producer is recognized (G1.14). */
    private final Set<Long> lastOfProducers = new HashSet<>();

    /** The survivors of the batch that {@link #judge} saw last, by their places in it. */
    private final BitSet survivors = new BitSet();

    private AbortedBatches aborted;
    private boolean tombstoneSurvives;
    private long survivingBytes;
    private int keylessInBatch;
    private long keyless;
    private long end;

    /**
     * @param producers as they were before the first batch that is marked
     * @param end the offset up to which the round compacts if all keys fit
     */
    Sieve(SealedLog log, KeyTable keys, ProducerStates producers, long end) {
        this.log = log;
        this.keys = keys;
        this.producers = producers;
        this.end = end;
    }

    /** The offset below which the round removes records. It is final after the last {@link #mark}. */
    long end() {
        return end;
    }

    /**
     * The compacted log is complete if it ends at or above this offset (G1.37). A record of a transaction replaces
     * others only together with its marker, which may lie behind the {@link #end}.
     */
    long completeFrom() {
        return producers.oldestOpenTransaction().isPresent() ? Math.max(end, log.decidedTo()) : end;
    }

    /** Blocking: called before the batches of a segment are passed to any other method. */
    void enter(SealedSegment segment) throws IOException {
        aborted = new AbortedBatches(log.aborted(segment.base(), segment.end()));
    }

    /** The number of records that were removed because they have no key (G1.12). */
    long keyless() {
        return keyless;
    }

    /** Notes the keys of a batch. Returns false if the table is full, so that the round ends in this batch (G1.42). */
    boolean mark(BatchHeader batch, BatchReader reader) throws IOException {
        producers.append(batch, EndMarker.of(batch, reader.bytes(), reader.at()));
        if (batch.nextOffset() > log.firstDirty() && open(batch, reader)) {
            while (record.next()) {
                if (record.offset() >= log.firstDirty() && record.keyLength() >= 0 && !keys.put(record)) {
                    end = record.offset();
                    return false;
                }
            }
        }
        return true;
    }

    /** Called after the last {@link #mark}. Later batches of a producer do not count: they may still be truncated. */
    void marked() {
        producers.forEach((id, state) -> {
            if (log.knowsProducer(id)) {
                state.batches().forEach(batch -> lastOfProducers.add(batch.firstOffset()));
            }
        });
    }

    /** G1.13: markers and aborted records are not read, so they replace no other records. */
    private boolean open(BatchHeader batch, BatchReader reader) throws IOException {
        return batch.baseOffset() < end
                && !batch.isControl()
                && !aborted.contains(batch)
                && record.open(batch, reader.bytes(), reader.at());
    }

    /** True if the round removes a record of the batch. */
    boolean removesFrom(BatchHeader batch, BatchReader reader) throws IOException {
        return hasAbortedRecords(batch) || open(batch, reader) && judge() < batch.count();
    }

    private boolean hasAbortedRecords(BatchHeader batch) {
        return batch.baseOffset() < end && batch.count() > 0 && aborted.contains(batch);
    }

    /** Finds the survivors of the open batch, and returns their number. */
    private int judge() {
        survivors.clear();
        tombstoneSurvives = false;
        survivingBytes = 0;
        keylessInBatch = 0;
        for (int place = 0; record.next(); place++) {
            if (record.offset() >= end || record.keyLength() >= 0 && !keys.isSuperseded(record)) {
                survivors.set(place);
                tombstoneSurvives |= record.isTombstone();
                survivingBytes += record.contentLength();
            } else if (record.keyLength() < 0) {
                keylessInBatch++;
            }
        }
        record.rewind();
        return survivors.cardinality();
    }

    /** Passes the survivors of a batch to the new segment. */
    void sweep(BatchHeader batch, BatchReader reader, Gatherer out) throws IOException {
        if (hasAbortedRecords(batch)) {
            // The header stays: every replica derives the same aborted transactions, however far it has compacted.
            builder.begin(batch.baseOffset());
            out.keep(batch, builder.buildAs(batch), 0);
            return;
        }
        if (!open(batch, reader)) {
            out.keep(batch, reader.bytes(), reader.at());
            return;
        }
        int count = judge();
        keyless += keylessInBatch;
        if (mayDissolve(batch, count) && survivingBytes <= out.mostBytes(batch) / 2) {
            out.dissolve(batch);
            for (int place = 0; place < survivors.length() && record.next(); place++) {
                if (survivors.get(place)) {
                    out.add(batch, record);
                }
            }
        } else if (count == batch.count()) {
            out.keep(batch, reader.bytes(), reader.at());
        } else {
            out.keep(batch, thinned(batch), 0);
        }
    }

    /** G1.21. */
    private boolean mayDissolve(BatchHeader batch, int count) {
        if (batch.nextOffset() > end || batch.hasProducerId() && lastOfProducers.contains(batch.baseOffset())) {
            return false;
        }
        return count == 0 || !tombstoneSurvives && (batch.attributes() & ~RecordCursor.CODEC_BITS) == 0;
    }

    private ByteBuffer thinned(BatchHeader batch) throws IOException {
        builder.begin(batch.baseOffset());
        for (int place = 0; record.next(); place++) {
            if (survivors.get(place)) {
                builder.add(record);
            }
        }
        return builder.buildAs(batch);
    }
}
