package io.tidemark.tool.mirror.verify;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.hash.Hashing;
import io.tidemark.model.Quantities;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Compares one partition of a copy with its source, from the batches that the caller fetches at {@link #offset}. It has
 * no I/O.
 *
 * <p>Batches with equal offsets, epochs and checksums are equal. Others may be converted or trimmed, so their records
 * are compared. Each cluster compacts by itself, so a compacted partition may lack any record but the last one of a
 * key. A partition with more keys than fit into memory is read in several passes, each for a part of the keys.
 */
public final class PartitionComparison {
    /** The offset of a key that has no value. */
    private static final long NONE = -1;

    /** A record with the batch that holds it. */
    private record Held(Record record, RecordBatch batch) {
        boolean matches(Held copy, boolean compacted) {
            boolean converted = batch.magic() < RecordBatch.MAGIC_VALUE_V2;
            // Compaction gathers records in batches without a producer (G1.21).
            boolean gathered = compacted && !(batch.hasProducerId() && copy.batch.hasProducerId());
            boolean sameProducer =
                    batch.producerId() == copy.batch.producerId() && record.sequence() == copy.record.sequence();
            return new SimpleRecord(record).equals(new SimpleRecord(copy.record))
                    && (converted || (sameEpoch(batch, copy.batch) && (gathered || sameProducer)));
        }
    }

    /** The keys that one partition keeps in memory, at about 100 bytes each: a fifth of the heap. */
    static final long MOST_KEYS = Runtime.getRuntime().maxMemory() / 500;

    final TopicPartition partition;
    final long end;
    private final boolean compacted;

    /**
     * By the hash of a key, the offset of its last value in the source and in the copy. Only for a compacted partition.
     */
    private Map<Long, long[]> lastValues = new HashMap<>();

    /** The hashes of the keys that this pass compares, both inclusive. The range narrows whenever memory is full. */
    private long lowestHash;

    private long highestHash = Long.MAX_VALUE;

    private final long mostKeys;
    private long start;
    private long offset;
    private long records;

    /** The first difference, or null. */
    private String difference;

    /** Both logs must be stable up to {@code end}. */
    public PartitionComparison(TopicPartition partition, long start, long end, boolean compacted) {
        this(partition, start, end, compacted, MOST_KEYS);
    }

    PartitionComparison(TopicPartition partition, long start, long end, boolean compacted, long mostKeys) {
        this.partition = partition;
        this.mostKeys = mostKeys;
        this.start = start;
        this.offset = start;
        this.end = end;
        this.compacted = compacted;
    }

    long offset() {
        return offset;
    }

    /** Returns the number of the copy's records that were compared, without markers. */
    public long records() {
        return records;
    }

    int keys() {
        return lastValues.size();
    }

    boolean isRead() {
        return offset >= end || difference != null;
    }

    /** Goes on at a log start that has passed the comparison. */
    void skipTo(long logStart) {
        if (logStart > offset) {
            start = logStart;
            offset = logStart;
            lastValues.clear();
        }
    }

    /** Ends a pass, after the last {@link #excuse}. Begins the next one if keys remain that did not fit into memory. */
    void endPass() {
        difference = difference == null ? differenceOfKeys() : difference;
        lastValues = new HashMap<>();
        if (difference == null && highestHash < Long.MAX_VALUE) {
            long width = highestHash - lowestHash;
            lowestHash = highestHash + 1;
            highestHash = lowestHash + Math.min(width, Long.MAX_VALUE - lowestHash);
            offset = start;
            records = 0;
        }
    }

    void compare(FetchedBatches source, FetchedBatches copy) {
        long until = Math.min(end, Math.min(source.reached(), copy.reached()));
        NavigableMap<Long, RecordBatch> ofSource = batches(source, until, "the source");
        NavigableMap<Long, RecordBatch> ofCopy = batches(copy, until, "the copy");
        if (difference != null) {
            return;
        }
        if (compacted) {
            noteValues(source, ofSource.values(), until, 0);
            noteValues(copy, ofCopy.values(), until, 1);
        }
        for (RecordBatch batch : List.copyOf(ofCopy.values())) {
            RecordBatch original = ofSource.get(batch.lastOffset());
            if (original != null
                    && batch.baseOffset() >= offset
                    && batch.lastOffset() < until
                    && original.checksum() == batch.checksum()
                    && sameEpoch(original, batch)) {
                ofSource.remove(batch.lastOffset());
                ofCopy.remove(batch.lastOffset());
                records += batch.isControlBatch() ? 0 : batch.countOrNull();
            }
        }
        compareRecords(unpack(ofSource.values(), until), unpack(ofCopy.values(), until));
        offset = until;
        if (isRead()) {
            lastValues = new HashMap<>(Maps.filterValues(lastValues, last -> difference == null && last[0] != last[1]));
        }
    }

    /** A copy stamps an epoch into a batch that has none. */
    private static boolean sameEpoch(RecordBatch original, RecordBatch copy) {
        return original.partitionLeaderEpoch() < 0 || original.partitionLeaderEpoch() == copy.partitionLeaderEpoch();
    }

    /** Returns the batches that begin below the offset, by their last offsets. */
    private NavigableMap<Long, RecordBatch> batches(FetchedBatches stretch, long until, String side) {
        NavigableMap<Long, RecordBatch> batches = new TreeMap<>();
        for (RecordBatch batch : stretch.batches()) {
            if (!batch.isValid()) {
                difference = side + " has a damaged batch at offset " + batch.lastOffset();
            } else if (batch.baseOffset() < until) {
                batches.put(batch.lastOffset(), batch);
            }
        }
        return batches;
    }

    private NavigableMap<Long, Held> unpack(Collection<RecordBatch> batches, long until) {
        NavigableMap<Long, Held> all = new TreeMap<>();
        batches.forEach(batch -> batch.forEach(record -> all.put(record.offset(), new Held(record, batch))));
        return all.subMap(offset, true, until, false);
    }

    private void compareRecords(Map<Long, Held> source, Map<Long, Held> copy) {
        for (long at : new TreeSet<>(Sets.union(source.keySet(), copy.keySet()))) {
            Held original = source.get(at);
            Held copied = copy.get(at);
            boolean both = original != null && copied != null;
            if (both ? !original.matches(copied, compacted) : !compacted) {
                difference = (both
                                ? "the records differ"
                                : copied == null ? "the copy lacks the record" : "the source lacks the record")
                        + " at offset " + at;
                return;
            }
            records += copied == null || copied.batch().isControlBatch() ? 0 : 1;
        }
    }

    private void noteValues(FetchedBatches stretch, Collection<RecordBatch> batches, long until, int side) {
        for (Record record : Iterables.concat(Iterables.filter(batches, stretch::delivers))) {
            if (record.hasKey() && record.offset() >= offset && record.offset() < until) {
                noteValue(hash(record), record.hasValue() ? record.offset() : NONE, side);
            }
        }
    }

    private void noteValue(long hash, long valueOffset, int side) {
        if (hash >= lowestHash && hash <= highestHash) {
            lastValues.computeIfAbsent(hash, key -> new long[] {NONE, NONE})[side] = valueOffset;
        }
        while (keys() > mostKeys) {
            highestHash = lowestHash + (highestHash - lowestHash) / 2;
            lastValues.keySet().removeIf(key -> key > highestHash);
        }
    }

    /**
     * Takes records from beyond {@link #end}. For their keys, one side may already have removed the value that was
     * compared.
     */
    void excuse(FetchedBatches later) {
        for (Record record : Iterables.concat(Iterables.filter(later.batches(), later::delivers))) {
            if (record.hasKey() && record.offset() >= end) {
                lastValues.remove(hash(record));
            }
        }
    }

    private static long hash(Record record) {
        return Hashing.murmur3_128().hashBytes(record.key()).asLong() & Long.MAX_VALUE;
    }

    /** Returns the first difference, once the partition is read. */
    public Optional<String> difference() {
        return Optional.ofNullable(difference == null ? differenceOfKeys() : difference)
                .map(text -> partition + ": " + text);
    }

    private String differenceOfKeys() {
        return lastValues.values().stream()
                .min(Comparator.comparingLong(last -> Math.max(last[0], last[1])))
                .map(last -> "the last value differs for " + (highestHash < Long.MAX_VALUE ? "at least " : "")
                        + Quantities.count(keys(), "key") + ", first for that of offset " + Math.max(last[0], last[1])
                        + (last[0] > last[1] ? " in the source" : " in the copy"))
                .orElse(null);
    }
}
