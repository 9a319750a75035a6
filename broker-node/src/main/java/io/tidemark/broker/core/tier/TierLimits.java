package io.tidemark.broker.core.tier;

/**
 * The times and sizes of a broker's work for the tier.
 *
 * @param tickMs the time between two commands with commits
 * @param lookMs the time between two checks of a partition that has nothing to do
 * @param retryMs the pause after a failure
 * @param sweepMs the time between two sweeps, and until the last one of an erased topic
 * @param rounds most partitions that upload or sweep at a time
 * @param deletions most deletions at a time
 * @param roundSegments most segments in one round
 * @param roundBytes a round takes no further segment once it has this size
 * @param memoryBytes most bytes of all objects that are being built, uploaded or checked
 * @param bytesPerSecond the quota for uploads, unless the metadata has one
 */
public record TierLimits(
        long tickMs,
        long lookMs,
        long retryMs,
        long sweepMs,
        int rounds,
        int deletions,
        int roundSegments,
        long roundBytes,
        long memoryBytes,
        long bytesPerSecond) {}
