package io.tidemark.model.metadata;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import io.tidemark.model.Check;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import org.organicdesign.fp.collections.ImMap;
import org.organicdesign.fp.collections.ImSet;
import org.organicdesign.fp.collections.PersistentHashMap;

/** Folds records into the next {@link ClusterImage}. Used for one entry, or to read one snapshot. */
public final class ImageBuilder {
    private final long index;
    private long tip;
    private long timestampMs;
    private long historyId;
    private int level;
    private ImMap<String, Integer> featureLevels;
    private long nextProducerId;
    private ImMap<Integer, BrokerState> brokers;
    /** Those of {@link #brokers} at this level; null until they are needed. */
    private Racks racksOfBrokers;

    private ImMap<TopicId, TopicState> topics;
    private ImMap<String, TopicId> topicIds;
    private ImMap<ConfigResource, ImMap<String, String>> configs;
    private PartitionIndex partitionIndex;
    private BrokerShares shares;
    private HeapUse heapUse;
    private AccessState access;
    private ImMap<TopicId, TopicState> hidden;
    private UndoState undo;
    private ImSet<Integer> retiring;
    private ClusterDisks disks;
    private BackupState backups;
    private Mirrors mirrors;
    private TierState tier;
    private LossNotices losses;
    private ImMap<Integer, String> controllerRacks;
    private long valueDigest;

    public ImageBuilder(ClusterImage image, long index) {
        this.index = index;
        this.tip = image.tip();
        this.timestampMs = image.timestampMs();
        this.historyId = image.historyId();
        this.level = image.level();
        this.featureLevels = image.featureLevelMap();
        this.nextProducerId = image.nextProducerId();
        this.brokers = image.brokerMap();
        this.topics = image.topicMap();
        this.topicIds = image.topicIdMap();
        this.configs = image.configMap();
        this.partitionIndex = image.partitionIndex();
        this.shares = image.shares();
        this.heapUse = image.heapUse();
        this.access = image.access();
        this.hidden = image.hiddenMap();
        this.undo = image.undo();
        this.retiring = image.retiring();
        this.disks = image.disks();
        this.backups = image.backups();
        this.mirrors = image.mirrors();
        this.tier = image.tier();
        this.losses = image.losses();
        this.controllerRacks = image.controllerRacks();
        this.valueDigest = image.valueDigest();
    }

    /** Called when the entry at this builder's index takes effect, with its wall-clock time. */
    void effective(long timestamp) {
        tip = index;
        timestampMs = timestamp;
    }

    public ClusterImage build() {
        return new ClusterImage(
                index,
                tip,
                timestampMs,
                historyId,
                level,
                featureLevels,
                nextProducerId,
                brokers,
                topics,
                topicIds,
                configs,
                partitionIndex,
                shares,
                heapUse,
                access,
                hidden,
                undo,
                retiring,
                disks,
                backups,
                mirrors,
                tier,
                losses,
                controllerRacks,
                valueDigest);
    }

    // ---- reading a snapshot: values as they were stored; only the minimums are derived ----

    public void restore(
            long storedTip, long storedTimestampMs, long storedHistoryId, int storedLevel, long storedNextProducerId) {
        tip = storedTip;
        timestampMs = storedTimestampMs;
        historyId = storedHistoryId;
        level = storedLevel;
        nextProducerId = storedNextProducerId;
    }

    public void restore(String feature, int storedLevel) {
        finalizeLevel(feature, storedLevel);
    }

    public void restore(BrokerState broker) {
        put(broker);
    }

    public void restore(String name, TopicId id) {
        createTopic(name, id);
    }

    /** Requires that the brokers and the configuration are restored already, because the minimums depend on them. */
    public void restore(PartitionState partition) {
        put(partition.withMinimum(minIsrOf(partition), racksOf(partition)));
    }

    public void restore(MetadataRecord.ControllerPlaced placed) {
        int id = placed.controllerId();
        valueDigest += StateDigest.ofController(id, placed.rack())
                - StateDigest.ofController(id, controllerRacks.getOrElse(id, ""));
        controllerRacks =
                placed.rack().isEmpty() ? controllerRacks.without(id) : controllerRacks.assoc(id, placed.rack());
    }

