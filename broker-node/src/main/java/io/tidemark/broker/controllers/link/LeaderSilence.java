package io.tidemark.broker.controllers.link;

import io.tidemark.model.MonoTime;

/**
 * Measures how long the current controller has left heartbeats unanswered. Time by which this broker itself was late
 * does not count: the answer may have arrived and not been read yet (B5). Times are monotonic.
 *
 * <p>Not thread-safe.
 */
final class LeaderSilence {
    private final long intervalMs;
    private MonoTime lastBeat;
    /** When the first unanswered heartbeat was sent; null if all are answered. */
    private MonoTime since;

    /** @param intervalMs how often {@link #beat} is called */
    LeaderSilence(long intervalMs) {
        this.intervalMs = intervalMs;
    }

    /**
     * Called when a regular heartbeat is sent. Returns true if the two before it are unanswered: other controllers may
     * know another leader.
     */
    boolean beat(MonoTime now) {
        long late = lastBeat == null ? 0 : Math.max(0, now.since(lastBeat) - intervalMs);
        lastBeat = now;
        if (since == null) {
            since = now;
            return false;
        }
        since = since.plus(late);
        return now.since(since) > intervalMs + intervalMs / 2;
    }

    /** Called when the active controller has answered. */
    void answered() {
        since = null;
    }
}
