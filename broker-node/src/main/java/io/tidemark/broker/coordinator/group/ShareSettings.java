package io.tidemark.broker.coordinator.group;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.DefaultReplicas;
import io.tidemark.model.metadata.QuorumCommand;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.coordinator.group.GroupConfig;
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

    private static final String PARTITIONS = "share.coordinator.state.topic.num.partitions";
    private static final String MIN_ISR = "share.coordinator.state.topic.min.isr";

    private final AbstractConfig parsed;
    private final ShareGroupConfig limits;
    private final ShareCoordinatorConfig coordinator;
    private final int version;
    private final Map<String, String> file;
    private volatile ShareDefaults defaults;

    ShareSettings(AbstractConfig parsed, Map<String, String> file) {
        this.parsed = parsed;
        this.limits = new ShareGroupConfig(parsed);
        this.coordinator = new ShareCoordinatorConfig(parsed);
        this.version = parsed.getInt(VERSION);
        this.file = file;
        this.defaults = ShareDefaults.of(file);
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
        ShareDefaults.define(keys);
    }

    public int version() {
        return version;
    }

    /** Says why this broker serves no share groups ; null if it does (Q2.8). */
    public String refusal() {
        return version == 0 ? "share groups are turned off: remove " + VERSION + "=0 from the brokers' files" : null;
    }

    public ShareGroupConfig limits() {
        return limits;
    }

    public ShareDefaults defaults() {
        return defaults;
    }

    /** Applies the values that keep most while the brokers' files disagree (Q6.1). */
    void follow(ClusterImage image) {
        defaults = ShareDefaults.of(image.brokerFiles().applied(file));
    }

    /** Returns the topic for the dead letters of a group with this configuration; empty if it has none. */
    public String letterTopic(Optional<GroupConfig> own) {
        return version < LATEST_VERSION
                ? ""
                : own.map(GroupConfig::errorsDLQTopicName).orElse("");
    }

    /** Returns the delivery limit of a group with this configuration, unless it has its own; null for none (Q4.19). */
    public Integer deliveryLimit(Optional<GroupConfig> own) {
        Integer ofFiles = defaults.deliveryLimit();
        if (ofFiles == null && !letterTopic(own).isEmpty()) {
            return ShareGroupConfig.SHARE_GROUP_DELIVERY_COUNT_LIMIT_DEFAULT;
        }
        return ofFiles;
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
