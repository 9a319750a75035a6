package io.tidemark.broker.api.admin;

import io.tidemark.broker.api.admin.TopicConfigs.Origin;
import io.tidemark.broker.coordinator.group.GroupSettings;
import io.tidemark.config.DiskConfig;
import io.tidemark.config.KafkaKeys;
import io.tidemark.config.Key;
import io.tidemark.config.KeyValues;
import io.tidemark.config.SecurityKeys;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/**
 * Returns the configuration of this broker with the source of each value: a request for this broker, a request for all
 * brokers, this broker's file, or the default.
 */
final class BrokerConfigs {
    private final int brokerId;
    private final Map<String, String> given;
    private final Map<String, String> standards = new TreeMap<>();
    private final Map<String, Key> keys = new LinkedHashMap<>();

    BrokerConfigs(int brokerId, KeyValues file) {
        this.brokerId = brokerId;
        this.given = file.given();
        file.keys().forEach(key -> keys.put(key.name(), key));
        GroupSettings.keys().forEach(key -> keys.put(key.name(), key));
        for (Key key : keys.values()) {
            if (file.standard(key) != null && !key.name().equals(DiskConfig.MOVE_RATE)) {
                standards.put(key.name(), file.standard(key));
            }
        }
    }

    /**
     * @param key null for an unknown key that a request has set
     * @param origins the effective value first; empty if the key has no value
     */
    record Value(String name, Key key, List<Origin> origins) {
        /** True if the value must not be shown. The value of an unknown key may be a secret. */
        boolean hidden() {
            return key == null || key.sensitive();
        }

        boolean readOnly() {
            return key == null || !key.dynamic();
        }
    }

    /** Returns all keys of this broker, ordered by name. */
    List<Value> ofThisBroker(ClusterImage image) {
        Map<String, String> own = image.configs(ConfigResource.broker(brokerId));
        Map<String, String> common = image.configs(ConfigResource.CLUSTER_DEFAULT);
        Set<String> names = new TreeSet<>(keys.keySet());
        given.keySet().stream()
                .filter(name -> SecurityKeys.find(name).isPresent())
                .forEach(names::add);
        // As in Kafka, a client finds the passwords of TLS with the value null, also where they are not set.
        names.addAll(List.of("ssl.key.password", "ssl.keystore.password", "ssl.truststore.password"));
        names.addAll(own.keySet());
        names.addAll(common.keySet());
        List<Value> values = new ArrayList<>();
        for (String name : names) {
            List<Origin> origins = setByRequests(name, image);
            List<String> units = units(name);
            add(origins, units, applied(name, image), ConfigSource.STATIC_BROKER_CONFIG);
            add(origins, units, standards, ConfigSource.DEFAULT_CONFIG);
            // As in Kafka, a value in another unit is listed after the key's own value but does not replace it.
            while (!origins.isEmpty() && !origins.get(0).key().equals(name)) {
                origins.remove(0);
            }
            // Kafka lists a throttle only if it is set. The two of replication stay, because a release has listed them.
            if (!origins.isEmpty() || !name.equals(DiskConfig.MOVE_RATE)) {
                values.add(new Value(name, key(name), origins));
            }
        }
        return values;
    }

    /** Returns this broker's file, or only the value that replaces its own for that key. */
    private Map<String, String> applied(String name, ClusterImage image) {
        Key key = keys.get(name);
        String ofTopics = key == null ? null : key.topicKey();
        Optional<String> safest = image.brokerFiles().safest().get(ofTopics == null ? name : ofTopics);
        return safest == null
                ? given
                : safest.map(value -> Map.of(units(name).get(0), value)).orElse(Map.of());
    }

    /** Returns the values that requests have set for all brokers, ordered by name. */
    List<Value> ofAllBrokers(ClusterImage image) {
        List<Value> values = new ArrayList<>();
        new TreeMap<>(image.configs(ConfigResource.CLUSTER_DEFAULT))
                .forEach((name, value) -> values.add(new Value(
                        name,
                        key(name),
                        List.of(new Origin(name, value, ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG)))));
        return values;
    }

    /** Returns the values of one key that requests have set for this broker and for all, the effective one first. */
    List<Origin> setByRequests(String name, ClusterImage image) {
        List<Origin> origins = new ArrayList<>();
        List<String> units = units(name);
        add(origins, units, image.configs(ConfigResource.broker(brokerId)), ConfigSource.DYNAMIC_BROKER_CONFIG);
        add(origins, units, image.configs(ConfigResource.CLUSTER_DEFAULT), ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);
        return origins;
    }

    private Key key(String name) {
        Key known = keys.get(name);
        return known != null
                ? known
                : SecurityKeys.find(name)
                        .or(() -> KafkaKeys.withoutEffect(name))
                        .orElse(null);
    }

    /**
     * Returns the keys for the same setting in different units, the finest first, such as log.retention.ms and
     * log.retention.hours.
     */
    private List<String> units(String name) {
        Key key = keys.get(name);
        if (key == null || key.topicKey() == null) {
            return List.of(name);
        }
        return keys.values().stream()
                .filter(other -> key.topicKey().equals(other.topicKey()))
                .map(Key::name)
                .toList();
    }

    private static void add(List<Origin> origins, List<String> names, Map<String, String> values, ConfigSource source) {
        for (String name : names) {
            if (values.containsKey(name)) {
                origins.add(new Origin(name, values.get(name), source));
            }
        }
    }
}
