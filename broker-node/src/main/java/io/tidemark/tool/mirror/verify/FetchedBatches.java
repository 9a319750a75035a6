package io.tidemark.tool.mirror.verify;

import com.google.common.collect.Lists;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * The whole batches that one cluster has sent for one fetch of a partition.
 *
 * @param reached the log has no other batch between the fetch offset and this offset
 * @param aborted the last offsets of those batches that belong to aborted transactions
 */
record FetchedBatches(List<RecordBatch> batches, long reached, long stableOffset, Set<Long> aborted) {
    /** @param alone true if the request had no other partition, so that the response had room for any batch */
    static FetchedBatches of(FetchResponseData.PartitionData row, long offset, boolean alone) {
        List<RecordBatch> batches =
                Lists.newArrayList(FetchResponse.recordsOrFail(row).batches());
        var pending = new PriorityQueue<>(Comparator.comparingLong(FetchResponseData.AbortedTransaction::firstOffset));
        if (row.abortedTransactions() != null) {
            pending.addAll(row.abortedTransactions());
        }
        Set<Long> aborting = new HashSet<>();
        Set<Long> aborted = new HashSet<>();
        // Compaction can leave a log without a batch between an offset and its end.
        long reached = alone && FetchResponse.recordsSize(row) == 0 ? row.lastStableOffset() : offset;
        for (RecordBatch batch : batches) {
            while (!pending.isEmpty() && pending.peek().firstOffset() <= batch.lastOffset()) {
                aborting.add(pending.remove().producerId());
            }
            if (batch.isControlBatch()) {
                aborting.remove(batch.producerId());
            } else if (batch.isTransactional() && aborting.contains(batch.producerId())) {
                aborted.add(batch.lastOffset());
            }
            reached = batch.nextOffset();
        }
        return new FetchedBatches(batches, Math.max(offset, reached), row.lastStableOffset(), aborted);
    }

    /** True if a consumer of committed records gets the batch's records. */
    boolean delivers(RecordBatch batch) {
        return !batch.isControlBatch() && !aborted.contains(batch.lastOffset());
    }
}
