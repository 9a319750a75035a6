package io.tidemark.quorum.core;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.RackRule;
import io.tidemark.model.metadata.RackSettings;
import io.tidemark.model.metadata.TopicState;
import java.util.List;
import java.util.Map;

/**
 * The settings of a topic that decide the replicas and the first state of a new partition.
 *
 * @param minIsr the value of the topic or the cluster; null if neither has one
 * @param racks its {@code min.insync.racks}, or {@link RackRule#UNSET}
 * @param preferred its {@code preferred.leader.racks}
 */
record TopicWishes(String minIsr, int racks, List<String> preferred) {
    /** @param own the topic's legal settings; the cluster's defaults apply to the other keys */
    static TopicWishes of(ClusterImage image, Map<String, String> own) {
        String minIsr = value(image, own, ClusterImage.MIN_ISR_KEY);
        String preferred = own.get(RackSettings.PREFERRED);
        return new TopicWishes(
                minIsr,
                RackSettings.configured(image.level(), value(image, own, RackSettings.MIN), minIsr),
                preferred != null ? RackSettings.preferredIn(image, preferred) : RackSettings.preferred(image, ""));
    }

    private static String value(ClusterImage image, Map<String, String> own, String key) {
        return own.get(key) != null ? TopicConfigRules.stored(key, own.get(key)) : image.topicConfig("", key);
    }

    static TopicWishes of(ClusterImage image, TopicState topic) {
        return of(image, image.configs(ConfigResource.topic(topic.name())));
    }

    /** True if the commits of such a partition may count racks, so that an even spread over them matters (RK4, RK13). */
    boolean spreadsEvenly(int replicationFactor) {
        return racks == RackRule.UNSET ? replicationFactor >= 4 : racksFor(replicationFactor) > 1;
    }

    /** Returns the number of racks that a partition with that many replicas must be in. */
    int racksFor(int replicationFactor) {
        return racks == RackRule.UNSET ? 1 : Math.min(racks, replicationFactor);
    }
}