    public void restore(ConfigResource resource, String key, String value) {
        setConfig(resource, key, value);
    }

    /** Restores one of {@link AccessState#asRecords}. */
    public void restoreAccess(MetadataRecord record) {
        heapUse = heapUse.plusAccess(access, record);
        access = access.with(record);
    }

    public void restore(Deletion deletion) {
        undo = undo.with(deletion);
    }

    public void restore(MetadataRecord.OffsetsSaved saved) {
        undo = undo.with(saved);
    }

    public void restore(LastBackup note) {
        backups = backups.with(note);
    }

    public void restore(MetadataRecord.OfDisks record) {
        disks = disks.with(record);
    }

    /** Restores one of {@link BackupState#restores}. */
    public void restoreUnfinished(TopicId topic, String key) {
        backups = backups.with(topic, key);
    }

    /** Restores one of {@link Mirrors#asRecords}. */
    public void restoreMirrors(MetadataRecord.OfMirror record) {
        mirrors = mirrors.with(record);
    }

    /** Restores one of {@link TierState#asRecords}, after the partitions. */
    public void restoreTier(MetadataRecord.OfTier record) {
        applyTier(record);
    }

    public void restoreErased(TopicId topic, long timeMs) {
        tier = tier.withNote(topic, timeMs);
    }

    /** Requires the order of {@link LossNotices#all}. */
    public void restore(LossNotice notice) {
        losses = losses.with(notice);
    }

    public void restoreCountedIds(long count) {
        backups = backups.withCountedIds(count);
    }

    public void restoreRetiring(int broker) {
        retire(broker, true);
    }

    // ---- the fold ----

    void apply(MetadataRecord record) {
        if (record instanceof MetadataRecord.PartitionChanged changed) {
            change(changed);
        } else if (record instanceof MetadataRecord.PartitionCreated created) {
            restore(created.state());
        } else if (record instanceof MetadataRecord.TopicCreated created) {
            createTopic(created.name(), created.topicId());
        } else if (record instanceof MetadataRecord.TopicDeleted deleted) {
            deleteTopic(deleted.topicId());
        } else if (record instanceof MetadataRecord.BrokerRegistered registered) {
            register(registered);
        } else if (record instanceof MetadataRecord.BrokerFenced fenced) {
            put(require(fenced.brokerId(), fenced.brokerEpoch()).withFenced(true));
        } else if (record instanceof MetadataRecord.BrokerUnfenced unfenced) {
            put(require(unfenced.brokerId(), unfenced.brokerEpoch()).withFenced(false));
        } else if (record instanceof MetadataRecord.BrokerShuttingDown down) {
            put(require(down.brokerId(), down.brokerEpoch()).withShutdownIndex(index));
        } else if (record instanceof MetadataRecord.BrokerUnregistered gone) {
            unregister(require(gone.brokerId(), gone.brokerEpoch()));
        } else if (record instanceof MetadataRecord.ConfigSet set) {
            setConfig(set.resource(), set.key(), set.value());
            minimumMayHaveChanged(set);
        } else if (record instanceof MetadataRecord.ProducerIdsAllocated allocated) {
            Check.that(
                    allocated.nextProducerId() > nextProducerId,
                    "producer ids only grow",
                    allocated.nextProducerId(),
                    nextProducerId);
            nextProducerId = allocated.nextProducerId();
        } else if (record instanceof MetadataRecord.LevelFinalized finalized) {
            finalizeLevel(finalized.feature(), finalized.level());
        } else if (record instanceof MetadataRecord.HistoryBegun begun) {
            Check.that(historyId == 0, "a history begins once", historyId, begun.id());
            historyId = begun.id();
        } else if (record instanceof MetadataRecord.OfUndo ofUndo) {
            applyUndo(ofUndo);
        } else if (record instanceof MetadataRecord.OfRestore ofRestore) {
            applyRestore(ofRestore);
        } else if (record instanceof MetadataRecord.OfMirror ofMirror) {
            applyMirror(ofMirror);
        } else if (record instanceof MetadataRecord.OfTier ofTier) {
            applyTier(ofTier);
        } else if (record instanceof MetadataRecord.OfLoss ofLoss) {
            applyLoss(ofLoss);
        } else if (record instanceof MetadataRecord.BackupNoted noted) {
            backups = backups.with(noted.note());
        } else if (record instanceof MetadataRecord.OfDisks ofDisks) {
            disks = disks.with(ofDisks);
            if (ofDisks instanceof MetadataRecord.ReplicasPlaced placed && placed.renewed()) {
                placed.partitions().forEach(id -> beginEpoch(require(id)));
            }
        } else if (record instanceof MetadataRecord.BrokerRetiring retirement) {
            retire(retirement.brokerId(), retirement.retiring());
        } else if (record instanceof MetadataRecord.ControllerPlaced placed) {
            restore(placed);
        } else {
            restoreAccess(record);
        }
    }

