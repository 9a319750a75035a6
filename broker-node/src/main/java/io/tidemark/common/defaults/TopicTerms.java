package io.tidemark.common.defaults;

import com.google.common.collect.ImmutableSortedMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.server.config.ConfigSynonym;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;
import org.apache.kafka.storage.internals.log.LogConfig;

/** Translates the settings of brokers, such as log.retention.hours, into the keys and units of topics. */
public final class TopicTerms {
    /** Kafka's default of each topic setting. */
    public static final Map<String, String> STANDARD = standard();

    private TopicTerms() {}

    private static Map<String, String> standard() {
        Map<String, String> values = new TreeMap<>();
        for (String key : LogConfig.nonInternalConfigNames()) {
            ConfigDef.ConfigKey definition = LogConfig.configKeys().get(key);
            values.compute(key, (any, none) -> ConfigDef.convertToString(definition.defaultValue, definition.type));
        }
        return ImmutableSortedMap.copyOf(values);
    }

    /** Returns the defaults for topics among these settings of a broker. */
    public static Map<String, String> of(Map<String, String> ofBroker) {
        Map<String, String> values = new TreeMap<>();
        for (String key : STANDARD.keySet()) {
            for (ConfigSynonym unit :
                    ServerTopicConfigSynonyms.ALL_TOPIC_CONFIG_SYNONYMS.getOrDefault(key, List.of())) {
                String value = ofBroker.get(unit.name());
                if (value != null) {
                    values.putIfAbsent(key, legal(key, unit.converter().apply(value.strip())));
                }
            }
        }
        return values;
    }

    /** Kafka turns log.retention.hours=-1 into -3600000 ms, which a topic cannot have. */
    public static String legal(String key, String value) {
        return key.startsWith("retention.") && value.strip().startsWith("-") ? "-1" : value;
    }
}
