package io.tidemark.broker.controllers.link;

import io.tidemark.model.MonoTime;

/**
 * Computes how long to wait for a controller: the usual timeout, or twice the time that answers have taken lately. Only
 * answers prolong it. So slow controllers get the time that they need, and a paused or lost one gets no more than usual
 * (B5).
 *
 * <p>Not thread-safe.
 */
final class AdaptiveTimeout {
    static final long LONGEST_MS = 20_000;

    /** A slow answer counts for this long after the timeout that it leads to; enough to ask the other controllers. */
    static final long MEMORY_MS = 10_000;

    private final long usualMs;
    /** The timeout that applies until {@link #prolongedUntil}. */
    private long prolongedMs;
    /** Null before the first slow answer. */
    private MonoTime prolongedUntil;
    /** The time at which the latest successful request was sent. */
    private MonoTime progress = new MonoTime(Long.MIN_VALUE);

    AdaptiveTimeout(long usualMs) {
        this.usualMs = usualMs;
    }

    long timeoutMs(MonoTime now) {
        return prolongedUntil != null && now.compareTo(prolongedUntil) < 0 ? prolongedMs : usualMs;
    }

    /** Called when a request has succeeded, at any controller. */
    void succeeded(MonoTime sent) {
        if (sent.compareTo(progress) > 0) {
            progress = sent;
        }
    }

    /** An answer does not count if a later request has succeeded before it: waiting for it would not have paid. */
    void answered(MonoTime sent, MonoTime now) {
        long neededMs = Math.min(2 * now.since(sent), LONGEST_MS);
        if (sent.compareTo(progress) >= 0 && neededMs >= timeoutMs(now)) {
            prolongedMs = neededMs;
            prolongedUntil = now.plus(neededMs + MEMORY_MS);
        }
    }
}