    private void applyUndo(MetadataRecord.OfUndo record) {
        TopicState topic = topic(record.topicId());
        Check.that(topic != null, "unknown topic %s", record.topicId());
        if (record instanceof MetadataRecord.TopicHidden hiding) {
            rename(topic, HiddenName.of(topic.id()));
            undo = undo.hidden(hiding, topic.name());
            mirrors = mirrors.without(topic.id());
            backups = backups.without(topic.id());
        } else if (record instanceof MetadataRecord.TopicRestored restored) {
            rename(topic, restored.name());
            undo = undo.restored(restored);
        } else if (record instanceof MetadataRecord.OffsetsSaved saved) {
            undo = undo.with(saved);
        } else {
            undo = undo.withoutOffsets(topic.id());
        }
    }

    private void applyRestore(MetadataRecord.OfRestore record) {
        TopicState topic = topic(record.topicId());
        Check.that(topic != null, "unknown topic %s", record.topicId());
        if (record instanceof MetadataRecord.RestoreBegun begun) {
            undo = undo.with(Deletion.of(begun));
            backups = backups.with(topic.id(), begun.key());
        } else if (record instanceof MetadataRecord.CopyEnded ended) {
            Check.that(
                    topic.copied() && !topic.hidden(),
                    "only a copied topic with a name becomes writable: %s",
                    topic.name());
            for (PartitionState state : topic.partitions()) {
                PartitionState next = state.with(sameLeader(state));
                put(next.withCopy(next.copy().ended(next.leaderEpoch(), ended.retentionFromMs()), next.leaderEpoch()));
            }
        } else {
            backups = backups.without(topic.id());
        }
    }

    private void applyMirror(MetadataRecord.OfMirror record) {
        if (record instanceof MetadataRecord.ModeSet set) {
            TopicState topic = topic(set.topicId());
            Check.that(topic != null, "unknown topic %s", set.topicId());
            topic.partitions().forEach(state -> setMode(state, set));
        } else if (record instanceof MetadataRecord.PartitionRewound rewound) {
            PartitionState state = require(new PartitionId(rewound.topicId(), rewound.partition()));
            put(state.withCopy(state.copy().rewound(state.leaderEpoch(), rewound.offset()), state.leaderEpoch()));
        } else {
            mirrors = mirrors.with(record);
        }
    }

    private void applyTier(MetadataRecord.OfTier record) {
        if (record instanceof MetadataRecord.PointerCommitted commit) {
            tier = tier.with(require(commit.id()).id(), commit.pointer());
        } else if (record instanceof MetadataRecord.StoreIdSet set) {
            tier = tier.withStoreId(set.storeId());
        } else if (record instanceof MetadataRecord.TierAdopted adopted) {
            PartitionState state = require(adopted.id());
            PartitionState next = changed(state, sameLeader(state));
            // Restored controllers may not have reached the epochs of the adopted records.
            put(next.withCopy(
                    next.copy(),
                    Math.max(next.leaderEpoch(), tier.pointer(state.id()).lastEpoch() + 1)));
        } else if (record instanceof MetadataRecord.TierEmptied emptied) {
            TopicState topic = topic(emptied.topicId());
            Check.that(topic != null, "unknown topic %s", emptied.topicId());
            for (PartitionState state : topic.partitions()) {
                tier = tier.with(state.id(), tier.pointer(state.id()).emptied());
            }
        } else {
            tier = tier.withNote(((MetadataRecord.ErasureForgotten) record).topicId(), null);
        }
    }

