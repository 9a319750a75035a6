package io.tidemark.broker.coordinator.group;

import io.tidemark.model.metadata.DefaultReplicas;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.QuorumCommand;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.coordinator.group.ShareGroupAutoOffsetResetStrategy;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.apache.kafka.coordinator.share.ShareCoordinatorConfig;

/** The settings for share groups in the broker's properties (Q6.1). */
public final class ShareSettings {
    public static final String VERSION = "share.version";
    public static final int LATEST_VERSION = 2;
    static final String OFFSETS_REPLICAS = "offsets.topic.replication.factor";
    private static final String REPLICAS = "share.coordinator.state.topic.replication.factor";

    /** The key of a group that names the topic of its dead letters. */
    public static final String LETTER_TOPIC = "errors.deadletterqueue.topic.name";

    public static final String LETTER_PREFIX = "errors.deadletterqueue.topic.name.prefix";

    /** Without this key, only groups with their own limit or with dead letters give up on a record (Q4.19). */
    static final String DELIVERY_LIMIT = "group.share.delivery.count.limit";

    private static final String RESET = "group.share.auto.offset.reset";
    private static final String ISOLATION = "group.share.isolation.level";

    /** The keys of a group for which Kafka's brokers have no key, each with Tidemark's. */
    static final Map<String, String> OWN_BROKER_KEYS = Map.of(
            GroupConfig.SHARE_AUTO_OFFSET_RESET_CONFIG, RESET, GroupConfig.SHARE_ISOLATION_LEVEL_CONFIG, ISOLATION);

    private static final String PARTITIONS = "share.coordinator.state.topic.num.partitions";
    private static final String MIN_ISR = "share.coordinator.state.topic.min.isr";

    private final AbstractConfig parsed;
    private final ShareGroupConfig limits;
    private final ShareCoordinatorConfig coordinator;
    private final int version;
    private final ShareGroupAutoOffsetResetStrategy reset;
    private final IsolationLevel isolation;
    private final boolean limitsDeliveries;

    ShareSettings(AbstractConfig parsed) {
        this.parsed = parsed;
        this.limits = new ShareGroupConfig(parsed);
        this.coordinator = new ShareCoordinatorConfig(parsed);
        this.version = parsed.getInt(VERSION);
        this.reset = ShareGroupAutoOffsetResetStrategy.fromString(parsed.getString(RESET));
        this.isolation = IsolationLevel.valueOf(parsed.getString(ISOLATION).toUpperCase(Locale.ROOT));
        this.limitsDeliveries = parsed.originals().containsKey(DELIVERY_LIMIT);
    }

    /** Adds the keys that the group coordinator does not define. */
    static void define(ConfigDef keys) {
        Stream.of(ShareGroupConfig.CONFIG_DEF, ShareCoordinatorConfig.CONFIG_DEF)
                .flatMap(more -> more.configKeys().values().stream())
                .filter(key -> !keys.names().contains(key.name))
                .forEach(keys::define);
        keys.define(
                VERSION,
                ConfigDef.Type.INT,
                LATEST_VERSION,
                ConfigDef.Range.between(0, LATEST_VERSION),
                ConfigDef.Importance.LOW,
                "0 turns share groups off, and 1 their dead letters. Give all brokers the same value.");
        keys.define(
                RESET,
                ConfigDef.Type.STRING,
                "earliest",
                new ShareGroupAutoOffsetResetStrategy.Validator(),
                ConfigDef.Importance.MEDIUM,
                "Where a share group without share.auto.offset.reset begins in a partition.");
        keys.define(
                ISOLATION,
                ConfigDef.Type.STRING,
                "read_committed",
                ConfigDef.ValidString.in("read_committed", "read_uncommitted"),
                ConfigDef.Importance.MEDIUM,
                "The isolation level of a share group without share.isolation.level.");
    }

    public int version() {
        return version;
    }

    /** Says why this broker serves no share groups at that metadata level; null if it does (Q2.8). */
    public String refusal(int level) {
        return version == 0
                ? "share groups are turned off: remove " + VERSION + "=0 from the brokers' files"
                : MetadataLevel.shareProblem(level);
    }

    public ShareGroupConfig limits() {
        return limits;
    }

    public ShareGroupAutoOffsetResetStrategy reset() {
        return reset;
    }

    public IsolationLevel isolation() {
        return isolation;
    }

    /** Returns the topic for the dead letters of a group with this configuration; empty if it has none. */
    public String letterTopic(Optional<GroupConfig> own) {
        return version < LATEST_VERSION
                ? ""
                : own.map(GroupConfig::errorsDLQTopicName).orElse("");
    }

    /** True if the broker's delivery limit applies to a group with this configuration, unless it has its own (Q4.19). */
    public boolean limitsDeliveries(Optional<GroupConfig> own) {
        return limitsDeliveries || !letterTopic(own).isEmpty();
    }

    public ShareCoordinatorConfig coordinator() {
        return coordinator;
    }

    public int mostSessions() {
        return limits.shareGroupMaxShareSessions();
    }

    public String letterPrefix() {
        return parsed.getString(LETTER_PREFIX);
    }

    public boolean createsLetterTopics() {
        return parsed.getBoolean("errors.deadletterqueue.auto.create.topics.enable");
    }

    /** Unless it has keys of its own, the topic is laid out like that of the offsets, which fits the cluster (Q3.2). */
    public QuorumCommand.NewTopic stateTopic(int usualReplicas) {
        Set<String> given = parsed.originals().keySet();
        int partitions = parsed.getInt(given.contains(PARTITIONS) ? PARTITIONS : "offsets.topic.num.partitions");
        String key = given.contains(REPLICAS) ? REPLICAS : OFFSETS_REPLICAS;
        int replicas = given.contains(key) ? parsed.getShort(key) : usualReplicas;
        Map<String, String> configs = new HashMap<>(Map.of(
                TopicConfig.CLEANUP_POLICY_CONFIG,
                TopicConfig.CLEANUP_POLICY_DELETE,
                TopicConfig.COMPRESSION_TYPE_CONFIG,
                "producer",
                TopicConfig.RETENTION_MS_CONFIG,
                "-1",
                TopicConfig.SEGMENT_BYTES_CONFIG,
                String.valueOf(coordinator.shareCoordinatorStateTopicSegmentBytes())));
        // With fewer replicas the topic has the cluster's min ISR, which rises when the topic grows.
        if (given.contains(MIN_ISR) || replicas >= DefaultReplicas.FULL) {
            configs.put(
                    TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG,
                    String.valueOf(coordinator.shareCoordinatorStateTopicMinIsr()));
        }
        return new QuorumCommand.NewTopic(Topic.SHARE_GROUP_STATE_TOPIC_NAME, partitions, replicas, List.of(), configs);
    }
}
