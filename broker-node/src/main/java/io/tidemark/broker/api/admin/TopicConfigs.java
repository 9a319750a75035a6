package io.tidemark.broker.api.admin;

import com.google.common.collect.Maps;
import io.tidemark.common.defaults.TopicChecks;
import io.tidemark.common.defaults.TopicTerms;
import io.tidemark.config.TierConfig;
import io.tidemark.config.TopicKeys;
import io.tidemark.model.metadata.BrokerDefaults;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterDefaults;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.DefaultReplicas;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.Protection;
import io.tidemark.model.metadata.Tiering;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.server.config.ConfigSynonym;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;
import org.apache.kafka.storage.internals.log.LogConfig;

/**
 * Adapts Kafka's log configuration classes: the configuration keys of topics with Kafka's types, defaults and rules,
 * and the source of each effective value. The sources are, in this order: the topic, a request for this broker, the
 * cluster-wide default, this broker's file or the safest of all files, and the default.
 */
public final class TopicConfigs {
    private static final String POLICY = TopicConfig.CLEANUP_POLICY_CONFIG;

    private final int brokerId;
    private final Map<String, String> brokerConfig;
    private final Map<String, String> ofFile;

    /** {@code brokerConfig} uses the keys of brokers, such as log.retention.hours for retention.ms. */
    public TopicConfigs(int brokerId, Map<String, String> brokerConfig) {
        this.brokerId = brokerId;
        this.brokerConfig = brokerConfig;
        this.ofFile = TopicTerms.of(brokerConfig);
    }

    /** A value, the key under which it was set, and its source. */
    record Origin(String key, String value, ConfigSource source) {}

    /** A key with its values, the effective one first. */
    record Value(String key, ConfigDef.Type type, String documentation, List<Origin> origins) {
        String effective() {
            return origins.get(0).value();
        }

        ConfigSource source() {
            return origins.get(0).source();
        }
    }

    /**
     * Like {@link TopicChecks#problem}, and also applies Kafka's rules for the cold tier, which need this broker's store and
     * defaults. Unlike in Kafka, a compacted topic can be tiered.
     *
     * @param before empty for a new topic
     */
    String problem(String topic, Map<String, String> before, Map<String, String> after, ClusterImage image) {
        String problem = TopicChecks.problem(after);
        if (problem != null || !Tiering.isIn(before) && !Tiering.isIn(after)) {
            return problem;
        }
        Map<String, String> defaults = defaults(image);
        Map<String, String> kafkas = new HashMap<>(Maps.filterKeys(after, key -> !TopicChecks.OURS.containsKey(key)));
        String usual = defaults.get(POLICY);
        if (!Tiering.isIn(after)
                && (before.getOrDefault(POLICY, usual) + after.getOrDefault(POLICY, usual)).contains("compact")) {
            return Tiering.refusalOfCompacted(topic);
        }
        kafkas.put(POLICY, TopicConfig.CLEANUP_POLICY_DELETE);
        boolean allowed = Tiering.isIn(before)
                || !brokerConfig.getOrDefault(TierConfig.URL, "").isEmpty();
        try {
            LogConfig.validate(before, kafkas, defaults, allowed);
            return null;
        } catch (ConfigException | InvalidConfigurationException e) {
            return e.getMessage() + (allowed ? "" : " Set " + TierConfig.URL + " in the file of every broker.");
        }
    }

    /** Refuses the order of a restore or a mirror whose tiered topics would fill the disks, for lack of a store (W10). */
    static void requireStore(boolean hasStore, String subject, Map<String, String> settings) {
        if (!hasStore && Tiering.isIn(settings)) {
            throw new InvalidConfigurationException(subject + " needs the cold tier; set " + TierConfig.URL
                    + " in the file of every broker, or use --config " + Tiering.ENABLE + "=false");
        }
    }

