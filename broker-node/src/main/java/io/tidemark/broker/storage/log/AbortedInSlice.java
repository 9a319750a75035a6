package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.AbortedTransaction;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Recognizes the batches of aborted transactions in one read of a log. A consumer does that itself; share groups and
 * the measurement of lag need it in the broker.
 */
public final class AbortedInSlice {
    private final Map<Long, List<AbortedTransaction>> byProducer;

    public AbortedInSlice(List<AbortedTransaction> aborted) {
        this.byProducer = aborted.isEmpty()
                ? Map.of()
                : aborted.stream().collect(Collectors.groupingBy(AbortedTransaction::producerId));
    }

    /** False for a marker, an aborted batch, and one that compaction has emptied. */
    public boolean leavesRecordsIn(BatchHeader header) {
        return !header.isControl() && header.count() > 0 && !isAborted(header);
    }

    private boolean isAborted(BatchHeader header) {
        return header.isTransactional()
                && byProducer.getOrDefault(header.producerId(), List.of()).stream()
                        .anyMatch(aborted -> aborted.firstOffset() <= header.lastOffset()
                                && header.lastOffset() < aborted.markerOffset());
    }
}
