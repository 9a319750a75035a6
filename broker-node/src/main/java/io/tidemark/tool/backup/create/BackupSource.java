package io.tidemark.tool.backup.create;

import io.tidemark.model.Cut;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** The cluster that a backup copies, apart from its batches. All calls block. */
public interface BackupSource {
    String clusterId() throws IOException;

    /** Returns the controllers' image, with at least this index. */
    ClusterImage image(long leastIndex) throws IOException;

    /**
     * Returns the cluster's value of each setting for a topic that does not set it (W13), through any of these topics.
     */
    Map<String, String> topicDefaults(List<String> topics) throws IOException;

    /** Returns the bytes of each leader's log, as far as the brokers answer. */
    Map<PartitionId, Long> logSizes(ClusterImage image) throws IOException;

    Cut cut() throws IOException;
}
