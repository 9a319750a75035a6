package io.tidemark.common.defaults;

import com.google.common.collect.ImmutableMap;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.Protection;
import io.tidemark.model.metadata.RackSettings;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.storage.internals.log.LogConfig;

/** Checks the settings of a topic by Kafka's rules, which need no cluster. */
public final class TopicChecks {
    /** The keys that Kafka's classes do not know. The controllers validate their values. */
    public static final Map<String, ConfigDef.Type> OURS = ImmutableMap.of(
            "unclean.recovery.strategy",
            ConfigDef.Type.STRING,
            Protection.KEY,
            ConfigDef.Type.BOOLEAN,
            Deletion.RETENTION,
            ConfigDef.Type.LONG,
            RackSettings.MIN,
            ConfigDef.Type.INT,
            RackSettings.WAIVE,
            ConfigDef.Type.LONG,
            RackSettings.PREFERRED,
            ConfigDef.Type.LIST);

    private TopicChecks() {}

    /**
     * Returns the problem of a topic's configuration, such as an unknown key or a value out of range, or null if there
     * is none.
     */
    public static String problem(Map<String, String> configs) {
        for (Map.Entry<String, String> config : configs.entrySet()) {
            if (config.getValue() == null) {
                return "no value for " + config.getKey();
            }
        }
        try {
            Map<String, String> kafkas = new HashMap<>(configs);
            kafkas.keySet().removeAll(OURS.keySet());
            LogConfig.validate(kafkas);
            return null;
        } catch (ConfigException | InvalidConfigurationException e) {
            return e.getMessage();
        }
    }
}
