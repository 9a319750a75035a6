package io.tidemark.tool.log;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import io.tidemark.broker.storage.log.BatchCursor;
import io.tidemark.broker.storage.log.BatchCursor.Batch;
import io.tidemark.broker.storage.log.PartitionFiles;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Judges the records that one replica lacks and another one has. Compaction may have removed a record if it has no key, if
 * it was aborted, or if the replica has a later committed record of that key (G1.10, G1.12, G1.13). Below its purged
 * offset the replica may also lack tombstones and markers (G1.32).
 */
final class RemovedRecords {
    /** The offset below which this replica is compacted. */
    private final long compactedTo;

    /** Below this offset the replica has at most one record of each key (G1.30). */
    private final long settledTo;
    /** Below this offset the replica may lack tombstones and markers (G1.30). */
    private final long purgedTo;

    /** For each producer: the offsets of its ABORT markers, each with that of its marker before. */
    private final Map<Long, NavigableMap<Long, Long>> aborts = new HashMap<>();

    /** The hashes of the keys that still need a later record, each with the offset of its last missing record. */
    private final Map<HashCode, Long> awaited = new HashMap<>();

    private long logEnd;
    /** The end of the last thinned batch. Above {@link #compactedTo} the source of a copy has thinned it. */
    private long thinnedTo;

    RemovedRecords(PartitionFiles files, long from) throws IOException {
        this.settledTo = files.settledTo();
        Map<Long, Long> lastMarkers = new HashMap<>();
        BatchCursor cursor = files.batches(from);
        for (Batch batch = cursor.next(); batch != null; batch = cursor.next()) {
            logEnd = batch.header().nextOffset();
            thinnedTo = batch.header().isThinned() ? logEnd : thinnedTo;
            if (batch.marker() != null) {
                long producer = batch.header().producerId();
                Long before = lastMarkers.put(producer, batch.header().baseOffset());
                if (!batch.marker().commit()) {
                    aborts.computeIfAbsent(producer, id -> new TreeMap<>())
                            .put(batch.header().baseOffset(), before == null ? -1 : before);
                }
            }
        }
        // A running broker stores these offsets before it replaces any segment.
        this.compactedTo = files.compactedTo();
        this.purgedTo = files.purgedTo();
    }

    /** Selects the keys of one of {@code count} passes over the logs. */
    record Share(int index, int count) {
        boolean contains(HashCode key) {
            return Math.floorMod(key.asInt(), count) == index;
        }
    }

    /**
     * True if the record at which another replica is may have gone here without a trace. A replica that is settled less
     * far may have any record whose tombstone or marker is gone here.
     */
    boolean mayHavePurged(RecordReader other, RemovedRecords ofOther) {
        return other.offset() < purgedTo && (other.isTombstoneOrMarker() || ofOther.settledTo < purgedTo);
    }

    /** Notes that the replica lacks the record at which {@code other} is. Returns false if compaction cannot explain it. */
    boolean lacks(RecordReader other, Share share) {
        if (other.offset() >= Math.max(compactedTo, thinnedTo) || !other.compactable()) {
            return false;
        }
        // A follower that is still copying compacted batches may not have the later records yet (G1.37).
        if (logEnd >= compactedTo && other.key() != null && !isAborted(other)) {
            HashCode key = hash(other);
            if (share.contains(key)) {
                awaited.put(key, other.offset());
            }
        }
        return true;
    }

    /** Notes that the replica has the record at which {@code own} is. */
    void has(RecordReader own) {
        if (awaitsAt(own.offset()) && own.compactable() && own.key() != null && !isAborted(own)) {
            awaited.remove(hash(own));
        }
    }

    /** True if a record at this offset may still explain a missing one. */
    boolean awaitsAt(long offset) {
        return offset < (thinnedTo > compactedTo ? logEnd : compactedTo) && !awaited.isEmpty();
    }

    int awaitedKeys() {
        return awaited.size();
    }

    /** Ends a pass. Returns the lowest offset of a missing record that no later one has replaced. */
    OptionalLong endPass() {
        OptionalLong first =
                awaited.values().stream().mapToLong(Long::longValue).min();
        awaited.clear();
        return first;
    }

    private boolean isAborted(RecordReader record) {
        NavigableMap<Long, Long> ofProducer = aborts.get(record.batch().producerId());
        Map.Entry<Long, Long> abort = ofProducer == null ? null : ofProducer.higherEntry(record.offset());
        return record.batch().isTransactional() && abort != null && abort.getValue() < record.offset();
    }

    private static HashCode hash(RecordReader record) {
        return Hashing.murmur3_128().hashBytes(record.key());
    }
}
