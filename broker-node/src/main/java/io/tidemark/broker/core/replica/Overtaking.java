package io.tidemark.broker.core.replica;

import io.tidemark.model.ProducerVerdict;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Keeps a later batch of a new producer from overtaking its first (R5.36). The first may have gone to the former
 * leader, or may have been refused here. Once a later one was appended, it would be out of order for good. Clients
 * retry their oldest batch first, so a batch that comes a second time has none before it.
 */
final class Overtaking {
    static final String SEND_AGAIN =
            "the leader does not know this producer, and an earlier batch may be on its way: send this one again";

    /** Clients refresh their metadata, and give up on a request, well within this time. */
    static final long POSSIBLE_FOR_MS = 600_000;

    /** These bound the memory. Further batches are appended at once. */
    static final int MOST_PRODUCERS = 1_000;

    private static final int MOST_BATCHES_EACH = 16;

    private record SentBack(long untilMs, Set<ProducerVerdict.Midway> batches) {}

    private final Map<Long, SentBack> byProducer = new HashMap<>();
    private long untilMs;

    /** @param nowMs the begin of the leader epoch */
    Overtaking(long nowMs) {
        untilMs = nowMs + POSSIBLE_FOR_MS;
    }

    /** The leader has refused a batch that its client will send again. */
    void refused(long nowMs) {
        untilMs = nowMs + POSSIBLE_FOR_MS;
    }

    /** Once a batch is sent back, so are the producer's next ones: they would overtake it. */
    boolean sendsBack(ProducerVerdict.Midway batch, long nowMs) {
        byProducer.values().removeIf(earlier -> earlier.untilMs() <= nowMs);
        SentBack earlier = byProducer.remove(batch.producerId());
        if (earlier == null && (nowMs >= untilMs || byProducer.size() >= MOST_PRODUCERS)) {
            return false;
        }
        Set<ProducerVerdict.Midway> batches = earlier == null ? new HashSet<>() : earlier.batches();
        if (batches.size() >= MOST_BATCHES_EACH || !batches.add(batch)) {
            return false;
        }
        byProducer.put(batch.producerId(), new SentBack(nowMs + POSSIBLE_FOR_MS, batches));
        return true;
    }
}
