package io.tidemark.model.metadata;

import com.google.common.collect.Iterables;
import io.tidemark.model.Check;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.util.Map;
import java.util.Set;
import org.organicdesign.fp.collections.ImMap;
import org.organicdesign.fp.collections.ImSet;
import org.organicdesign.fp.collections.PersistentHashMap;
import org.organicdesign.fp.collections.PersistentHashSet;

/**
 * The state of the cluster after the metadata log up to one index, computed by the fold that controllers, brokers and
 * tools share. Immutable, so a snapshot, a subscriber's view or a past state costs only a reference.
 *
 * <p>Chain rule: {@link #apply(long, MetadataEntry)} folds an entry only if it was decided on this image's {@code tip},
 * the index of the last entry that took effect. Any other entry is void and changes nothing but the index, not even the
 * tip.
 */
public final class ClusterImage {
    /** The topic and cluster configuration key from which the effective min ISR is derived (B3). */
    public static final String MIN_ISR_KEY = "min.insync.replicas";

    public static final ClusterImage EMPTY = new ClusterImage(
            -1,
            -1,
            0,
            0,
            0,
            PersistentHashMap.empty(),
            0,
            PersistentHashMap.empty(),
            PersistentHashMap.empty(),
            PersistentHashMap.empty(),
            PersistentHashMap.empty(),
            PartitionIndex.EMPTY,
            BrokerShares.EMPTY,
            HeapUse.EMPTY,
            AccessState.EMPTY,
            PersistentHashMap.empty(),
            UndoState.EMPTY,
            PersistentHashSet.empty(),
            ClusterDisks.EMPTY,
            BackupState.EMPTY,
            Mirrors.EMPTY,
            TierState.EMPTY,
            LossNotices.EMPTY,
            PersistentHashMap.empty(),
            0);

    private final long index;
    private final long tip;
    private final long timestampMs;
    private final long historyId;
    private final int level;
    /** Levels of features other than the metadata level. */
    private final ImMap<String, Integer> featureLevels;

    private final long nextProducerId;
    private final ImMap<Integer, BrokerState> brokers;
    /** Derived from the brokers at its first use. Threads that race to that come to equal values. */
    private Racks racks;

    private final ImMap<TopicId, TopicState> topics;
    private final ImMap<String, TopicId> topicIds;
    private final ImMap<ConfigResource, ImMap<String, String>> configs;
    private final PartitionIndex partitionIndex;

    private final BrokerShares shares;
    private final HeapUse heapUse;
    private final AccessState access;
    /** These are neither in {@link #topics} nor in {@link #topicIds}. */
    private final ImMap<TopicId, TopicState> hidden;

    private final UndoState undo;
    private final ImSet<Integer> retiring;
    private final ClusterDisks disks;
    private final BackupState backups;
    private final Mirrors mirrors;
    private final TierState tier;
    private final LossNotices losses;
    private final ImMap<Integer, String> controllerRacks;
    /** Sum of the digests of all brokers, topics, partitions, configuration values and levels of other features. */
    private final long valueDigest;

    /** Derived at its first use. Threads may race to that, and come to equal values. */
    private BrokerFiles brokerFiles;

    ClusterImage(
            long index,
            long tip,
            long timestampMs,
            long historyId,
            int level,
            ImMap<String, Integer> featureLevels,
            long nextProducerId,
            ImMap<Integer, BrokerState> brokers,
            ImMap<TopicId, TopicState> topics,
            ImMap<String, TopicId> topicIds,
            ImMap<ConfigResource, ImMap<String, String>> configs,
            PartitionIndex partitionIndex,
            BrokerShares shares,
            HeapUse heapUse,
            AccessState access,
            ImMap<TopicId, TopicState> hidden,
            UndoState undo,
            ImSet<Integer> retiring,
            ClusterDisks disks,
            BackupState backups,
            Mirrors mirrors,
            TierState tier,
            LossNotices losses,
            ImMap<Integer, String> controllerRacks,
            long valueDigest) {
        this.index = index;
        this.tip = tip;
        this.timestampMs = timestampMs;
        this.historyId = historyId;
        this.level = level;
        this.featureLevels = featureLevels;
        this.nextProducerId = nextProducerId;
        this.brokers = brokers;
        this.topics = topics;
        this.topicIds = topicIds;
        this.configs = configs;
        this.partitionIndex = partitionIndex;
        this.shares = shares;
        this.heapUse = heapUse;
        this.access = access;
        this.hidden = hidden;
        this.undo = undo;
        this.retiring = retiring;
        this.disks = disks;
        this.backups = backups;
        this.mirrors = mirrors;
        this.tier = tier;
        this.losses = losses;
        this.controllerRacks = controllerRacks;
        this.valueDigest = valueDigest;
    }

