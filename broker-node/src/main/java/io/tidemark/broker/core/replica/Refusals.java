package io.tidemark.broker.core.replica;

import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.QuorumCommand;
import java.util.HashMap;
import java.util.Map;

/**
 * Remembers what the controllers refused in one leader epoch: the last refusal (B11), and which joiners must not be
 * proposed again yet (O21).
 */
final class Refusals {
    /** For each refused joiner, the time before which it is not proposed again; monotonic milliseconds. */
    private final Map<Integer, Long> untilMs = new HashMap<>();

    private QuorumCommand.IsrProposal lastRequest;
    private ErrorCode lastError;
    private long lastMs;

    void noted(QuorumCommand.IsrProposal request, ErrorCode error, long nowMs) {
        lastRequest = request;
        lastError = error;
        lastMs = nowMs;
    }

    void bar(int joiner, long until) {
        untilMs.put(joiner, until);
    }

    /** The eligibility of brokers may have changed: every joiner may be proposed again. */
    void clear() {
        untilMs.clear();
    }

    boolean bars(int joiner, long nowMs) {
        return untilMs.getOrDefault(joiner, FollowerProgress.NEVER) > nowMs;
    }

    /** Milliseconds until the joiner may be proposed again; 0 if it may be now. */
    long barredForMs(int joiner, long nowMs) {
        return Math.max(0, untilMs.getOrDefault(joiner, FollowerProgress.NEVER) - nowMs);
    }

    /**
     * The earliest moment after {@code nowMs} at which a refused joiner may be proposed again; {@link Long#MAX_VALUE}
     * if none.
     */
    long nextMs(long nowMs) {
        long next = Long.MAX_VALUE;
        for (long until : untilMs.values()) {
            if (until > nowMs) {
                next = Math.min(next, until);
            }
        }
        return next;
    }

    /** The last refusal; null if there was none. */
    Explanation.Refusal last(long nowMs) {
        return lastRequest == null
                ? null
                : new Explanation.Refusal(
                        lastError, Proposal.members(lastRequest), lastRequest.reason(), nowMs - lastMs);
    }
}
