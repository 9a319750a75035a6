package io.tidemark.broker.sim.judge;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * A record in the answer to a fetch.
 *
 * @param aborted true if a consumer with {@code read_committed} drops the record
 */
public record Delivery(long offset, Judge.Content content, boolean aborted) {
    /**
     * Decodes an answer as Kafka's consumer does: from the fetch offset up to the first batch with a wrong checksum.
     *
     * @param aborted null counts as none
     */
    public static List<Delivery> of(long fetchOffset, MemoryRecords records, List<AbortedTransaction> aborted) {
        PriorityQueue<AbortedTransaction> coming =
                new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));
        coming.addAll(aborted == null ? List.of() : aborted);
        Set<Long> aborting = new HashSet<>();
        List<Delivery> deliveries = new ArrayList<>();
        for (RecordBatch batch : records.batches()) {
            if (!batch.isValid()) {
                break;
            }
            while (!coming.isEmpty() && coming.peek().firstOffset() <= batch.lastOffset()) {
                aborting.add(coming.poll().producerId());
            }
            for (Record record : batch) {
                if (batch.isControlBatch()) {
                    if (ControlRecordType.parse(record.key()) == ControlRecordType.ABORT) {
                        aborting.remove(batch.producerId());
                    }
                } else if (record.offset() >= fetchOffset) {
                    boolean dropped = batch.isTransactional() && aborting.contains(batch.producerId());
                    deliveries.add(new Delivery(record.offset(), Judge.Content.of(record), dropped));
                }
            }
        }
        return deliveries;
    }

    /** Returns the offset of the last committed record of each key. */
    public static Map<ByteBuffer, Long> lastOfEachKey(List<Delivery> read) {
        Map<ByteBuffer, Long> last = new HashMap<>();
        read.stream().filter(one -> !one.aborted).forEach(one -> last.put(one.content.key(), one.offset));
        return last;
    }

    /** True if compaction may remove this record: it is a tombstone, or its key has a later record. */
    public boolean isObsolete(Map<ByteBuffer, Long> lastOfEachKey) {
        return content.value() == null || lastOfEachKey.getOrDefault(content.key(), offset) > offset;
    }
}
