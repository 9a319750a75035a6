package io.tidemark.broker.coordinator.group;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.coordinator.group.GroupConfigManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The configurations of single groups, which override the broker's properties for all groups. Validates them
 * by Kafka's rules and passes them to the group coordinator.
 */
public final class GroupConfigs {
    private static final Logger LOG = LoggerFactory.getLogger(GroupConfigs.class);
    private final GroupSettings settings;
    private final GroupConfigManager manager;
    private Map<String, Map<String, String>> followed = Map.of();
    private Object last;

    public GroupConfigs(GroupSettings settings) {
        this.settings = settings;
        this.manager = settings.configManager();
    }

    GroupSettings settings() {
        return settings;
    }

    GroupConfigManager manager() {
        return manager;
    }

    /**
     * A configuration key of a group.
     *
     * @param brokers the value in the broker's properties, which applies to groups without their own; null if there is
     *     none
     * @param standard the default if neither the group nor the broker's properties have a value; null if there is none
     * @param brokerKey the key for all groups in the broker's properties, or {@code name} if there is none
     */
    public record Key(
            String name,
            ConfigDef.Type type,
            String documentation,
            String brokers,
            String standard,
            String brokerKey) {}

    /** The values that a group has of its own. May be called on any thread. */
    public Optional<GroupConfig> of(String group) {
        return manager.groupConfig(group);
    }

    /** Returns all keys with the defaults that apply to this group, sorted by name. */
    public List<Key> keys(String group) {
        boolean limited = settings.share().deliveryLimit(of(group)) != null;
        List<Key> keys = new ArrayList<>();
        new TreeMap<>(GroupConfig.CONFIG_DEF.configKeys()).forEach((name, definition) -> {
            String brokerKey =
                    GroupConfig.brokerSynonym(name).orElse(ShareDefaults.OWN_BROKER_KEYS.getOrDefault(name, name));
            // Kafka has internal keys for its own tests, and shows them only if they are set.
            if (!GroupConfig.isInternal(name) || settings.given(brokerKey) != null) {
                String standard = GroupSettings.defaultOf(brokerKey);
                keys.add(new Key(
                        name,
                        definition.type,
                        definition.documentation,
                        settings.given(brokerKey),
                        standard != null || brokerKey.equals(ShareDefaults.DELIVERY_LIMIT) && !limited
                                ? standard
                                : ConfigDef.convertToString(definition.defaultValue, definition.type),
                        brokerKey));
            }
        });
        return keys;
    }

    /**
     * Says why a group cannot have this complete configuration, by Kafka's rules and this broker's limits; empty if it
     * can.
     */
    public Optional<String> problem(Map<String, String> whole) {
        for (String key : whole.keySet()) {
            if (!GroupConfig.CONFIG_DEF.names().contains(key)) {
                return Optional.of("Unknown group config name: " + key);
            }
        }
        String letters = whole.getOrDefault(ShareSettings.LETTER_TOPIC, "").strip();
        if (!letters.isEmpty() && !Topic.isValid(letters)) {
            return Optional.of(ShareSettings.LETTER_TOPIC + " is not a legal name of a topic: " + letters);
        }
        try {
            GroupConfig.validate(
                    new HashMap<>(whole),
                    settings.coordinator(),
                    settings.share().limits());
            return Optional.empty();
        } catch (ConfigException | InvalidConfigurationException e) {
            return Optional.of(e.getMessage());
        }
    }

    /**
     * Passes the configurations that have changed to the group coordinator. Called on the thread that publishes the
     * metadata.
     */
    public void follow(ClusterImage newer) {
        settings.share().follow(newer);
        if (newer.configs() == last) {
            return;
        }
        last = newer.configs();
        Map<String, Map<String, String>> now = new HashMap<>();
        newer.configs().forEach((resource, values) -> {
            if (resource.type() == ConfigResource.Type.GROUP) {
                now.put(resource.name(), Map.copyOf(values));
            }
        });
        Set<String> groups = new HashSet<>(now.keySet());
        groups.addAll(followed.keySet());
        for (String group : groups) {
            Map<String, String> values = now.getOrDefault(group, Map.of());
            if (!values.equals(followed.get(group))) {
                update(group, values);
            }
        }
        followed = now;
    }

    /** May fail: another broker with other limits may have accepted the configuration. */
    private void update(String group, Map<String, String> values) {
        Properties properties = new Properties();
        properties.putAll(values);
        try {
            manager.updateGroupConfig(group, properties);
        } catch (RuntimeException e) {
            LOG.warn("cannot apply the configuration {} of group {}: {}", values, group, e.toString());
        }
    }

    public long offsetsRetentionMs() {
        return settings().coordinator().offsetsRetentionMs();
    }
}
