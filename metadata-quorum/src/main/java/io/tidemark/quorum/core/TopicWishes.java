package io.tidemark.quorum.core;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.RackSettings;
import io.tidemark.model.metadata.TopicState;
import java.util.List;
import java.util.Map;

/**
 * The settings of a topic that decide the replicas and the first state of a new partition.
 *
 * @param minIsr the value of the topic or the cluster; null if neither has one
 * @param racks its {@code min.insync.racks}
 * @param preferred its {@code preferred.leader.racks}
 */
record TopicWishes(String minIsr, int racks, List<String> preferred) {
    /** @param own the topic's legal settings; the cluster's defaults apply to the other keys */
    static TopicWishes of(ClusterImage image, Map<String, String> own) {
        String minIsr = own.get(ClusterImage.MIN_ISR_KEY);
        String preferred = own.get(RackSettings.PREFERRED);
        return new TopicWishes(
                minIsr != null
                        ? TopicConfigRules.stored(ClusterImage.MIN_ISR_KEY, minIsr)
                        : image.configs(ConfigResource.CLUSTER_DEFAULT).get(ClusterImage.MIN_ISR_KEY),
                RackChecks.min(image, own),
                preferred != null ? RackSettings.preferred(preferred) : RackSettings.preferred(image, ""));
    }

    static TopicWishes of(ClusterImage image, TopicState topic) {
        return of(image, image.configs(ConfigResource.topic(topic.name())));
    }

    /** Returns the number of racks that a partition with that many replicas must be in. */
    int racksFor(int replicationFactor) {
        return Math.min(racks, replicationFactor);
    }
}
