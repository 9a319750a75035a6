package io.tidemark.model.metadata;

import io.tidemark.config.Keys;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Tells which of a topic's two times of deletion nobody has set. Deletion by such a time spares new and unread records
 * (G2.20), whereas a time that is set counts as in Kafka.
 *
 * @param retention true if the topic deletes records by an unset {@code retention.ms}
 * @param tombstones true if it is compacted with an unset {@code delete.retention.ms}
 */
public record UnsetTimes(boolean retention, boolean tombstones) {
    public static final UnsetTimes NONE = new UnsetTimes(false, false);
    public static final String RETENTION = "retention.ms";
    public static final String TOMBSTONES = "delete.retention.ms";

    private static final Map<String, String> STANDARD = Map.of(
            RETENTION,
            Long.toString(TimeUnit.HOURS.toMillis(
                    Long.parseLong(Keys.get("log.retention.hours").standard()))),
            TOMBSTONES,
            BrokerDefaults.standard(TOMBSTONES));

    /** Returns the times that these settings lack, which have the keys of topics. */
    public static UnsetTimes in(Map<String, String> settings) {
        return new UnsetTimes(!settings.containsKey(RETENTION), !settings.containsKey(TOMBSTONES));
    }

    /**
     * Returns the unset times of a topic on a broker whose file lacks these. Protection writes the retention into a topic
     * (R7.83), and a mirror the time of its source's tombstones (M20); a standard value of theirs is no user's choice.
     */
    public UnsetTimes of(ClusterImage image, String topic, int brokerId, String cleanupPolicy) {
        TopicState state = image.topic(topic);
        boolean mirrored = state != null
                && state.partition(0) != null
                && state.partition(0).copy().mirrored();
        boolean pinned = Protection.hasPinned(image.configs(ConfigResource.topic(topic)));
        return new UnsetTimes(
                cleanupPolicy.contains("delete") && isUnset(image, topic, brokerId, RETENTION, pinned),
                cleanupPolicy.contains("compact") && isUnset(image, topic, brokerId, TOMBSTONES, mirrored));
    }

    private boolean isUnset(ClusterImage image, String topic, int brokerId, String key, boolean written) {
        String own = image.configs(ConfigResource.topic(topic)).get(key);
        if (own != null) {
            return written && own.equals(STANDARD.get(key));
        }
        String brokerKey = BrokerDefaults.brokerKey(key);
        if (image.configs(ConfigResource.CLUSTER_DEFAULT).containsKey(brokerKey)
                || image.configs(ConfigResource.broker(brokerId)).containsKey(brokerKey)) {
            return false;
        }
        Optional<String> ofAllFiles = image.brokerFiles().safest().get(key);
        if (ofAllFiles == null) {
            return key.equals(RETENTION) ? retention : tombstones;
        }
        // A longer time in some files applies, but it must not take the wait away from the files without one (R7.131).
        return !ofAllFiles.equals(Optional.of("-1"))
                && image.brokerFiles().all().votes(key).stream().anyMatch(Objects::isNull);
    }

    /**
     * True if a copy of a topic must not get this default of its former cluster as a setting of its own: nobody may have
     * set it, and the default {@code here} keeps as much.
     */
    public static boolean staysUnset(String key, String value, String here) {
        return value.equals(STANDARD.get(key)) && here != null && !ClusterDefaults.keepsMore(key, value, here);
    }
}
