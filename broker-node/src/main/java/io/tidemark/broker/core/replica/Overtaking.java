package io.tidemark.broker.core.replica;

import io.tidemark.model.ProducerVerdict;
import java.util.HashSet;
import java.util.Set;

/**
 * Keeps a later batch of a new producer from overtaking its first (R5.36). The first may have gone to the former leader,
 * or may have been refused here. Once a later one was appended, it would be out of order for good. Clients retry their
 * oldest batch first, so a batch that comes a second time has none before it.
 */
final class Overtaking {
    static final String SEND_AGAIN =
            "the leader does not know this producer, and an earlier batch may be on its way: send this one again";

    /** Clients refresh their metadata, and give up on a request, well within this time. */
    static final long POSSIBLE_FOR_MS = 600_000;

    /** Bounds the memory. Further batches are appended at once. */
    static final int MOST_BATCHES = 1_000;

    private final Set<ProducerVerdict.Midway> sentBack = new HashSet<>();
    private long untilMs;

    /** @param nowMs the begin of the leader epoch */
    Overtaking(long nowMs) {
        untilMs = nowMs + POSSIBLE_FOR_MS;
    }

    /** The leader has refused a batch that its client will send again. */
    void refused(long nowMs) {
        if (nowMs >= untilMs) {
            sentBack.clear();
        }
        untilMs = nowMs + POSSIBLE_FOR_MS;
    }

    boolean sendsBack(ProducerVerdict.Midway batch, long nowMs) {
        return !sentBack.remove(batch) && nowMs < untilMs && sentBack.size() < MOST_BATCHES && sentBack.add(batch);
    }
}
