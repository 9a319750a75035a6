package io.tidemark.quorum.core;

import io.tidemark.model.metadata.BrokerDefaults;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.Protection;
import io.tidemark.model.metadata.Tiering;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Checks changes to the settings of a topic with {@code deletion.protection}, on the active controller. Such a topic
 * cannot get a shorter retention or another cleanup policy, and loses its protection only by a request that changes
 * nothing else (R7.83).
 */
final class ProtectionRules {
    private ProtectionRules() {}

    /** Returns the settings that stay if a request replaces all, and does not name them. */
    static Map<String, String> kept(Map<String, String> before) {
        Map<String, String> kept = new TreeMap<>(Protection.isIn(before) ? before : Map.of());
        kept.keySet().removeIf(key -> !key.equals(Protection.KEY) && !Protection.PINNED.contains(key));
        return kept;
    }

    /**
     * Takes the broker's defaults out of {@code after}. If the topic becomes protected, they fill the values that it
     * lacks.
     */
    static void pin(ClusterImage image, Map<String, String> before, Map<String, String> after) {
        for (String key : Protection.PINNED) {
            String ofBroker = after.remove(Protection.DEFAULT_OF + key);
            if (Protection.isIn(after) && !Protection.isIn(before)) {
                after.computeIfAbsent(key, lacking -> before.getOrDefault(key, safestDefault(image, key, ofBroker)));
            }
        }
    }

    /** Returns the default that keeps most on any broker; null if it is unknown, or the brokers' policies differ. */
    private static String safestDefault(ClusterImage image, String key, String ofFile) {
        String brokerKey = BrokerDefaults.brokerKey(key);
        String ofCluster = image.configs(ConfigResource.CLUSTER_DEFAULT).getOrDefault(brokerKey, ofFile);
        List<String> values = image.brokers().values().stream()
                .map(broker -> image.configs(ConfigResource.broker(broker.id())).getOrDefault(brokerKey, ofCluster))
                .filter(Objects::nonNull)
                .map(value -> TopicConfigRules.stored(key, value))
                .distinct()
                .toList();
        if (key.equals("cleanup.policy")) {
            return values.size() == 1 ? values.get(0) : null;
        }
        return values.stream()
                .max(Comparator.comparingLong(ProtectionRules::limit))
                .orElse(null);
    }

    /** Returns null if the change is allowed. All values are legal; {@code before} is empty for a new topic. */
    static Problem problem(ClusterImage image, String topic, Map<String, String> before, Map<String, String> after) {
        if (Protection.isIn(before)) {
            String deed = forbidden(before, after);
            return deed == null ? null : new Problem(ErrorCode.POLICY_VIOLATION, Protection.refusal(topic, deed));
        }
        return Protection.isIn(after) && !after.keySet().containsAll(Protection.PINNED)
                ? new Problem(
                        ErrorCode.INVALID_CONFIG, "to protect the topic " + topic + ", also set " + Protection.PINNED)
                : null;
    }

    private static String forbidden(Map<String, String> before, Map<String, String> after) {
        if (!Protection.isIn(after)) {
            Map<String, String> rest = new TreeMap<>(after);
            rest.put(Protection.KEY, before.get(Protection.KEY));
            return rest.equals(before) ? null : "lose its protection together with another change";
        } else if (Tiering.turnsOff(before, after)) {
            return "turn the cold tier off";
        }
        for (String key : Protection.PINNED) {
            if (!after.containsKey(key)) {
                return "return to the default of " + key;
            } else if (key.equals("cleanup.policy")) {
                if (!TopicConfigRules.items(after.get(key)).equals(TopicConfigRules.items(before.get(key)))) {
                    return "get another " + key;
                }
            } else if (limit(after.get(key)) < limit(before.get(key))) {
                return "get a " + key + " that keeps less than " + before.get(key);
            }
        }
        return null;
    }

    /** A negative retention has no limit. */
    private static long limit(String retention) {
        long value = Long.parseLong(retention);
        return value < 0 ? Long.MAX_VALUE : value;
    }
}
