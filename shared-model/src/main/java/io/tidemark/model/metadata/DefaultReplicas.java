package io.tidemark.model.metadata;

import java.util.Map;

/** The numbers of replicas and the min ISR of topics for which nobody has set them (R7.133). */
public final class DefaultReplicas {
    public static final String KEY = "default.replication.factor";

    /** The keys for the replicas of the internal topics, by topic. */
    public static final Map<String, String> KEYS_OF_INTERNAL = Map.of(
            "__consumer_offsets", "offsets.topic.replication.factor",
            "__transaction_state", "transaction.state.log.replication.factor",
            "__share_group_state", "share.coordinator.state.topic.replication.factor");

    /** The keys for the min ISR of those internal topics that have one, by topic. */
    public static final Map<String, String> MIN_ISR_KEYS_OF_INTERNAL = Map.of(
            "__transaction_state", "transaction.state.log.min.isr",
            "__share_group_state", "share.coordinator.state.topic.min.isr");

    /** The replicas that a topic gets once there are enough brokers. */
    public static final int FULL = 3;

    private DefaultReplicas() {}

    /** Returns the replicas of a new topic. */
    public static int in(ClusterImage image) {
        return allowed(image, FULL);
    }

    /** Returns that many replicas, or one for each broker that takes new ones. Brokers that are down count, and retiring ones do not. */
    public static int allowed(ClusterImage image, int wanted) {
        long brokers = image.brokers().keySet().stream()
                .filter(id -> !image.disks().isCordoned(id) && !image.retiring().contains(id))
                .count();
        return (int) Math.max(1, Math.min(wanted, brokers));
    }

    /** Returns the min ISR at that metadata level, for a partition with that many replicas. */
    public static int minIsr(int level, int replicas) {
        return level >= MetadataLevel.SAFE_REPLICAS && replicas >= FULL ? 2 : 1;
    }
}