    /**
     * Returns the image after the entry at {@code entryIndex}: folds the entry if it chains on the tip, else only moves
     * the index.
     */
    public ClusterImage apply(long entryIndex, MetadataEntry entry) {
        Check.that(entryIndex > index, "entries are applied in order", entryIndex, index);
        ImageBuilder builder = new ImageBuilder(this, entryIndex);
        if (chains(entry)) {
            builder.effective(Math.max(timestampMs, entry.timestampMs()));
            entry.records().forEach(builder::apply);
        }
        return builder.build();
    }

    /** Returns an image with nothing but the brokers of this one, for a reader that follows only their records. */
    public ClusterImage onlyBrokers() {
        return new ClusterImage(
                index,
                tip,
                timestampMs,
                historyId,
                level,
                featureLevels,
                nextProducerId,
                brokers,
                EMPTY.topics,
                EMPTY.topicIds,
                EMPTY.configs,
                EMPTY.partitionIndex,
                EMPTY.shares,
                EMPTY.heapUse,
                EMPTY.access,
                EMPTY.hidden,
                EMPTY.undo,
                retiring,
                EMPTY.disks,
                EMPTY.backups,
                EMPTY.mirrors,
                EMPTY.tier,
                EMPTY.losses,
                controllerRacks,
                0);
    }

    /** True if no broker, topic, setting, level or right has changed since that earlier image, not even back and forth. */
    public boolean hasValuesOf(ClusterImage earlier) {
        return brokers == earlier.brokers
                && hasTopicsOf(earlier)
                && configs == earlier.configs
                && access == earlier.access
                && undo == earlier.undo
                && retiring == earlier.retiring
                && disks == earlier.disks
                && backups == earlier.backups
                && mirrors == earlier.mirrors
                && tier == earlier.tier
                && losses == earlier.losses
                && controllerRacks == earlier.controllerRacks
                && level == earlier.level
                && featureLevels == earlier.featureLevels;
    }

    /** True if no topic and no partition's state has changed since that earlier image. Takes constant time. */
    public boolean hasTopicsOf(ClusterImage earlier) {
        return topics == earlier.topics && hidden == earlier.hidden;
    }

    /** True if the entry takes effect on this image (chain rule). */
    public boolean chains(MetadataEntry entry) {
        return entry.basedOn() == tip;
    }

    /** Index of the last entry applied, including void ones; -1 before the first. */
    public long index() {
        return index;
    }

    /** True before the first entry. A broker has such an image until the controllers have sent it the metadata. */
    public boolean isEmpty() {
        return index < 0;
    }

    /** Index of the last entry that took effect; -1 before the first. */
    public long tip() {
        return tip;
    }

    /** Wall clock of the last entry that took effect, milliseconds. */
    public long timestampMs() {
        return timestampMs;
    }

    /**
     * Random id of the history under this cluster id, drawn when its controllers made their first decision. 0 before
     * that, and in a history that is older than this record.
     */
    public long historyId() {
        return historyId;
    }

    /** Finalized metadata level; 0 before the first entry of the cluster. */
    public int level() {
        return level;
    }

    /**
     * Finalized levels of features other than the metadata level, including features that this version does not know.
     */
    public Map<String, Integer> featureLevels() {
        return featureLevels;
    }

