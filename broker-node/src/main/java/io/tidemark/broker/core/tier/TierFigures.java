package io.tidemark.broker.core.tier;

/**
 * The counters of a broker's uploads and deletions since its start.
 *
 * @param storeProblem the oldest problem with the store that any partition has; null if none has one
 * @param queued the partitions that wait for their turn to upload or sweep
 * @param throttledMs the time for which the quota has held uploads back
 */
public record TierFigures(
        TierStatus.Problem storeProblem,
        long copyRequests,
        long copyErrors,
        long copyBytes,
        long deleteRequests,
        long deleteErrors,
        int queued,
        long throttledMs) {

    public static final TierFigures NONE = new TierFigures(null, 0, 0, 0, 0, 0, 0, 0);
}
