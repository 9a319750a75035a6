package io.tidemark.broker.sim;

import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.metadata.CopyState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * One partition of the {@link KafkaModel}. It has no replicas, only a high watermark that lags. Unlike Tidemark's, its
 * compaction leaves gaps, and removes tombstones and markers by time alone.
 */
final class KafkaLog {
    final MirroredRecords records;
    int leader = 1;
    int epoch;
    long start;
    long highWatermark;
    /** The high watermark stands still until this time, in microseconds. */
    long stalledUntil;
    /** True if the next fetch is told a log start offset that is too high, as a tiered Kafka may do. */
    boolean misleads;

    /** All records as they were written, by offset. */
    private final List<StoredRecord> written = new ArrayList<>();
    /** The stored batches, by the offset behind each. */
    private final TreeMap<Long, MemoryRecords> batches = new TreeMap<>();

    private final TreeMap<Integer, Long> epochStarts = new TreeMap<>();
    private long cleanedTo;

    private final KafkaClients clients;

    KafkaLog(MirroredRecords records, KafkaClients clients) {
        this.clients = clients;
        this.records = records;
        lead(1, 0);
    }

    long end() {
        return written.size();
    }

    Map<Long, Long> openTransactions() {
        return StoredRecord.open(written);
    }

    void append(MemoryRecords built) {
        MutableRecordBatch batch = built.batches().iterator().next();
        batch.setLastOffset(end() + batch.countOrNull() - 1);
        batch.setPartitionLeaderEpoch(epoch);
        for (StoredRecord record : StoredRecord.of(built.buffer())) {
            records.written(record);
            written.add(record);
        }
        batches.put(end(), built);
    }

    void replicate() {
        batches.tailMap(highWatermark, false).values().forEach(clients::committed);
        for (; highWatermark < end(); highWatermark++) {
            records.history.exposes(
                    leader,
                    true,
                    epoch,
                    MirroredRecords.batchAt(
                            highWatermark, written.get((int) highWatermark).epoch()));
        }
    }

    void lead(int broker, int newEpoch) {
        leader = broker;
        epoch = newEpoch;
        epochStarts.values().removeIf(offset -> offset >= end());
        epochStarts.put(epoch, end());
        records.epochBegins(epoch, CopyState.NONE);
    }

    /** Elects a leader that has the batches up to about that offset, and all that were compacted or deleted. */
    void elect(int broker, long offset, long nowMicros) {
        Long kept = batches.ceilingKey(Math.max(offset, Math.max(start, cleanedTo)));
        if (kept != null) {
            batches.tailMap(kept, false).clear();
            written.subList(kept.intValue(), written.size()).clear();
        }
        lead(broker, epoch + 1);
        if (end() < highWatermark) {
            highWatermark = end();
            records.history.givenUp(epoch, end(), nowMicros);
        }
    }

    void deleteBelow(long offset) {
        clients.deletesBelow(offset);
        start = offset;
        records.highestStart = start;
        while (epochStarts.size() > 1
                && epochStarts.higherEntry(epochStarts.firstKey()).getValue() <= start) {
            epochStarts.pollFirstEntry();
        }
        epochStarts.merge(epochStarts.firstKey(), start, Math::max);
    }

    EpochAndOffset endOf(int asked) {
        Map.Entry<Integer, Long> next = epochStarts.higherEntry(asked);
        if (next == null) {
            return asked == epoch ? new EpochAndOffset(epoch, end()) : EpochAndOffset.UNDEFINED;
        }
        return new EpochAndOffset(Objects.requireNonNullElse(epochStarts.floorKey(asked), asked), next.getValue());
    }

    /** Returns the batches from the one with that offset on. The limit cuts off any batch but the first. */
    MemoryRecords read(long offset, int maxBytes) {
        ByteBuffer read = null;
        for (MemoryRecords batch : batches.subMap(offset, false, Math.max(offset, highWatermark), true)
                .values()) {
            read = read != null ? read : ByteBuffer.allocate(Math.max(maxBytes, batch.sizeInBytes()));
            read.put(batch.buffer().limit(Math.min(batch.sizeInBytes(), read.remaining())));
        }
        return read == null ? MemoryRecords.EMPTY : MemoryRecords.readableRecords(read.flip());
    }

    /** Compacts the stable records. Kafka's own filter rewrites the batches. */
    void compact(long wallMs, long tombstonesMs) {
        Collection<Long> open =
                StoredRecord.open(written.subList(0, (int) highWatermark)).values();
        long stable = open.stream().reduce(highWatermark, Math::min);
        Map<String, Long> last = new HashMap<>();
        StoredRecord.within(StoredRecord.committed(written), 0, stable)
                .forEach(record -> last.put(record.key(), record.offset()));
        Cleaning cleaning = new Cleaning(wallMs, tombstonesMs, new HashSet<>(last.values()), stable);
        for (long next : List.copyOf(batches.headMap(stable, true).keySet())) {
            MemoryRecords batch = batches.remove(next);
            ByteBuffer kept = batch.filterTo(
                            cleaning,
                            ByteBuffer.allocate(2 * batch.sizeInBytes()),
                            BufferSupplier.NO_CACHING,
                            Integer.MAX_VALUE)
                    .outputBuffer()
                    .flip();
            if (kept.hasRemaining()) {
                batches.put(next, MemoryRecords.readableRecords(kept));
            }
        }
        cleanedTo = highWatermark;
    }

    /** One pass of compaction. Its last batch stays, even if empty. */
    private static final class Cleaning extends MemoryRecords.RecordFilter {
        private final Set<Long> lastOfKeys;
        private final long end;
        /** The producers whose current transaction has kept a record, and so needs its marker. */
        private final Set<Long> unmarked = new HashSet<>();

        Cleaning(long wallMs, long tombstonesMs, Set<Long> lastOfKeys, long end) {
            super(wallMs, tombstonesMs);
            this.lastOfKeys = lastOfKeys;
            this.end = end;
        }

        @Override
        protected BatchRetentionResult checkBatchRetention(RecordBatch batch) {
            return new BatchRetentionResult(
                    batch.nextOffset() == end ? BatchRetention.RETAIN_EMPTY : BatchRetention.DELETE_EMPTY,
                    batch.isControlBatch() && !unmarked.remove(batch.producerId()));
        }

        @Override
        protected boolean shouldRetainRecord(RecordBatch batch, Record record) {
            boolean expired = currentTime > batch.deleteHorizonMs().orElse(Long.MAX_VALUE);
            if (batch.isControlBatch()) {
                return !expired;
            }
            boolean stays = lastOfKeys.contains(record.offset()) && (record.hasValue() || !expired);
            if (stays) {
                unmarked.add(batch.producerId());
            }
            return stays;
        }
    }
}
