package io.tidemark.broker.latency;

/**
 * A {@link Cause} with the follower, directory, quota or client behind it. Slow time is added up by culprit.
 *
 * @param follower the broker that was awaited; -1 for other causes, or if it is not known
 * @param detail the data directory, the quota, the setting that delayed cold reads, or the client id; empty if the
 *     cause has none
 */
public record Culprit(Cause cause, int follower, String detail) {
    public Culprit(Cause cause, String detail) {
        this(cause, -1, detail);
    }
}
