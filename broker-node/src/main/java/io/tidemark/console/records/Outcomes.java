package io.tidemark.console.records;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Labels the transactional batches of one fetched partition as committed, aborted or undecided, from the response's
 * list of aborted transactions. {@link Scan} must pass it every batch, in order.
 */
final class Outcomes {
    private final boolean stable;
    /** The aborted transactions that begin after the batches seen so far. */
    private final Queue<FetchResponseData.AbortedTransaction> ahead =
            new PriorityQueue<>(Comparator.comparingLong(FetchResponseData.AbortedTransaction::firstOffset));
    /** The producers whose aborted transaction has begun, and whose marker is still to come. */
    private final Set<Long> aborting = new HashSet<>();

    /** @param stable true if the fetch was one with read_committed */
    Outcomes(FetchResponseData.PartitionData row, boolean stable) {
        this.stable = stable;
        ahead.addAll(Objects.requireNonNullElse(row.abortedTransactions(), List.of()));
    }

    /** Returns null for a batch without a transaction. */
    String meet(RecordBatch batch) {
        while (!ahead.isEmpty() && ahead.peek().firstOffset() <= batch.lastOffset()) {
            aborting.add(ahead.remove().producerId());
        }
        if (batch.isControlBatch()) {
            aborting.remove(batch.producerId());
        }
        if (!batch.isTransactional()) {
            return null;
        }
        return !stable ? "undecided" : aborting.contains(batch.producerId()) ? "aborted" : "committed";
    }
}
