package io.tidemark.model.codec;

import io.tidemark.model.codec.proto.ErasedTopicP;
import io.tidemark.model.codec.proto.SnapshotP;
import io.tidemark.model.codec.proto.TopicP;
import io.tidemark.model.codec.proto.UnfinishedRestoreP;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.ImageBuilder;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import java.util.Map;

/** Encodes and decodes whole images: for the snapshots of controllers, and for readers that are too far behind. */
public final class SnapshotCodec {
    /** The version that is written, and the only one that is read. */
    public static final int VERSION = 1;

    private static final String WHAT = "a metadata snapshot";

    private SnapshotCodec() {}

    public static byte[] encode(ClusterImage image) {
        return of(image).toByteArray();
    }

    /** Throws {@link UnreadableException} for damaged bytes and for anything that only a newer version writes. */
    public static ClusterImage decode(byte[] bytes) {
        return image(Protos.parse(SnapshotP.parser(), bytes, WHAT));
    }

    static SnapshotP of(ClusterImage image) {
        SnapshotP.Builder builder = SnapshotP.newBuilder()
                .setVersion(VERSION)
                .setIndex(image.index())
                .setTip(image.tip())
                .setTimestampMs(image.timestampMs())
                .setHistoryId(image.historyId())
                .setLevel(image.level())
                .setCountedIds(image.backups().countedIds())
                .setNextProducerId(image.nextProducerId());
        if (image.level() > MetadataLevel.OLDEST) {
            // Controllers of the oldest level accept any number as the level, but stop at this field (R7.99).
            builder.addFeatureLevels(RecordCodec.featureLevel(MetadataLevel.FEATURE, image.level()));
        }
        image.featureLevels()
                .forEach((feature, level) -> builder.addFeatureLevels(RecordCodec.featureLevel(feature, level)));
        image.brokers().values().forEach(broker -> builder.addBrokers(RecordCodec.of(broker)));
        for (ConfigResource resource : image.configs().keySet()) {
            for (Map.Entry<String, String> value : image.configs(resource).entrySet()) {
                builder.addConfigs(RecordCodec.of(resource, value.getKey(), value.getValue()));
            }
        }
        for (TopicState topic : image.allTopics()) {
            builder.addTopics(TopicP.newBuilder().setName(topic.name()).setId(Protos.of(topic.id())));
            for (PartitionState partition : topic.partitions()) {
                builder.addPartitions(RecordCodec.of(partition));
            }
        }
        image.undo().deletions().forEach(deletion -> builder.addDeletions(UndoCodec.of(deletion)));
        image.undo()
                .topicsWithOffsets()
                .forEach(id ->
                        builder.addSavedOffsets(UndoCodec.of(id, image.undo().offsets(id))));
        if (image.backups().last() != null) {
            builder.setLastBackup(BackupCodec.of(image.backups().last()));
        }
        image.backups()
                .restores()
                .forEach((topic, key) -> builder.addRestores(UnfinishedRestoreP.newBuilder()
                        .setTopic(Protos.of(topic))
                        .setKey(key)));
        image.mirrors().asRecords(record -> builder.addMirrors(MirrorCodec.of(record)));
        image.tier().asRecords(record -> builder.addTier(TierCodec.of(record)));
        image.tier()
                .erased()
                .forEach((topic, timeMs) -> builder.addErasedTopics(
                        ErasedTopicP.newBuilder().setTopic(Protos.of(topic)).setTimeMs(timeMs)));
        image.losses().all().forEach(notice -> builder.addLosses(LossCodec.of(notice)));
        image.controllerRacks().forEach((id, rack) -> builder.addControllerRacks(RackCodec.of(id, rack)));
        image.retiring().forEach(builder::addRetiring);
        image.disks().asRecords(record -> builder.addDisks(DiskCodec.of(record)));
        image.access().asRecords(record -> builder.addAccess(AccessCodec.of(record)));
        return builder.build();
    }

    /** Reads an image that is part of a message. Unknown fields are ignored in messages but refused in images. */
    static ClusterImage received(SnapshotP snapshot) {
        Protos.refuseUnknown(snapshot, WHAT);
        return image(snapshot);
    }

    private static ClusterImage image(SnapshotP snapshot) {
        if (snapshot.getVersion() != VERSION) {
            throw new UnreadableException(
                    WHAT + " has version " + snapshot.getVersion() + ", this program reads version " + VERSION);
        }
        return Protos.reading(WHAT, () -> restored(snapshot));
    }

    private static ClusterImage restored(SnapshotP snapshot) {
        ImageBuilder builder = new ImageBuilder(ClusterImage.EMPTY, snapshot.getIndex());
        builder.restore(
                snapshot.getTip(),
                snapshot.getTimestampMs(),
                snapshot.getHistoryId(),
                RecordCodec.readable(snapshot.getLevel()),
                snapshot.getNextProducerId());
        snapshot.getFeatureLevelsList().forEach(level -> builder.restore(level.getFeature(), level.getLevel()));
        snapshot.getBrokersList().forEach(broker -> builder.restore(RecordCodec.broker(broker)));
        snapshot.getConfigsList()
                .forEach(config -> builder.restore(RecordCodec.resource(config), config.getKey(), config.getValue()));
        snapshot.getTopicsList().forEach(topic -> builder.restore(topic.getName(), Protos.topicId(topic.getId())));
        snapshot.getPartitionsList().forEach(partition -> builder.restore(RecordCodec.partition(partition)));
        snapshot.getDeletionsList().forEach(deletion -> builder.restore(UndoCodec.deletion(deletion)));
        snapshot.getSavedOffsetsList().forEach(saved -> builder.restore(UndoCodec.saved(saved)));
        if (snapshot.hasLastBackup()) {
            builder.restore(BackupCodec.last(snapshot.getLastBackup()));
        }
        snapshot.getRestoresList()
                .forEach(one -> builder.restoreUnfinished(Protos.topicId(one.getTopic()), one.getKey()));
        snapshot.getMirrorsList().forEach(record -> builder.restoreMirrors(MirrorCodec.record(record)));
        snapshot.getTierList().forEach(record -> builder.restoreTier(TierCodec.record(record)));
        snapshot.getErasedTopicsList()
                .forEach(one -> builder.restoreErased(Protos.topicId(one.getTopic()), one.getTimeMs()));
        snapshot.getLossesList().forEach(notice -> builder.restore(LossCodec.notice(notice)));
        snapshot.getControllerRacksList().forEach(placed -> builder.restore(RackCodec.placed(placed)));
        builder.restoreCountedIds(snapshot.getCountedIds());
        snapshot.getRetiringList().forEach(builder::restoreRetiring);
        snapshot.getDisksList().forEach(record -> builder.restore(DiskCodec.record(record)));
        snapshot.getAccessList().forEach(record -> builder.restoreAccess(AccessCodec.record(record)));
        return builder.build();
    }
}