    public long nextProducerId() {
        return nextProducerId;
    }

    /** Equal on all replicas that have applied the same entries; covers every value and the tip. */
    public long digest() {
        return valueDigest
                + access.digest()
                + undo.digest()
                + disks.digest()
                + backups.digest()
                + mirrors.digest(level)
                + tier.digest()
                + losses.digest()
                + StateDigest.of("tip", tip)
                + StateDigest.of("level", level)
                + (historyId == 0 ? 0 : StateDigest.of("history", historyId))
                + StateDigest.of("nextProducerId", nextProducerId)
                + StateDigest.of("timestamp", timestampMs);
    }

    public Map<Integer, BrokerState> brokers() {
        return brokers;
    }

    /** The broker with that id, or null. */
    public BrokerState broker(int id) {
        return brokers.get(id);
    }

    /** The brokers that can fail together. */
    public Racks racks() {
        Racks known = racks;
        if (known == null) {
            known = new Racks(level, brokers);
            racks = known;
        }
        return known;
    }

    /** The topics that clients see. Like both methods {@code topic}, this omits the hidden ones. */
    public Map<TopicId, TopicState> topics() {
        return topics;
    }

    /** The topic with that id, or null. */
    public TopicState topic(TopicId id) {
        return topics.get(id);
    }

    /** The topic with that name, or null. */
    public TopicState topic(String name) {
        TopicId id = topicIds.get(name);
        return id == null ? null : topics.get(id);
    }

    public Map<TopicId, TopicState> hiddenTopics() {
        return hidden;
    }

    /** The topic with that id, also if it is hidden, or null. Not for the requests of clients. */
    public TopicState anyTopic(TopicId id) {
        TopicState topic = topics.get(id);
        return topic != null ? topic : hidden.get(id);
    }

    /** Like {@link #anyTopic(TopicId)}. Every topic also answers to its {@link HiddenName}. */
    public TopicState anyTopic(String name) {
        return HiddenName.is(name) ? anyTopic(HiddenName.idIn(name)) : topic(name);
    }

    /** The visible topics and the hidden ones, in an order that depends on their ids alone. */
    public Iterable<TopicState> allTopics() {
        return Iterables.transform(Iterables.concat(topics, hidden), Map.Entry::getValue);
    }

    public UndoState undo() {
        return undo;
    }

    public BackupState backups() {
        return backups;
    }

    public Mirrors mirrors() {
        return mirrors;
    }

    public TierState tier() {
        return tier;
    }

    /** The notices of elections that may have lost acknowledged records. */
    public LossNotices losses() {
        return losses;
    }

    public ClusterDisks disks() {
        return disks;
    }

    /** The racks that controllers have reported, by their ids. It may still have controllers that were removed. */
    public ImMap<Integer, String> controllerRacks() {
        return controllerRacks;
    }

    /** Returns the rack of a controller, or an empty text. A node with both roles has the rack of its broker. */
    public String rackOfController(int id) {
        return racks().spelled(controllerRacks.getOrElse(id, racks().named(id)));
    }

    /** The brokers that the balancer empties. */
    public ImSet<Integer> retiring() {
        return retiring;
    }

    /** The partition, also of a hidden topic, or null. */
    public PartitionState partition(PartitionId id) {
        TopicState topic = anyTopic(id.topicId());
        return topic == null ? null : topic.partition(id.partition());
    }

    /** The values that are set on exactly that resource; empty if there are none. */
    public Map<String, String> configs(ConfigResource resource) {
        ImMap<String, String> values = configs.get(resource);
        return values == null ? Map.of() : values;
    }

    public Map<ConfigResource, ImMap<String, String>> configs() {
        return configs;
    }

    /** The topic's own value, else the cluster's default, else null. */
    public String topicConfig(String topic, String key) {
        String own = configs(ConfigResource.topic(topic)).get(key);
        return own != null ? own : brokerDefault(ConfigResource.CLUSTER_DEFAULT, key);
    }

