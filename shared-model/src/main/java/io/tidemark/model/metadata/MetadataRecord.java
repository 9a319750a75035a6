package io.tidemark.model.metadata;

import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/** One fact in the metadata log. Folding all records in order gives the state of the cluster ({@link ClusterImage}). */
public sealed interface MetadataRecord {
    /**
     * The first record of a cluster. Its random id, never 0, distinguishes this history from that of controllers that
     * started empty under the same cluster id.
     */
    record HistoryBegun(long id) implements MetadataRecord {}

    /**
     * Finalizes the level of a feature: of the metadata ({@link MetadataLevel}), or of another feature. Nodes that do
     * not know the feature only store its level.
     */
    record LevelFinalized(String feature, int level) implements MetadataRecord {
        /** Finalizes the metadata level. */
        public LevelFinalized(int level) {
            this(MetadataLevel.FEATURE, level);
        }
    }

    /**
     * Registers a broker incarnation; {@code epoch} -1 stands for the index of this entry (R7.95). Fenced until
     * unfenced.
     */
    record BrokerRegistered(
            int brokerId,
            long epoch,
            String incarnationId,
            List<String> directoryIds,
            List<Endpoint> endpoints,
            String rack,
            String bootEvidence,
            int minLevel,
            int maxLevel,
            boolean fenced,
            FileDefaults fileDefaults)
            implements MetadataRecord {
        public static final long THIS_INDEX = -1;

        public BrokerRegistered {
            directoryIds = List.copyOf(directoryIds);
            endpoints = List.copyOf(endpoints);
        }

        /** Registers a broker whose file is unknown. */
        public BrokerRegistered(
                int brokerId,
                long epoch,
                String incarnationId,
                List<String> directoryIds,
                List<Endpoint> endpoints,
                String rack,
                String bootEvidence,
                int minLevel,
                int maxLevel,
                boolean fenced) {
            this(
                    brokerId,
                    epoch,
                    incarnationId,
                    directoryIds,
                    endpoints,
                    rack,
                    bootEvidence,
                    minLevel,
                    maxLevel,
                    fenced,
                    FileDefaults.UNKNOWN);
        }
    }

    record BrokerFenced(int brokerId, long brokerEpoch) implements MetadataRecord {}

    record BrokerUnfenced(int brokerId, long brokerEpoch) implements MetadataRecord {}

    /** The controlled shutdown began; the index of this entry becomes the broker's shutdown index (R7.12). */
    record BrokerShuttingDown(int brokerId, long brokerEpoch) implements MetadataRecord {}

    /** Removes the broker; earlier records have removed it from its partitions (R7.5). */
    record BrokerUnregistered(int brokerId, long brokerEpoch) implements MetadataRecord {}

    record TopicCreated(String name, TopicId topicId) implements MetadataRecord {}

    /** Removes the topic with its partitions and its configuration. A tiered topic leaves a note (H13). */
    record TopicDeleted(TopicId topicId) implements MetadataRecord {}

    /** The complete initial state of a partition. Its min ISR is ignored, because the fold derives it. */
    record PartitionCreated(PartitionState state) implements MetadataRecord {}

    /**
     * New values for fields of one partition; null means unchanged. Increments PE always, and LE if {@code leader} is
     * set.
     *
     * @param longerLog true if the leader hands the partition to a replica that has records which it lacks (B26)
     * @param waivedTo 0, or the number of racks that suffices from now on, until the others are back in the ISR (RK5)
     */
    record PartitionChanged(
            PartitionId id,
            Integer leader,
            List<Integer> isr,
            List<Integer> elr,
            List<Integer> lastKnownElr,
            Boolean recovering,
            List<Integer> replicas,
            List<Integer> adding,
            List<Integer> removing,
            Floor floor,
            List<ReplicaReport> unproven,
            boolean longerLog,
            PlacementChoice placing,
            int waivedTo)
            implements MetadataRecord {
        public PartitionChanged(
                PartitionId id,
                Integer leader,
                List<Integer> isr,
                List<Integer> elr,
                List<Integer> lastKnownElr,
                Boolean recovering,
                List<Integer> replicas,
                List<Integer> adding,
                List<Integer> removing,
                Floor floor,
                List<ReplicaReport> unproven) {
            this(
                    id,
                    leader,
                    isr,
                    elr,
                    lastKnownElr,
                    recovering,
                    replicas,
                    adding,
                    removing,
                    floor,
                    unproven,
                    false,
                    null,
                    0);
        }
    }

