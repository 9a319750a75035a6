package io.tidemark.model.metadata;

import com.google.common.collect.ImmutableSortedMap;
import java.util.Map;

/**
 * The values of a broker's file that requests can override, or with which records can be lost. The broker registers them, so that
 * {@link ClusterDefaults} and {@link BrokerFiles} do not depend on which brokers run.
 *
 * @param known false if the broker has not registered since the cluster got metadata level 6
 * @param values by the keys of topics, where topics have one
 */
public record FileDefaults(boolean known, Map<String, String> values) {
    public static final FileDefaults UNKNOWN = new FileDefaults(false, Map.of());

    /** Precedes a key that only controllers act on, so that no reader takes its value for the broker's default of topics. */
    public static final String FOR_CONTROLLERS = "controller.";

    public FileDefaults {
        values = known ? ImmutableSortedMap.copyOf(values) : Map.of();
    }

    @Override
    public String toString() {
        return "FileDefaults[known=" + known + ", values=" + Secret.hideValues(values) + "]";
    }
}
