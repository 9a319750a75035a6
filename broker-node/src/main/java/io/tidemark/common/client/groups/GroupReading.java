package io.tidemark.common.client.groups;

import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/**
 * The offsets of the groups of a cluster.
 *
 * @param problems the groups and brokers that are missing, each as "offsets of group a: reason" or "groups of broker 1:
 *     reason"
 */
public record GroupReading(List<Group> groups, List<String> problems) {
    /** @param offsets the committed offsets, or the start offsets of a share group */
    public record Group(String id, boolean share, List<Offset> offsets) {}

    /**
     * @param lag the records that a share group has yet to finish; negative if the cluster does not tell
     * @param error the other values mean nothing unless this is NONE
     */
    public record Offset(
            TopicPartition partition, long offset, int leaderEpoch, String metadata, long lag, Errors error) {}
}
