package io.tidemark.quorum.core;

import io.tidemark.model.Check;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.DefaultReplicas;
import io.tidemark.model.metadata.NodeValues;
import java.util.Map;
import java.util.OptionalInt;

/**
 * Values that decisions depend on and that do not change while a controller runs.
 *
 * @param defaultPartitions partitions of a topic that is created without a number of them, 1 or more
 * @param defaultReplicationFactor replication factor of a topic that is created without one, 1 or more
 * @param maxPartitionsPerRequest partitions that one request may create (R7.80)
 * @param topicDeletion true if topics may be deleted (R7.81)
 * @param leaderIsolationFailover true if a leader that proposes an ISR of only itself loses the partition to another
 *     live member of the ISR, if there is one (B13)
 * @param file what this controller reports; null if it reports nothing, and the values above count as they are
 */
public record ControllerSettings(
        String clusterId,
        int defaultPartitions,
        int defaultReplicationFactor,
        int maxPartitionsPerRequest,
        boolean topicDeletion,
        boolean leaderIsolationFailover,
        File file) {
    public static final int MAX_PARTITIONS_PER_REQUEST = 10_000;

    /** The values of a controller's file that count for the whole cluster (R7.130). */
    public record File(int controllerId, Map<String, String> values) {}

    public ControllerSettings {
        Check.that(defaultPartitions >= 1, "default partitions below 1");
        Check.that(defaultReplicationFactor >= 1, "default replication factor below 1");
        Check.that(maxPartitionsPerRequest >= 1, "partitions per request below 1");
    }

    public ControllerSettings(
            String clusterId,
            int defaultPartitions,
            int defaultReplicationFactor,
            int maxPartitionsPerRequest,
            boolean topicDeletion,
            boolean leaderIsolationFailover) {
        this(
                clusterId,
                defaultPartitions,
                defaultReplicationFactor,
                maxPartitionsPerRequest,
                topicDeletion,
                leaderIsolationFailover,
                null);
    }

    public ControllerSettings(String clusterId, int defaultPartitions, int defaultReplicationFactor) {
        this(clusterId, defaultPartitions, defaultReplicationFactor, MAX_PARTITIONS_PER_REQUEST, true, false);
    }

    /** Returns the value that the controllers' files give the key; null if it counts as unset. */
    private String agreed(ClusterImage image, String key) {
        NodeValues all = NodeValues.ofControllers(image);
        return all.files().isEmpty() ? file.values().get(key) : all.value(key);
    }

    /** Returns the replicas of a topic whose creator names no number; empty if the {@link DefaultReplicas} apply. */
    OptionalInt chosenReplicas(ClusterImage image) {
        String value = file == null ? Integer.toString(defaultReplicationFactor) : agreed(image, DefaultReplicas.KEY);
        return value == null ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(value));
    }

    /** Returns the replicas that a topic gets now if its creator names no number. */
    int replicasIn(ClusterImage image) {
        return chosenReplicas(image).orElseGet(() -> DefaultReplicas.in(image));
    }

    /** False if the file of this controller or of another one forbids it. */
    boolean deletesTopicsIn(ClusterImage image) {
        return topicDeletion && !"false".equals(NodeValues.ofControllers(image).value("delete.topic.enable"));
    }
}
