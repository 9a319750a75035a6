package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.log.ProducerState.Batch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Remembers each producer's last batches from before a change of the leader, and those that it has retried, for some minutes
 * (R5.37).
 *
 * <p>The Java client limits its requests in flight for each connection, not for each partition. While it waits for the
 * answer of a leader that is paused or cut off, it sends any number of later batches to the new one. Its retry then finds
 * that the five batches of {@link ProducerState} have moved on, and would be refused until it expires, although the log
 * has it. The client also sends later batches behind a retry, so the same happens if that retry times out too. No snapshot
 * stores these batches.
 */
final class StrandedBatches {
    /** Enough for four changes of the leader within one wait. */
    private static final int MOST = 4 * ProducerState.WINDOW;

    /** More than the default delivery timeouts of the Java client and of librdkafka. */
    static final long KEPT_MS = 360_000;

    /** @param sinceMs the first search for expired producers that has met these batches; -1 before it */
    private record Kept(List<Batch> batches, long sinceMs) {}

    /** Null while it would be empty, as in most logs. */
    private Map<Long, Kept> byId;

    private int leaderEpoch = -1;

    /** The offset of the first batch with a producer id in the newest leader epoch. */
    private long epochStart;

    /** @param before the state of the batch's producer without that batch */
    void append(BatchHeader header, ProducerState before) {
        if (header.leaderEpoch() != leaderEpoch) {
            leaderEpoch = header.leaderEpoch();
            epochStart = header.baseOffset();
        }
        if (header.producerEpoch() != before.epoch()) {
            if (byId != null) {
                byId.remove(header.producerId());
            }
        } else if (before.endsBelow(epochStart)) {
            keep(header.producerId(), before.batches());
        }
    }

    void keep(long producerId, List<Batch> batches) {
        byId = byId == null ? new HashMap<>() : byId;
        List<Batch> all = new ArrayList<>(of(producerId));
        all.removeAll(batches);
        all.addAll(batches);
        byId.put(producerId, new Kept(List.copyOf(all.subList(Math.max(0, all.size() - MOST), all.size())), -1));
    }

    /** Returns the batches of the producer's present epoch. */
    List<Batch> of(long producerId) {
        Kept kept = byId == null ? null : byId.get(producerId);
        return kept == null ? List.of() : kept.batches;
    }

    /** Forgets the batches that no client waits for any more, and those of other producers than these. */
    void expire(long nowMs, Set<Long> producers) {
        if (byId != null) {
            byId.keySet().retainAll(producers);
            byId.replaceAll((id, kept) -> kept.sinceMs < 0 ? new Kept(kept.batches, nowMs) : kept);
            byId.values().removeIf(kept -> nowMs - kept.sinceMs >= KEPT_MS);
            byId = byId.isEmpty() ? null : byId;
        }
    }

    StrandedBatches copy() {
        StrandedBatches copy = new StrandedBatches();
        copy.byId = byId == null ? null : new HashMap<>(byId);
        copy.leaderEpoch = leaderEpoch;
        copy.epochStart = epochStart;
        return copy;
    }
}
