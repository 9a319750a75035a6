package io.tidemark.broker.partition.loop;

import java.util.List;

/**
 * Tells the partitions of one loop for how long slow writes have held up any loop of the broker (B25). Writes of several loops
 * overlap, and their common time counts once. Called on that loop only.
 */
final class SlowWrites {
    private final PartitionLoop loop;

    /** The time that the partitions do not know of yet. */
    private long unreportedMs;

    /** The end of the last write that was counted. */
    private long countedUntilMs = Long.MIN_VALUE;

    SlowWrites(PartitionLoop loop) {
        this.loop = loop;
    }

    void count(long tookMs, long endMs) {
        if (endMs > countedUntilMs) {
            if (unreportedMs == 0) {
                loop.post(this::report);
            }
            unreportedMs += endMs - Math.max(endMs - tookMs, countedUntilMs);
            countedUntilMs = endMs;
        }
    }

    private void report() {
        long totalMs = unreportedMs;
        unreportedMs = 0;
        List.copyOf(loop.hosts()).forEach(host -> host.loopStood(totalMs));
    }
}