    /** Sets a configuration value; null removes the key. */
    record ConfigSet(ConfigResource resource, String key, String value) implements MetadataRecord {
        @Override
        public String toString() {
            return "ConfigSet[resource=" + resource + ", key=" + key + ", value="
                    + (value == null ? null : Secret.HIDDEN) + "]";
        }
    }

    /** Allocates all producer ids below {@code nextProducerId}. */
    record ProducerIdsAllocated(int brokerId, long brokerEpoch, long nextProducerId) implements MetadataRecord {}

    /** Adds an ACL (U3.7). */
    record AclCreated(UUID id, Acl acl) implements MetadataRecord {
        /** Takes the two halves of the id, for a core that draws them from its seed. */
        public static AclCreated of(long high, long low, Acl acl) {
            return new AclCreated(new UUID(high, low), acl);
        }
    }

    /** Removes an ACL. The record repeats the ACL, so that the log alone says which right was removed. */
    record AclRemoved(UUID id, Acl acl) implements MetadataRecord {}

    /** Sets or replaces a SCRAM credential (U2.5). */
    record UserScramCredentialSet(ScramUser user, ScramKeys keys) implements MetadataRecord {}

    record UserScramCredentialRemoved(ScramUser user) implements MetadataRecord {}

    /** Sets one quota of an entity (U5.3); null removes the key. */
    record ClientQuotaSet(QuotaEntity entity, String key, Double value) implements MetadataRecord {}

    /** Sets the secret for the salts of unknown users (U2.6), once, in the entry of the first credential. */
    record ClusterSecretSet(Secret secret) implements MetadataRecord {}

    /** Begins or ends the retirement of a broker. */
    record BrokerRetiring(int brokerId, boolean retiring) implements MetadataRecord {}

    /** Notes the {@code broker.rack} of a controller; an empty rack removes the note. */
    record ControllerPlaced(int controllerId, String rack) implements MetadataRecord {}

    /** The records that keep and restore deleted topics. */
    sealed interface OfUndo extends MetadataRecord {
        TopicId topicId();
    }

    /** Gives a topic its {@link HiddenName}, and begins a leader epoch in each of its partitions (R7.84). */
    record TopicHidden(TopicId topicId, long timeMs, String client, long untilMs) implements OfUndo {}

    /** Gives a hidden topic a name, and begins a leader epoch in each of its partitions (R7.85). */
    record TopicRestored(TopicId topicId, String name, long offsetsUntilMs) implements OfUndo {}

    record OffsetsSaved(TopicId topicId, List<SavedOffset> offsets) implements OfUndo {}

    /** Removes all saved offsets of a topic. */
    record OffsetsDropped(TopicId topicId) implements OfUndo {}

    /** The records about the brokers' data directories. */
    sealed interface OfDisks extends MetadataRecord {
        int brokerId();
    }

    /** Replaces the list of a broker's directories; see {@link BrokerDisks}. */
    record DisksChanged(int brokerId, long revision, String first, List<DiskState> disks) implements OfDisks {}

    /**
     * Gives replicas of one broker a site.
     *
     * @param renewed true if their logs may not be those that their leaders know: a leader epoch begins in each partition (D7)
     */
    record ReplicasPlaced(int brokerId, Site site, List<PartitionId> partitions, boolean renewed) implements OfDisks {
        /** Returns one record for each site, in an order that depends on the content alone. */
        public static List<ReplicasPlaced> of(int brokerId, Map<PartitionId, Site> sites, boolean renewed) {
            Map<Site, List<PartitionId>> bySite = new LinkedHashMap<>();
            new TreeMap<>(sites)
                    .forEach((id, site) -> bySite.computeIfAbsent(site, first -> new ArrayList<>())
                            .add(id));
            return bySite.entrySet().stream()
                    .map(one -> new ReplicasPlaced(brokerId, one.getKey(), one.getValue(), renewed))
                    .toList();
        }
    }