    private void applyLoss(MetadataRecord.OfLoss record) {
        if (record instanceof MetadataRecord.LossNoted noted) {
            losses = losses.with(new LossNotice(
                    noted.id(),
                    require(noted.id()).leaderEpoch(),
                    index,
                    timestampMs,
                    noted.fromOffset(),
                    noted.endOffset(),
                    noted.provisional()));
        } else if (record instanceof MetadataRecord.LossNarrowed narrowed) {
            losses = losses.narrowed(narrowed.id(), narrowed.fromOffset());
        } else if (record instanceof MetadataRecord.LossesDismissed dismissed) {
            losses = losses.without(notice ->
                    dismissed.covers(notice) && topics.containsKey(notice.id().topicId()));
        }
    }

    private void setMode(PartitionState before, MetadataRecord.ModeSet set) {
        PartitionState next = changed(before, sameLeader(before));
        int epoch = Math.max(next.leaderEpoch(), set.leastEpoch());
        next = next.withCopy(next.copy().in(set.mode(), epoch).withCountedIds(backups.countedIds()), epoch);
        put(next.copy().copied() ? next.withHistory(LeaderHistory.NONE) : next);
    }

    /** The new leader epochs end the requests that wait under the old name. */
    private void rename(TopicState topic, String name) {
        Check.that(topic.hidden() != HiddenName.is(name), "a topic is hidden and restored in turns: %s", name);
        leave(topic).forEach((key, value) -> setConfig(ConfigResource.topic(name), key, value));
        enter(new TopicState(name, topic.id(), topic.partitions()));
        topic.partitions().forEach(this::beginEpoch);
    }

    private void beginEpoch(PartitionState state) {
        change(sameLeader(state));
    }

    private static MetadataRecord.PartitionChanged sameLeader(PartitionState state) {
        return new MetadataRecord.PartitionChanged(
                state.id(), state.leader(), null, null, null, null, null, null, null, null, null);
    }

    private void retire(int broker, boolean retires) {
        if (retiring.contains(broker) != retires) {
            retiring = retires ? retiring.put(broker) : retiring.without(broker);
            valueDigest += (retires ? 1 : -1) * StateDigest.of("retiring", broker);
        }
    }

    private void change(MetadataRecord.PartitionChanged changed) {
        put(changed(require(changed.id()), changed));
    }

    private PartitionState changed(PartitionState before, MetadataRecord.PartitionChanged changed) {
        PartitionState after = before.with(changed);
        // The records of a copied partition have the source's epochs, which say nothing about elections here (M10).
        if (level >= MetadataLevel.LOG_COMPARISON && !before.copy().copied()) {
            boolean isShort = clusterDefault(LeaderHistory.SHORT_KEY) != null;
            after = after.withHistory(before.history().after(before, after, changed.longerLog(), level, isShort));
        }
        CopyState copy = after.copy();
        if (copy.cutAt() != CopyState.NO_TRUNCATION && !after.recovering()) {
            after = after.withCopy(copy.rewound(copy.rewoundEpoch(), CopyState.NO_TRUNCATION), after.leaderEpoch());
        }
        RackRule racks = after.racks();
        if (changed.replicas() != null || changed.adding() != null || changed.removing() != null) {
            racks = racksOf(after);
        }
        if (changed.waivedTo() > 0) {
            Check.that(changed.waivedTo() < racks.required(), "a waiver lowers the required racks (RK5): %s", after);
            racks = racks.withWaiver(changed.waivedTo(), timestampMs);
        }
        return after.withMinimum(minIsrOf(after), racks);
    }

