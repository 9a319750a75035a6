package io.tidemark.broker.storage.compaction;

import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.ProducerState;
import io.tidemark.broker.storage.log.ProducerStates;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;

/**
 * Tells {@link Sieve} which batches must keep their headers through compaction. A log that has lost its index rebuilds
 * the state of its unexpired producers from them (G1.14).
 */
final class NeededBatches {
    private final Map<Long, ProducerState> producers = new HashMap<>();

    /** @param atEnd the producers at the end of the round; their later batches may still be truncated */
    NeededBatches(ProducerStates atEnd, LongPredicate known) {
        atEnd.forEach((id, state) -> {
            if (known.test(id)) {
                producers.put(id, state);
            }
        });
    }

    /** True for one of the last five batches of a producer, and for a marker that is its last batch. */
    boolean contains(BatchHeader batch) {
        ProducerState state = batch.hasProducerId() ? producers.get(batch.producerId()) : null;
        if (state == null) {
            return false;
        }
        List<ProducerState.Batch> last = state.batches();
        if (batch.isControl()) {
            return batch.producerEpoch() == state.epoch()
                    && batch.maxTimestamp() == state.lastTimestamp()
                    && (last.isEmpty() || last.getLast().lastOffset() < batch.baseOffset());
        }
        for (int i = 0; i < last.size(); i++) {
            if (last.get(i).firstOffset() == batch.baseOffset()) {
                return true;
            }
        }
        return false;
    }
}
