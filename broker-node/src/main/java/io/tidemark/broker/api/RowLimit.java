package io.tidemark.broker.api;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.TopicState;

/**
 * Bounds the partitions that a request or a session names by those that the cluster has (X21, X22). Handlers check it
 * so that a client cannot fill the heap with rows for partitions that do not exist.
 */
public final class RowLimit {
    /** A client may still name partitions that were deleted, or already know some that this broker does not. */
    private static final int SPARE_ROWS = 5_000;

    private RowLimit() {}

    public static boolean tooMany(long rows, ClusterImage cluster) {
        long beyond = rows - SPARE_ROWS;
        if (beyond <= 0) {
            return false;
        }
        // Followers fetch the hidden topics too.
        for (TopicState topic : cluster.allTopics()) {
            beyond -= topic.partitions().size();
        }
        return beyond > 0;
    }
}
