package io.tidemark.tool.mirror;

import io.tidemark.common.client.Brokers;
import io.tidemark.common.client.TopicLayout;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.MirrorStatus;
import io.tidemark.model.metadata.MirrorView;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * One of the two clusters of a mirror, as the tool sees it. All calls block, and throw the KafkaException of a refusal.
 * The tool repeats a call that throws RetriableException. Any answer may come from a broker whose metadata lags.
 */
public interface MirrorCluster {
    /** Names an offset of a group: a committed one, or the start offset of a share group. */
    record Reader(String group, boolean share, TopicPartition partition) {}

    Brokers brokers();

    String clusterId() throws IOException;

    /** Returns all topics by name. */
    Map<String, TopicLayout> topics() throws IOException;

    /**
     * Returns the ids of the transactions that still have to write a marker to one of these topics, if the cluster
     * tells.
     */
    List<String> transactions(Set<String> topics) throws IOException;

    Map<Reader, Long> groupOffsets() throws IOException;

    void commit(Map<Reader, Long> offsets) throws IOException;

    /**
     * Returns the fence for this cluster as a source.
     *
     * @param seal the fence for a Tidemark of level 5
     * @param note the mirror's description of a fence that may be in force already, or empty
     */
    SourceFence fence(SourceFence seal, String note) throws IOException;

    // Only a Tidemark answers the remaining calls.

    void give(MirrorOrder order) throws IOException;

    MirrorView view() throws IOException;

    /**
     * Returns the status of a mirror, or null if the broker knows no such mirror.
     *
     * @param sync null for the progress of all partitions; otherwise a token that makes the mirror's driver read the
     *     source again
     */
    MirrorStatus status(String mirror, String sync) throws IOException;
}
