package io.tidemark.broker.coordinator.group;

import io.tidemark.config.GroupKeys;
import io.tidemark.config.Key;
import io.tidemark.config.NodeRole;
import io.tidemark.model.TrustedTime;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.QuorumCommand;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.coordinator.group.GroupConfigManager;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;

/** The settings for groups in the broker's properties, with Kafka's keys, defaults and limits. */
public final class GroupSettings {
    private static final String PROTOCOLS = "group.coordinator.rebalance.protocols";
    private static final ConfigDef KEYS = new ConfigDef(GroupCoordinatorConfig.CONFIG_DEF);

    static {
        ShareSettings.define(KEYS);
    }

    private final Map<String, String> given;
    private final GroupCoordinatorConfig coordinator;
    private final ShareSettings share;
    private final ChangingDefaults parsed;
    private volatile OffsetRetention retention;
    private final boolean consumerProtocol;
    private final boolean streamsProtocol;

    /**
     * Throws Kafka's ConfigException or IllegalArgumentException if Kafka would refuse a value; the message names the
     * key.
     */
    public GroupSettings(Map<String, String> given) {
        this.given = Map.copyOf(ShareDefaults.withoutEmptyLimit(given));
        this.parsed = new ChangingDefaults(KEYS, this.given);
        this.retention = OffsetRetention.of(given.get(OffsetRetention.KEY), List.of());
        this.coordinator = new GroupCoordinatorConfig(parsed) {
            @Override
            public long offsetsRetentionMs() {
                return retention().expiryMs();
            }
        };
        this.share = new ShareSettings(parsed, this.given);
        List<String> protocols = parsed.getList(PROTOCOLS);
        if (!protocols.contains("classic")) {
            throw new IllegalArgumentException(PROTOCOLS + " must contain classic");
        }
        this.consumerProtocol = protocols.contains("consumer");
        this.streamsProtocol = protocols.contains("streams");
    }

    /** Receives each image before the coordinator does. */
    void follow(ClusterImage image, int brokerId) {
        parsed.follow(image, brokerId);
        retention = OffsetRetention.of(
                given.get(OffsetRetention.KEY), image.brokerFiles().all().votes(OffsetRetention.KEY));
    }

    /** Returns the coordinator's settings, with which offsets expire only by the trusted time (R3.18). */
    GroupCoordinatorConfig expiringBy(Supplier<TrustedTime> trusted) {
        return new GroupCoordinatorConfig(parsed) {
            @Override
            public long offsetsRetentionMs() {
                TrustedTime time = trusted.get();
                return time.nowMs() < 0 ? Long.MAX_VALUE : time.lengthened(coordinator.offsetsRetentionMs());
            }
        };
    }

    OffsetRetention retention() {
        return retention;
    }

    /** Q1.5: says why this broker serves no streams groups ; empty if it does. */
    Optional<String> streamsRefusal() {
        return streamsProtocol
                ? Optional.empty()
                : Optional.of("streams groups are turned off: add streams to " + PROTOCOLS + " of the brokers");
    }

    /** True if groups may use the consumer protocol. */
    boolean consumerProtocol() {
        return consumerProtocol;
    }

    /** The topic {@code __consumer_offsets}, as it is created. */
    QuorumCommand.NewTopic offsetsTopic(int usualReplicas) {
        return new QuorumCommand.NewTopic(
                Groups.TOPIC,
                coordinator.offsetsTopicPartitions(),
                given.containsKey(ShareSettings.OFFSETS_REPLICAS)
                        ? coordinator.offsetsTopicReplicationFactor()
                        : usualReplicas,
                List.of(),
                Map.of(
                        TopicConfig.CLEANUP_POLICY_CONFIG,
                        TopicConfig.CLEANUP_POLICY_COMPACT,
                        TopicConfig.COMPRESSION_TYPE_CONFIG,
                        "producer",
                        TopicConfig.SEGMENT_BYTES_CONFIG,
                        String.valueOf(coordinator.offsetsTopicSegmentBytes())));
    }

    GroupCoordinatorConfig coordinator() {
        return coordinator;
    }

    public ShareSettings share() {
        return share;
    }

    GroupConfigManager configManager() {
        return new GroupConfigManager(coordinator, share.limits()) {
            /**
             * A coordinator that shuts down would erase all configurations. Share partitions still run then, and would
             * drop their pending dead letters as unwanted.
             */
            @Override
            public void close() {}
        };
    }

    /** The value of a key in the broker's properties; null if it is not set. */
    String given(String key) {
        return (ShareDefaults.KEYS.contains(key) ? share.defaults().chosen() : given).get(key);
    }

    /** The keys for all groups, as Kafka's coordinator defines them. */
    public static List<Key> keys() {
        return GroupKeys.names().stream().map(GroupSettings::key).toList();
    }

    private static Key key(String name) {
        ConfigDef.ConfigKey definition = KEYS.configKeys().get(name);
        return new Key(
                name,
                Key.Type.valueOf(definition.type.name()),
                defaultOf(name),
                null,
                List.of(),
                Set.of(NodeRole.BROKER),
                GroupKeys.DYNAMIC.contains(name) ? Key.Change.BROKER : Key.Change.NEVER,
                null,
                definition.documentation);
    }

    /** The default of a key such as {@code group.min.session.timeout.ms}, as text; null if it has none. */
    public static String defaultOf(String key) {
        ConfigDef.ConfigKey definition = KEYS.configKeys().get(key);
        return definition == null || key.equals(ShareDefaults.DELIVERY_LIMIT)
                ? null
                : ConfigDef.convertToString(definition.defaultValue, definition.type);
    }
}
