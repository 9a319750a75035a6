package io.tidemark.broker.core.replica;

/**
 * Computes the high watermark of a leader: the offset below which everything is committed (R3.1). Names in this package
 * call it the <i>mark</i> for short.
 *
 * <pre>
 *   leader end    |-----------------------------|          a replica that holds the mark is in the maximal ISR,
 *   holds, end    |--------------------|                   or keeps up and waits to join (R3.2)
 *   holds not     |-----------|
 *   high watermark                     ^                   frozen while |ISR| is below the min ISR (R3.7)
 * </pre>
 */
final class HighWatermark {
    /** Decides which followers the high watermark waits for. */
    interface Holders {
        boolean include(FollowerProgress follower, long nowMs);
    }

    private HighWatermark() {}

    /** The new high watermark: never below {@code current}, never above {@code leaderEnd}. */
    static long of(
            long current,
            long leaderEnd,
            boolean underMinIsr,
            Iterable<FollowerProgress> followers,
            Holders holders,
            long nowMs) {
        if (underMinIsr) {
            return current;
        }
        long mark = leaderEnd;
        for (FollowerProgress follower : followers) {
            if (follower.end() < mark && holders.include(follower, nowMs)) {
                // An unknown log end offset (-1) stops any advance (R3.3).
                mark = follower.end();
            }
        }
        return Math.max(current, mark);
    }
}