    /**
     * The value that applies on broker {@code brokerId}: the topic's own, else that broker's, else the cluster's
     * default, else the safest of the brokers' files if these disagree. Otherwise null: the broker's own file applies.
     */
    public String topicConfig(String topic, String key, int brokerId) {
        String own = configs(ConfigResource.topic(topic)).get(key);
        String brokers = own != null ? own : brokerDefault(ConfigResource.broker(brokerId), key);
        String requested = brokers != null ? brokers : brokerDefault(ConfigResource.CLUSTER_DEFAULT, key);
        return requested != null ? requested : brokerFiles().instead(brokerId, key);
    }

    public BrokerFiles brokerFiles() {
        BrokerFiles files = brokerFiles;
        if (files == null) {
            files = BrokerFiles.of(this);
            brokerFiles = files;
        }
        return files;
    }

    /** True if no topic was created, deleted or renamed since that earlier image. Takes constant time. */
    public boolean hasTopicNamesOf(ClusterImage earlier) {
        return topicIds == earlier.topicIds;
    }

    /** True if the brokers' files disagree as they did in that earlier image. */
    public boolean hasBrokerFilesOf(ClusterImage earlier) {
        return (brokers == earlier.brokers && level == earlier.level)
                || (brokerFiles().safest().isEmpty()
                        && earlier.brokerFiles().safest().isEmpty())
                || brokerFiles().equals(earlier.brokerFiles());
    }

    private String brokerDefault(ConfigResource resource, String topicKey) {
        String key = BrokerDefaults.brokerKey(topicKey);
        return key == null ? null : configs(resource).get(key);
    }

    /**
     * The effective min ISR of a partition of that topic (B3).
     *
     * @param formerReplicas those that no reassignment is adding
     */
    public int effectiveMinIsr(String topic, int targetReplicas, int formerReplicas) {
        return minIsr(topicConfig(topic, MIN_ISR_KEY), level, targetReplicas, formerReplicas);
    }

    /** The default rises only once a reassignment has added the third replica, so that writes go on during the copy. */
    static int minIsr(String configured, int level, int targetReplicas, int formerReplicas) {
        return configured == null
                ? DefaultReplicas.minIsr(level, Math.min(targetReplicas, formerReplicas))
                : Math.max(1, Math.min(Integer.parseInt(configured), targetReplicas));
    }

    /** Partitions with a replica on that broker. */
    public Set<PartitionId> partitionsOf(int brokerId) {
        return partitionIndex.of(brokerId);
    }

    public BrokerShares shares() {
        return shares;
    }

    /** Deleted topics count until they are purged. */
    public HeapUse heapUse() {
        return heapUse;
    }

    /** Partitions without a leader. */
    public Set<PartitionId> leaderless() {
        return partitionIndex.leaderless();
    }

    /** Partitions with a reassignment in progress (R7.60). */
    public Set<PartitionId> reassigning() {
        return partitionIndex.reassigning();
    }

    /** Partitions whose ISR spans fewer racks than a commit needs (RK1). */
    public Set<PartitionId> lackingRacks() {
        return partitionIndex.lackingRacks();
    }

    /** The ACLs, SCRAM credentials and client quotas; the same instance until one of them changes. */
    public AccessState access() {
        return access;
    }

    ImMap<String, Integer> featureLevelMap() {
        return featureLevels;
    }

    ImMap<Integer, BrokerState> brokerMap() {
        return brokers;
    }

    ImMap<TopicId, TopicState> topicMap() {
        return topics;
    }

    ImMap<TopicId, TopicState> hiddenMap() {
        return hidden;
    }

    ImMap<String, TopicId> topicIdMap() {
        return topicIds;
    }

    ImMap<ConfigResource, ImMap<String, String>> configMap() {
        return configs;
    }

    PartitionIndex partitionIndex() {
        return partitionIndex;
    }

    long valueDigest() {
        return valueDigest;
    }

    @Override
    public String toString() {
        return "ClusterImage{index=" + index + " tip=" + tip + " brokers=" + brokers.size() + " topics=" + topics.size()
                + "}";
    }
}