    /**
     * Returns the keys of a topic with the configuration {@code own}, ordered by name. Kafka's internal keys, which are
     * meant for tests, are included only if they are set.
     *
     * @param replicas the topic's replication factor, on which its default min ISR depends
     */
    List<Value> effective(Map<String, String> own, int replicas, ClusterImage image) {
        Map<String, String> dynamic = image.configs(ConfigResource.broker(brokerId));
        Map<String, String> clusterDefault = image.configs(ConfigResource.CLUSTER_DEFAULT);
        List<Value> values = new ArrayList<>();
        Set<String> keys = new TreeSet<>(LogConfig.nonInternalConfigNames());
        own.keySet().stream().filter(LogConfig.configKeys()::containsKey).forEach(keys::add);
        for (String key : keys) {
            ConfigDef.ConfigKey definition = LogConfig.configKeys().get(key);
            List<Origin> origins = new ArrayList<>();
            if (own.get(key) != null) {
                origins.add(new Origin(key, own.get(key), ConfigSource.TOPIC_CONFIG));
            }
            addBroker(origins, key, dynamic, ConfigSource.DYNAMIC_BROKER_CONFIG);
            addBroker(origins, key, clusterDefault, ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);
            Optional<String> safest = image.brokerFiles().safest().get(key);
            if (safest == null) {
                addBroker(origins, key, brokerConfig, ConfigSource.STATIC_BROKER_CONFIG);
            } else {
                safest.ifPresent(
                        value -> origins.add(new Origin(brokerKey(key), value, ConfigSource.STATIC_BROKER_CONFIG)));
            }
            String fallback = key.equals(ClusterImage.MIN_ISR_KEY)
                    ? Integer.toString(DefaultReplicas.minIsr(image.level(), replicas))
                    : ConfigDef.convertToString(definition.defaultValue, definition.type);
            origins.add(new Origin(brokerKey(key), fallback, ConfigSource.DEFAULT_CONFIG));
            values.add(new Value(key, definition.type, TopicKeys.documentation(key), origins));
        }
        Maps.filterKeys(TopicChecks.OURS, key -> own.get(key) != null).forEach((key, type) -> {
            List<Origin> origins = new ArrayList<>(List.of(new Origin(key, own.get(key), ConfigSource.TOPIC_CONFIG)));
            if (BrokerDefaults.brokerKey(key) != null && clusterDefault.containsKey(key)) {
                origins.add(new Origin(key, clusterDefault.get(key), ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG));
            }
            values.add(new Value(key, type, TopicKeys.documentation(key), origins));
        });
        return values;
    }

    /** Returns those defaults that a protected topic pins; none unless these settings protect one. */
    static Map<String, String> toPin(Map<String, String> settings, Supplier<ClusterDefaults> defaults) {
        return Protection.isIn(settings)
                ? Maps.filterKeys(defaults.get().values(), Protection.PINNED::contains)
                : Map.of();
    }

    /** Returns the cluster's values for a topic that has no settings of its own. */
    public Map<String, String> defaults(ClusterImage image) {
        return ofCluster(image).values();
    }

    /** Returns the defaults of all registered brokers. This broker knows its own file at any metadata level. */
    public ClusterDefaults ofCluster(ClusterImage image) {
        Map<Integer, Map<String, String>> files = new HashMap<>(Map.of(brokerId, ofFile));
        Map<Integer, Map<String, String>> own = new HashMap<>();
        for (BrokerState broker : image.brokers().values()) {
            own.put(broker.id(), TopicTerms.of(image.configs(ConfigResource.broker(broker.id()))));
            if (broker.fileDefaults().known()) {
                files.put(broker.id(), broker.fileDefaults().values());
            }
        }
        files.replaceAll((id, file) -> image.brokerFiles().applied(file));
        Map<String, String> standard = new TreeMap<>(TopicTerms.STANDARD);
        if (image.level() >= MetadataLevel.SAFE_REPLICAS && image.topicConfig("", ClusterImage.MIN_ISR_KEY) == null) {
            // It depends on each topic's replicas, so no copy of a topic may get one value as its own.
            standard.remove(ClusterImage.MIN_ISR_KEY);
        }
        return new ClusterDefaults(standard, TopicTerms.of(image.configs(ConfigResource.CLUSTER_DEFAULT)), files, own);
    }

    private static void addBroker(
            List<Origin> origins, String topicKey, Map<String, String> values, ConfigSource source) {
        for (ConfigSynonym synonym : synonyms(topicKey)) {
            String value = values.get(synonym.name());
            if (value != null) {
                origins.add(new Origin(synonym.name(), synonym.converter().apply(value), source));
            }
        }
    }

    private static String brokerKey(String topicKey) {
        List<ConfigSynonym> synonyms = synonyms(topicKey);
        return synonyms.isEmpty() ? topicKey : synonyms.get(0).name();
    }

    private static List<ConfigSynonym> synonyms(String topicKey) {
        return ServerTopicConfigSynonyms.ALL_TOPIC_CONFIG_SYNONYMS.getOrDefault(topicKey, List.of());
    }
}
