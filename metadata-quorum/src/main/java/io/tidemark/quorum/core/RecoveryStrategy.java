package io.tidemark.quorum.core;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The topic setting {@code unclean.recovery.strategy}: how far an election may go when no replica is known to have
 * every acknowledged record (B1).
 *
 * <pre>
 *   none         wait for an operator
 *   balanced     the best log, once every replica that may have committed records has reported (R7.73)
 *   aggressive   the best replica that is live now
 * </pre>
 *
 * The first of these that is set decides: the topic's strategy, the topic's {@code unclean.leader.election.enable}, the
 * cluster's strategy, the cluster's {@code unclean.leader.election.enable}. True means aggressive. False means the
 * cluster's strategy, but balanced if that is aggressive. The default is balanced.
 */
final class RecoveryStrategy {
    static final String KEY = "unclean.recovery.strategy";
    static final String UNCLEAN_KEY = "unclean.leader.election.enable";
    /** Ignores case, as every comparison of these values does. */
    static final Predicate<String> LEGAL = value -> mode(value) != null;

    private RecoveryStrategy() {}

    /** Returns the election mode of that partition (R7.35). */
    static LeaderElection.Mode of(ClusterImage image, PartitionId id) {
        LeaderElection.Mode mode = configured(image, id);
        return mode == LeaderElection.Mode.BALANCED ? LeaderElection.Mode.ALL_HEARD : mode;
    }

    /** Returns the election mode of a partition that waits for no further reports of outsiders. */
    static LeaderElection.Mode configured(ClusterImage image, PartitionId id) {
        Map<String, String> cluster = image.configs(ConfigResource.CLUSTER_DEFAULT);
        Map<String, String> topic =
                image.configs(ConfigResource.topic(image.anyTopic(id.topicId()).name()));
        LeaderElection.Mode own = mode(topic.get(KEY));
        if (own != null) {
            return own;
        }
        LeaderElection.Mode common = mode(cluster.get(KEY));
        String unclean = topic.get(UNCLEAN_KEY);
        if (unclean == null && common != null) {
            return common;
        }
        if ("true".equals(unclean == null ? cluster.get(UNCLEAN_KEY) : unclean)) {
            return LeaderElection.Mode.AGGRESSIVE;
        }
        return common == LeaderElection.Mode.ONLINE ? common : LeaderElection.Mode.BALANCED;
    }

    private static LeaderElection.Mode mode(String strategy) {
        if (strategy == null) {
            return null;
        }
        return switch (strategy.toLowerCase(Locale.ROOT)) {
            case "none" -> LeaderElection.Mode.ONLINE;
            case "balanced" -> LeaderElection.Mode.BALANCED;
            case "aggressive" -> LeaderElection.Mode.AGGRESSIVE;
            default -> null;
        };
    }
}
