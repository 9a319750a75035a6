package io.tidemark.broker.storage.compaction;

import io.tidemark.broker.storage.io.AbortedTransaction;
import io.tidemark.broker.storage.log.BatchHeader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Recognizes the batches of aborted transactions in one segment (G1.13). */
final class AbortedBatches {
    /** For each producer the marker offsets of its aborted transactions, by their first offsets. */
    private final Map<Long, NavigableMap<Long, Long>> byProducer = new HashMap<>();

    AbortedBatches(List<AbortedTransaction> transactions) {
        for (AbortedTransaction one : transactions) {
            byProducer
                    .computeIfAbsent(one.producerId(), id -> new TreeMap<>())
                    .put(one.firstOffset(), one.markerOffset());
        }
    }

    boolean contains(BatchHeader batch) {
        if (!batch.isTransactional() || batch.isControl()) {
            return false;
        }
        NavigableMap<Long, Long> ofProducer = byProducer.get(batch.producerId());
        Map.Entry<Long, Long> last = ofProducer == null ? null : ofProducer.floorEntry(batch.lastOffset());
        return last != null && batch.baseOffset() < last.getValue();
    }
}
