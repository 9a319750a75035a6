package io.tidemark.broker.coordinator.group;

import io.tidemark.config.GroupKeys;
import io.tidemark.model.metadata.BrokerKeys;
import io.tidemark.model.metadata.ClusterImage;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;

/**
 * The broker's properties as Kafka's coordinator reads them, overridden by the values that requests have set. The
 * coordinator reads {@link GroupKeys#DYNAMIC} again at each use.
 */
final class ChangingDefaults extends AbstractConfig {
    private static final String INTERVAL = "assignment.interval.ms";

    private volatile Map<String, Object> changed = Map.of();
    /** The configurations of the last image, compared by identity. */
    private Object followed;

    ChangingDefaults(ConfigDef keys, Map<String, String> given) {
        super(keys, new HashMap<>(given), false);
    }

    @Override
    protected Object get(String key) {
        return changed.getOrDefault(key, super.get(key));
    }

    void follow(ClusterImage image, int brokerId) {
        if (image.configs() == followed) {
            return;
        }
        followed = image.configs();
        Map<String, Object> now = new HashMap<>();
        for (String key : GroupKeys.DYNAMIC) {
            String value = BrokerKeys.value(image, brokerId, key);
            // Earlier versions store any text for some of these keys.
            if (value != null && BrokerKeys.legal(key, value)) {
                Object parsed = ConfigDef.parseType(key, value, typeOf(key));
                now.put(key, key.endsWith(INTERVAL) ? withinLimits(key, (Integer) parsed) : parsed);
            }
        }
        changed = now;
    }

    /** The controllers do not know the limits in this broker's file. */
    private int withinLimits(String key, int value) {
        int least = getInt(key.replace(INTERVAL, "min." + INTERVAL));
        int most = getInt(key.replace(INTERVAL, "max." + INTERVAL));
        return Math.max(least, Math.min(most, value));
    }
}