    /** Replaces the note of the last backup. */
    record BackupNoted(LastBackup note) implements MetadataRecord {}

    /** The records of a restore from a backup (W9). */
    sealed interface OfRestore extends MetadataRecord {
        TopicId topicId();
    }

    /**
     * Follows the creation of a topic under its {@link HiddenName}, and says which restore fills it.
     *
     * @param name the name that the topic gets at the end
     */
    record RestoreBegun(TopicId topicId, String key, String name, long timeMs, String client) implements OfRestore {}

    /** Makes a copied topic writable, and begins the first own leader epoch in each of its partitions (M1, M23). */
    record CopyEnded(TopicId topicId, long retentionFromMs) implements OfRestore {}

    /** Takes a topic out of {@link BackupState#restores}. */
    record RestoreFinished(TopicId topicId) implements OfRestore {}

    /** The records of mirrors. */
    sealed interface OfMirror extends MetadataRecord {}

    /** Creates or replaces a mirror. */
    record MirrorSet(Mirror mirror) implements OfMirror {}

    /** Removes a mirror, and the {@link MirroredTopic} of each of its topics. The topics stay. */
    record MirrorRemoved(String name) implements OfMirror {}

    /** The records of mirrors that are about one topic. */
    sealed interface OfMirrorTopic extends OfMirror {
        TopicId topicId();
    }

    /** Records that a topic belongs to a mirror, or replaces that record. */
    record TopicMirrored(MirroredTopic topic) implements OfMirrorTopic {
        @Override
        public TopicId topicId() {
            return topic.id();
        }
    }

    /** Sets the mode of a topic, and begins a leader epoch of at least {@code leastEpoch} in each partition (M1, M11). */
    record ModeSet(TopicId topicId, CopyState.Mode mode, int leastEpoch) implements OfMirrorTopic {}

    /**
     * Follows the change that leaves the leader of a copied partition alone in the ISR, and says where it truncates
     * (M18).
     */
    record PartitionRewound(TopicId topicId, int partition, long offset) implements OfMirrorTopic {}

    /** Notes the name and the version of a {@link MirrorOrder.Seal}, so that an earlier one is refused if it comes late. */
    record SealOrdered(TopicId topicId, String by, long version) implements OfMirrorTopic {}

    /** The records of the cold tier. */
    sealed interface OfTier extends MetadataRecord {}

    /** Sets the id of the store, once (H5). */
    record StoreIdSet(String storeId) implements OfTier {}

    /** Replaces the pointer of a partition, and changes none of its epochs (H4). */
    record PointerCommitted(PartitionId id, TierPointer pointer) implements OfTier {}

    /** Follows the commit of an adopted pointer, and begins a leader epoch above those of its records (H15). */
    record TierAdopted(PartitionId id) implements OfTier {}

    /** Replaces each pointer of a topic by its {@link TierPointer#emptied} one, because the tier is turned off (H14). */
    record TierEmptied(TopicId topicId) implements OfTier {}

    /** Removes the note of an erased topic, whose files have left the store (H13). */
    record ErasureForgotten(TopicId topicId) implements OfTier {}

    /** The records about {@link LossNotice}s. */
    sealed interface OfLoss extends MetadataRecord {}

    /** Follows an unclean election, and adds its notice. The fold adds the leader epoch, the index and the time. */
    record LossNoted(PartitionId id, long fromOffset, long endOffset, boolean provisional) implements OfLoss {}

    /** Raises the first offset of a provisional notice. The notice ends if none of its offsets remains. */
    record LossNarrowed(PartitionId id, long fromOffset) implements OfLoss {}

    /**
     * Removes the notices up to an index of the metadata log, except those of hidden topics.
     *
     * @param topicId {@link TopicId#ZERO} for all topics
     * @param partition -1 for all partitions
     */
    record LossesDismissed(TopicId topicId, int partition, long upToIndex) implements OfLoss {
        /** True if this record removes that notice from a topic that is not hidden. */
        public boolean covers(LossNotice notice) {
            return notice.index() <= upToIndex
                    && (topicId.isZero() || topicId.equals(notice.id().topicId()))
                    && (partition < 0 || partition == notice.id().partition());
        }
    }
}
