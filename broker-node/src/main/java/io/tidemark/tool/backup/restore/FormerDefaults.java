package io.tidemark.tool.backup.restore;

import io.tidemark.common.defaults.TopicTerms;
import io.tidemark.model.metadata.ClusterDefaults;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.tool.backup.format.Contents;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Corrects the defaults for topics in a backup of release 0.4, which took them from one broker (W13). Such a backup
 * also has the settings that requests gave to single brokers, so it reveals which defaults were one of those.
 */
public final class FormerDefaults {
    private FormerDefaults() {}

    /**
     * Returns the defaults without those of single brokers. One that keeps more records than its replacement stays.
     *
     * @param here the defaults of the cluster that the topics are restored into
     * @param warnings receives a line for each correction
     */
    public static Map<String, String> corrected(Contents backup, Map<String, String> here, Consumer<String> warnings) {
        Map<String, Map<String, String>> byBroker = new TreeMap<>();
        backup.settings().stream()
                .filter(one -> one.type().equals(ConfigResource.Type.BROKER.name()))
                .forEach(one -> byBroker.put(one.name(), TopicTerms.of(one.values())));
        Map<String, String> shared = Objects.requireNonNullElse(byBroker.remove(""), Map.of());
        Map<String, String> defaults = new TreeMap<>(backup.topicDefaults());
        byBroker.forEach((broker, own) -> own.forEach((key, value) -> {
            String instead = shared.getOrDefault(key, here.getOrDefault(key, value));
            if (value.equals(defaults.get(key))
                    && !value.equals(instead)
                    && !ClusterDefaults.keepsMore(key, value, instead)) {
                defaults.put(key, instead);
                warnings.accept("the backup has " + key + "=" + value + " as a default, which was a setting of broker "
                        + broker + "; topics get " + instead + " instead, the default of "
                        + (shared.containsKey(key) ? "their former cluster" : "this cluster"));
            }
        }));
        return defaults;
    }
}
