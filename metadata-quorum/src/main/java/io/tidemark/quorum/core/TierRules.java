package io.tidemark.quorum.core;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.Tiering;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Checks whether a topic may turn the cold tier on or off. Turning it off deletes records, so the controller does not rely
 * on the checks of a broker, whose metadata may be old (H14).
 */
final class TierRules {
    private static final String POLICY = "cleanup.policy";

    private TierRules() {}

    /** Returns null if the change is allowed. All values are legal; {@code before} is empty for a new topic. */
    static Problem problem(ClusterImage image, String topic, Map<String, String> before, Map<String, String> after) {
        String wrong = null;
        if (Tiering.isIn(after)) {
            wrong = PartitionGrowth.INTERNAL.contains(topic)
                    ? "the internal topic " + topic
                            + " cannot be tiered, because its coordinator must not wait for the store"
                    : null;
        } else if (Tiering.isIn(before) && compacted(image, topic, after)) {
            wrong = Tiering.refusalOfCompacted(topic);
        } else if (Tiering.isIn(before) && !Boolean.parseBoolean(after.get(Tiering.DELETE_ON_DISABLE))) {
            wrong = "without the tier, the topic " + topic + " loses the records that only the store has; also set "
                    + Tiering.DELETE_ON_DISABLE + "=true, or only stop the uploads with " + Tiering.COPY_DISABLE
                    + "=true";
        }
        return wrong == null ? null : new Problem(ErrorCode.INVALID_CONFIG, wrong);
    }

    /** True if any broker compacts the topic by a setting in the metadata, or if the change asks for compaction. */
    private static boolean compacted(ClusterImage image, String topic, Map<String, String> after) {
        return Stream.concat(
                        Stream.of(after.get(POLICY)),
                        image.brokers().keySet().stream().map(broker -> image.topicConfig(topic, POLICY, broker)))
                .anyMatch(policy -> policy != null && policy.contains("compact"));
    }
}
