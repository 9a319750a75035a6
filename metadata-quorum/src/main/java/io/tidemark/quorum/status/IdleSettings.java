package io.tidemark.quorum.status;

import io.tidemark.config.Key;
import io.tidemark.config.Keys;
import io.tidemark.config.TopicKeys;
import io.tidemark.model.WholeNumbers;
import io.tidemark.model.metadata.BrokerDefaults;
import io.tidemark.model.metadata.BrokerKeys;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Finds the stored settings that have no effect. As in Kafka, requests may set keys that nobody reads, and a controller
 * of an earlier version has stored any value under a key that it did not know.
 */
final class IdleSettings {
    private static final int NAMED = 3;

    private IdleSettings() {}

    /**
     * Returns a sentence for each such setting. Resources of one kind share it.
     *
     * @param readable accepts the resources whose settings the reader may see
     */
    static List<String> warnings(ClusterImage image, Predicate<ConfigResource> readable) {
        Map<String, TreeSet<String>> owners = new TreeMap<>();
        image.configs()
                .forEach((resource, settings) -> settings.forEach((key, value) -> {
                    String reason = switch (resource.type()) {
                        case BROKER -> ofBrokers(resource, key, value);
                        case TOPIC -> ofTopic(key, value);
                        case GROUP, CLIENT_METRICS, FILE -> null;
                    };
                    if (reason != null && readable.test(resource)) {
                        owners.computeIfAbsent(key + " has no effect: " + reason, any -> new TreeSet<>())
                                .add(name(resource));
                    }
                }));
        List<String> warnings = new ArrayList<>();
        owners.forEach((finding, names) -> warnings.add("the setting " + finding + "; change or delete it with"
                + " kafka-configs for "
                + String.join(", ", names.stream().limit(NAMED).toList())
                + (names.size() > NAMED ? " and " + (names.size() - NAMED) + " more" : "")));
        return warnings;
    }

    private static String name(ConfigResource resource) {
        if (resource.type() == ConfigResource.Type.TOPIC) {
            return "topic " + resource.name();
        }
        return resource.name().isEmpty() ? "the cluster (--broker-defaults)" : "broker " + resource.name();
    }

    /** The value of an unknown key may be a secret, so no reason repeats it. */
    private static String ofBrokers(ConfigResource resource, String key, String value) {
        String topicKey = BrokerDefaults.topicKey(key);
        if (topicKey == null && !BrokerKeys.contains(key)) {
            return BrokerKeys.unknown(key)
                    ? "no node knows the key"
                    : BrokerKeys.withoutEffect(key)
                            ? "Tidemark does not use this key of Kafka"
                            : "a node reads this key only from its file";
        } else if (BrokerKeys.forAllAlike(key) && !resource.equals(ConfigResource.CLUSTER_DEFAULT)) {
            return "only the whole cluster can have this key";
        } else if (!(topicKey == null ? BrokerKeys.legal(key, value) : isInRange(Keys.get(key), value))) {
            return "'" + value + "' is not a valid value";
        }
        return topicKey == null ? null : ofTopic(topicKey, value);
    }

    /**
     * All versions have checked the defaults that are no whole numbers. As in Kafka, a limit of size may be any number.
     */
    private static boolean isInRange(Key key, String value) {
        return key.range() == null
                || key.name().equals("log.retention.bytes")
                || WholeNumbers.between(key.range().min(), key.range().max()).test(value);
    }

    private static String ofTopic(String key, String value) {
        String about = TopicKeys.documentation(key);
        if (about == null || !about.startsWith(TopicKeys.NO_EFFECT)) {
            return null;
        }
        // Tools copy all settings of a topic, also those with their defaults.
        boolean usual = BrokerDefaults.brokerKey(key) == null
                ? List.of("false", "-1", "-2").contains(value)
                : value.equals(BrokerDefaults.standard(key));
        return usual ? null : about.substring(TopicKeys.NO_EFFECT.length(), about.length() - 1);
    }
}