    private void finalizeLevel(String feature, int newLevel) {
        if (feature.equals(MetadataLevel.FEATURE)) {
            if (level < MetadataLevel.UNIQUE_PRODUCER_IDS && newLevel >= MetadataLevel.UNIQUE_PRODUCER_IDS) {
                backups = backups.withCountedIds(nextProducerId);
            }
            level = newLevel;
            racksOfBrokers = null;
            // An earlier version may have stored the key, which it did not know. Both defaults depend on the level.
            if (clusterDefault(RackSettings.MIN) != null || level >= MetadataLevel.SAFE_REPLICAS) {
                deriveAllMinimums();
            }
            return;
        }
        Integer old = featureLevels.get(feature);
        valueDigest += StateDigest.of(feature, newLevel) - (old == null ? 0 : StateDigest.of(feature, old));
        featureLevels = featureLevels.assoc(feature, newLevel);
    }

    private void register(MetadataRecord.BrokerRegistered record) {
        boolean newIncarnation = record.epoch() == MetadataRecord.BrokerRegistered.THIS_INDEX;
        BrokerState old = brokers.get(record.brokerId());
        Racks before = racks();
        put(new BrokerState(
                record.brokerId(),
                newIncarnation ? index : record.epoch(),
                record.incarnationId(),
                record.directoryIds(),
                record.endpoints(),
                record.rack(),
                record.bootEvidence(),
                record.minLevel(),
                record.maxLevel(),
                record.fenced(),
                newIncarnation || old == null ? -1 : old.shutdownIndex(),
                record.fileDefaults()));
        racksMayHaveChanged(before, record.brokerId());
    }

    private void unregister(BrokerState broker) {
        valueDigest -= StateDigest.of(broker);
        Racks before = racks();
        brokers = brokers.without(broker.id());
        racksOfBrokers = null;
        retire(broker.id(), false);
        disks = disks.without(broker.id());
        racksMayHaveChanged(before, broker.id());
    }

    private void createTopic(String name, TopicId id) {
        enter(TopicState.created(name, id));
    }

    private void enter(TopicState topic) {
        Check.that(
                topic(topic.id()) == null && topicIds.get(topic.name()) == null,
                "topic %s exists already",
                topic.name());
        store(topic);
        shares = shares.count(topic, 1);
        heapUse = heapUse.plus(topic, 1);
        topicIds = topic.hidden() ? topicIds : topicIds.assoc(topic.name(), topic.id());
        valueDigest += StateDigest.ofTopic(topic);
    }

    private TopicState topic(TopicId id) {
        TopicState topic = topics.get(id);
        return topic != null ? topic : hidden.get(id);
    }

    private void store(TopicState topic) {
        if (topic.hidden()) {
            hidden = hidden.assoc(topic.id(), topic);
        } else {
            topics = topics.assoc(topic.id(), topic);
        }
    }

    private void deleteTopic(TopicId id) {
        TopicState topic = topic(id);
        Check.that(topic != null, "unknown topic %s", id);
        for (PartitionState partition : topic.partitions()) {
            valueDigest -= StateDigest.of(partition);
            partitionIndex = partitionIndex.withoutStatus(partition.id());
            losses = losses.without(partition.id(), notice -> true);
            partition.replicas().forEach(broker -> unindex(broker, partition.id()));
        }
        Map<String, String> settings = leave(topic);
        if (Tiering.isIn(settings) || !tier.pointersOf(id).isEmpty()) {
            // A round that never committed may have left files too, but none runs before the store has an id.
            tier = tier.withoutPointers(id).withNote(id, tier.storeId().isEmpty() ? null : timestampMs);
        }
        undo = undo.without(id);
        backups = backups.without(id);
        mirrors = mirrors.without(id);
    }

