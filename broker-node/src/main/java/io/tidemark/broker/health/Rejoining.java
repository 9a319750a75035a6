package io.tidemark.broker.health;

import io.tidemark.model.metadata.ClusterImage;

/**
 * Counts the replicas of a broker that are not back in their ISRs since its start. Once all were back, the count stays
 * 0: a probe must not take a broker from its clients because one follower lags. Thread-safe.
 */
public final class Rejoining {
    private final int brokerId;
    private volatile boolean complete;

    public Rejoining(int brokerId) {
        this.brokerId = brokerId;
    }

    /** @param image contains the registration of this process */
    public int missingIn(ClusterImage image) {
        if (complete) {
            return 0;
        }
        int missing = (int) image.partitionsOf(brokerId).stream()
                .filter(id -> image.topic(id.topicId()) != null)
                .map(image::partition)
                .filter(state ->
                        !state.isr().contains(brokerId) && !state.adding().contains(brokerId))
                .count();
        if (missing == 0) {
            complete = true;
        }
        return missing;
    }
}
