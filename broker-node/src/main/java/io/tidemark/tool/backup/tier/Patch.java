package io.tidemark.tool.backup.tier;

import io.tidemark.broker.storage.compaction.BatchBuilder;
import io.tidemark.broker.storage.io.AbortedTransaction;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.remote.ObjectWriter;
import io.tidemark.broker.storage.remote.TierSpan;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.EpochHistory;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * The empty batches and markers that take the place of a lost block or object. Without its marker, a transaction would
 * share the outcome of its producer's next one.
 */
record Patch(TierSpan lost, NavigableMap<Long, Marker> markers) {
    record Marker(long producerId, short epoch, ControlRecordType type) {}

    /**
     * An abort keeps its offset. Every other transaction in the store is committed, and a second marker does it no
     * harm.
     *
     * @param open the last batch of each transaction that is open before the loss, by producer; those that end here are
     *     removed
     * @param aborted includes the open transactions that were aborted
     */
    static Patch of(TierSpan lost, Map<Long, BatchHeader> open, Collection<AbortedTransaction> aborted)
            throws IOException {
        NavigableMap<Long, Marker> markers = new TreeMap<>();
        Map<Long, BatchHeader> committed = new TreeMap<>(open);
        for (AbortedTransaction one : aborted) {
            BatchHeader last = open.get(one.producerId());
            if (last != null && one.firstOffset() <= last.lastOffset() && last.lastOffset() < one.markerOffset()) {
                committed.remove(one.producerId());
            }
            if (lost.first() <= one.markerOffset() && one.markerOffset() < lost.end()) {
                short epoch = last == null ? 0 : last.producerEpoch();
                markers.put(one.markerOffset(), new Marker(one.producerId(), epoch, ControlRecordType.ABORT));
            }
        }
        // A commit must precede its producer's next abort, so the producers that have one here come first.
        List<Long> producers = Stream.concat(
                        markers.values().stream().map(Marker::producerId), committed.keySet().stream())
                .filter(committed::containsKey)
                .distinct()
                .toList();
        long offset = lost.first();
        for (long producer : producers) {
            while (markers.containsKey(offset)) {
                offset++;
            }
            if (offset >= lost.end()) {
                throw new IOException("more transactions are open at offset " + lost.first()
                        + " than the lost offsets can end; 'tidemark topic trim' can delete the records below "
                        + lost.end());
            }
            markers.put(offset, new Marker(producer, open.get(producer).producerEpoch(), ControlRecordType.COMMIT));
        }
        markers.values().forEach(marker -> open.remove(marker.producerId));
        return new Patch(lost, markers);
    }

    /** Each offset keeps its leader epoch, by which backups and mirrors compare their copies. */
    void writeTo(ObjectWriter writer, EpochHistory epochs) throws IOException {
        NavigableSet<Long> borders = new TreeSet<>(markers.keySet());
        epochs.entries().stream().map(EpochAndOffset::offset).forEach(borders::add);
        borders.add(lost.end());
        for (long offset = lost.first(); offset < lost.end(); offset = writer.end()) {
            int epoch = Math.max(0, epochs.epochAt(offset));
            Marker marker = markers.get(offset);
            writer.append(
                    marker == null
                            ? BatchBuilder.empty(
                                    offset, Math.min(borders.higher(offset), offset + Integer.MAX_VALUE), epoch)
                            : MemoryRecords.withEndTransactionMarker(
                                            offset,
                                            lost.maxTimestamp(),
                                            epoch,
                                            marker.producerId,
                                            marker.epoch,
                                            new EndTransactionMarker(marker.type, 0))
                                    .buffer(),
                    0);
        }
    }
}