    /** Removes the topic under its present name, and returns its configuration. The indices keep its partitions. */
    private Map<String, String> leave(TopicState topic) {
        ConfigResource resource = ConfigResource.topic(topic.name());
        ImMap<String, String> values = configs.get(resource);
        if (values != null) {
            for (Map.Entry<String, String> value : values.entrySet()) {
                valueDigest -= StateDigest.of(resource, value.getKey(), value.getValue());
                heapUse = heapUse.plusSetting(resource, value.getKey(), value.getValue(), null);
            }
            configs = configs.without(resource);
        }
        valueDigest -= StateDigest.ofTopic(topic);
        shares = shares.count(topic, -1);
        heapUse = heapUse.plus(topic, -1);
        topics = topics.without(topic.id());
        hidden = hidden.without(topic.id());
        topicIds = topicIds.without(topic.name());
        return values == null ? Map.of() : values;
    }

    private void put(BrokerState broker) {
        BrokerState old = brokers.get(broker.id());
        valueDigest += StateDigest.of(broker) - (old == null ? 0 : StateDigest.of(old));
        brokers = brokers.assoc(broker.id(), broker);
        racksOfBrokers = null;
    }

    private void put(PartitionState after) {
        TopicState topic = topic(after.id().topicId());
        Check.that(topic != null, "partition of an unknown topic: %s", after.id());
        PartitionState before = topic.partition(after.id().partition());
        check(after);
        valueDigest += StateDigest.of(after) - (before == null ? 0 : StateDigest.of(before));
        store(topic.with(after));
        shares = topic.hidden() && !after.copy().copied() ? shares : shares.changed(before, after);
        if (before == null || !before.replicas().equals(after.replicas())) {
            heapUse = heapUse.plusReplicas(topic.name(), after.replicas(), 1);
            if (before == null) {
                heapUse = heapUse.plus(HeapLimit.PARTITIONS, 1);
            } else {
                heapUse = heapUse.plusReplicas(topic.name(), before.replicas(), -1);
                before.replicas().stream()
                        .filter(broker -> !after.replicas().contains(broker))
                        .forEach(broker -> unindex(broker, after.id()));
            }
            after.replicas().forEach(broker -> partitionIndex = partitionIndex.withReplica(broker, after.id()));
        }
        partitionIndex = partitionIndex.withStatus(after);
    }

    private static void check(PartitionState state) {
        Check.that(state.replicas().containsAll(state.isr()), "ISR is a subset of the replicas (B2): %s", state);
        Check.that(state.replicas().containsAll(state.elr()), "ELR is a subset of the replicas (B2): %s", state);
        Check.that(
                state.replicas().containsAll(state.adding())
                        && state.replicas().containsAll(state.removing())
                        && Collections.disjoint(state.adding(), state.removing())
                        && state.targetReplicas() > 0,
                "a reassignment adds and removes different ones of the replicas, and leaves one (R7.60): %s adding %s"
                        + " removing %s",
                state.replicas(),
                state.adding(),
                state.removing());
        for (int member : state.isr()) {
            Check.that(!state.elr().contains(member), "ISR and ELR are disjoint (I5): %s", state);
        }
        for (ReplicaReport report : state.unproven()) {
            boolean wasMember = state.elr().contains(report.brokerId());
            Check.that(
                    report.isOfOutsider()
                            ? !wasMember && state.isr().isEmpty()
                            : wasMember
                                    ? state.floor().kind() == Floor.Kind.UNKNOWN
                                    : state.lastKnownElr().contains(report.brokerId()),
                    "whose log is doubted waits for the floor or has lost its eligibility (B1), and outsiders report only"
                            + " while the ISR is empty (R7.73): %s, %s",
                    state,
                    report);
            Check.that(state.underMinIsr(), "nobody is doubted while the ISR is enough (B1): %s", state);
        }
        Check.that(
                !state.hasLeader() || state.isr().contains(state.leader()),
                "a leader is in its own ISR (I11): %s",
                state);
    }

    private void unindex(int broker, PartitionId id) {
        disks = disks.with(broker, id, null);
        partitionIndex = partitionIndex.withoutReplica(broker, id);
    }

