package io.tidemark.broker.coordinator.group;

import com.google.common.collect.Maps;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.coordinator.group.ShareGroupAutoOffsetResetStrategy;

/**
 * The broker's values that decide which records a share group without own settings gets. Unlike Kafka's defaults, those of
 * Tidemark skip and drop no record, and deliver no aborted one (Q6.1).
 *
 * @param chosen those of the {@link #KEYS} that are set
 * @param deliveryLimit null if there is none
 */
public record ShareDefaults(
        Map<String, String> chosen, ShareGroupAutoOffsetResetStrategy reset, boolean committed, Integer deliveryLimit) {
    static final String DELIVERY_LIMIT = "group.share.delivery.count.limit";
    private static final String RESET = "group.share.auto.offset.reset";
    private static final String ISOLATION = "group.share.isolation.level";
    static final Set<String> KEYS = Set.of(DELIVERY_LIMIT, RESET, ISOLATION);

    /** The keys of a group for which Kafka's brokers have no key, each with Tidemark's. */
    static final Map<String, String> OWN_BROKER_KEYS = Map.of(
            GroupConfig.SHARE_AUTO_OFFSET_RESET_CONFIG, RESET, GroupConfig.SHARE_ISOLATION_LEVEL_CONFIG, ISOLATION);

    private static final String EARLIEST = "earliest";
    private static final String COMMITTED = "read_committed";

    static void define(ConfigDef keys) {
        keys.define(
                RESET,
                ConfigDef.Type.STRING,
                EARLIEST,
                new ShareGroupAutoOffsetResetStrategy.Validator(),
                ConfigDef.Importance.MEDIUM,
                "Where a share group without share.auto.offset.reset begins in a partition.");
        keys.define(
                ISOLATION,
                ConfigDef.Type.STRING,
                COMMITTED,
                ConfigDef.ValidString.in(COMMITTED, "read_uncommitted"),
                ConfigDef.Importance.MEDIUM,
                "The isolation level of a share group without share.isolation.level.");
    }

    /** The shipped file shows the delivery limit with an empty value, which stands for none. */
    static Map<String, String> withoutEmptyLimit(Map<String, String> file) {
        return Maps.filterEntries(
                file,
                one -> !one.getKey().equals(DELIVERY_LIMIT) || !one.getValue().isBlank());
    }

    /** @param file values that a broker has validated */
    static ShareDefaults of(Map<String, String> file) {
        Map<String, String> chosen = Map.copyOf(
                Maps.transformValues(Maps.filterKeys(withoutEmptyLimit(file), KEYS::contains), String::strip));
        return new ShareDefaults(
                chosen,
                ShareGroupAutoOffsetResetStrategy.fromString(chosen.getOrDefault(RESET, EARLIEST)),
                chosen.getOrDefault(ISOLATION, COMMITTED).equals(COMMITTED),
                chosen.containsKey(DELIVERY_LIMIT) ? Integer.valueOf(chosen.get(DELIVERY_LIMIT)) : null);
    }
}