    private void setConfig(ConfigResource resource, String key, String value) {
        ImMap<String, String> values = configs.get(resource);
        ImMap<String, String> base = values == null ? PersistentHashMap.empty() : values;
        String old = base.get(key);
        heapUse = heapUse.plusSetting(resource, key, old, value);
        if (old != null) {
            valueDigest -= StateDigest.of(resource, key, old);
        }
        if (value != null) {
            valueDigest += StateDigest.of(resource, key, value);
        }
        ImMap<String, String> after = value == null ? base.without(key) : base.assoc(key, value);
        // Neither the digest nor a snapshot has a resource without values, so nodes that keep one agree with this one.
        configs = after.isEmpty() ? configs.without(resource) : configs.assoc(resource, after);
    }

    /** B3, RK2: a change of either minimum changes every partition that it applies to. */
    private void minimumMayHaveChanged(MetadataRecord.ConfigSet set) {
        if (!set.key().equals(ClusterImage.MIN_ISR_KEY) && !set.key().equals(RackSettings.MIN)) {
            return;
        }
        if (set.resource().type() == ConfigResource.Type.TOPIC) {
            TopicId id = topicIds.get(set.resource().name());
            if (id != null) {
                topic(id).partitions().forEach(this::deriveMinimums);
            }
        } else if (set.resource().equals(ConfigResource.CLUSTER_DEFAULT)) {
            deriveAllMinimums();
        }
    }

    /** RK2: a partition that counts racks changes with the rack of each of its replicas. One broker can change those of others (RK12). */
    private void racksMayHaveChanged(Racks before, int cause) {
        for (int broker : Sets.union(brokers.keySet(), Set.of(cause))) {
            if (!racks().agreesOn(broker, before)) {
                partitionIndex.of(broker).forEach(id -> deriveMinimums(require(id)));
            }
        }
    }

    private Racks racks() {
        if (racksOfBrokers == null) {
            racksOfBrokers = new Racks(level, brokers);
        }
        return racksOfBrokers;
    }

    private void deriveAllMinimums() {
        for (Map.Entry<TopicId, TopicState> topic : Iterables.concat(topics, hidden)) {
            topic.getValue().partitions().forEach(this::deriveMinimums);
        }
    }

    private void deriveMinimums(PartitionState partition) {
        int minIsr = minIsrOf(partition);
        RackRule racks = racksOf(partition);
        if (minIsr != partition.minIsr() || !racks.equals(partition.racks())) {
            put(partition.minimumChanged(minIsr, racks));
        }
    }

    private int minIsrOf(PartitionState partition) {
        return ClusterImage.minIsr(
                setting(partition, ClusterImage.MIN_ISR_KEY),
                level,
                partition.targetReplicas(),
                partition.replicas().size() - partition.adding().size());
    }

    private RackRule racksOf(PartitionState partition) {
        int configured = RackSettings.configured(
                level, setting(partition, RackSettings.MIN), setting(partition, ClusterImage.MIN_ISR_KEY));
        return partition.racks().derived(configured, partition, racks());
    }

    /** Returns the value of the partition's topic, else the cluster's default, else null. */
    private String setting(PartitionState partition, String key) {
        TopicState topic = topic(partition.id().topicId());
        Check.that(topic != null, "partition %s of an unknown topic", partition.id());
        ImMap<String, String> own = configs.get(ConfigResource.topic(topic.name()));
        String configured = own == null ? null : own.get(key);
        return configured != null ? configured : clusterDefault(key);
    }

    private String clusterDefault(String key) {
        ImMap<String, String> cluster = configs.get(ConfigResource.CLUSTER_DEFAULT);
        return cluster == null ? null : cluster.get(key);
    }

    private BrokerState require(int brokerId, long brokerEpoch) {
        BrokerState broker = brokers.get(brokerId);
        Check.that(
                broker != null && broker.epoch() == brokerEpoch,
                "record about broker %d epoch %d, registered is %s",
                brokerId,
                brokerEpoch,
                broker);
        return broker;
    }

    private PartitionState require(PartitionId id) {
        TopicState topic = topic(id.topicId());
        PartitionState partition = topic == null ? null : topic.partition(id.partition());
        Check.that(partition != null, "change of an unknown partition %s", id);
        return partition;
    }
}
