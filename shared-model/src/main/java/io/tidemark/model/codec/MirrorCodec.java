package io.tidemark.model.codec;

import io.tidemark.model.TopicId;
import io.tidemark.model.codec.proto.CopyStateP;
import io.tidemark.model.codec.proto.MirrorConfigP;
import io.tidemark.model.codec.proto.MirrorFindingP;
import io.tidemark.model.codec.proto.MirrorP;
import io.tidemark.model.codec.proto.MirrorRecordP;
import io.tidemark.model.codec.proto.MirrorSettingsP;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirroredTopic;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Encodes and decodes the records and values of mirrors and of copied topics. */
final class MirrorCodec {
    private MirrorCodec() {}

    static CopyStateP of(CopyState copy) {
        CopyStateP.Builder builder = CopyStateP.newBuilder()
                .setMode(copy.mode().ordinal())
                .setFirstOwnEpoch(copy.firstOwnEpoch())
                .setRetentionFromMs(copy.retentionFromMs())
                .setForeign(copy.foreign())
                .setMirrored(copy.mirrored())
                .setRewoundEpoch(copy.rewoundEpoch())
                .setCountedIds(copy.countedIds());
        return (copy.cutAt() == CopyState.NO_TRUNCATION ? builder : builder.setCutAt(copy.cutAt())).build();
    }

    static CopyState copy(CopyStateP copy) {
        return new CopyState(
                known(CopyState.Mode.values(), copy.getMode()),
                copy.getFirstOwnEpoch(),
                copy.getRetentionFromMs(),
                copy.getForeign(),
                copy.getMirrored(),
                copy.getRewoundEpoch(),
                copy.hasCutAt() ? copy.getCutAt() : CopyState.NO_TRUNCATION,
                copy.getCountedIds());
    }

    static <T> T known(T[] values, int ordinal) {
        if (ordinal < 0 || ordinal >= values.length) {
            throw new UnreadableException("a mirror has a mode, phase or step that this version does not know");
        }
        return values[ordinal];
    }

    static MirrorSettingsP of(Mirror.Settings settings) {
        MirrorSettingsP.Builder builder = MirrorSettingsP.newBuilder()
                .setSourceClusterId(settings.sourceClusterId())
                .addAllPatterns(settings.patterns())
                .setRate(settings.rate())
                .setReplicationFactor(settings.replicationFactor())
                .setAcls(settings.acls());
        settings.configs()
                .forEach((key, value) -> builder.addConfigs(
                        MirrorConfigP.newBuilder().setKey(key).setValue(value)));
        return builder.build();
    }

    static Mirror.Settings settings(MirrorSettingsP settings) {
        Map<String, String> configs = new TreeMap<>();
        settings.getConfigsList().forEach(config -> configs.put(config.getKey(), config.getValue()));
        return new Mirror.Settings(
                settings.getSourceClusterId(),
                settings.getPatternsList(),
                settings.getRate(),
                settings.getReplicationFactor(),
                configs,
                settings.getAcls());
    }

    static MirrorRecordP of(MetadataRecord.OfMirror record) {
        MirrorRecordP.Builder builder = MirrorRecordP.newBuilder();
        if (record instanceof MetadataRecord.OfMirrorTopic ofTopic) {
            builder.setTopic(Protos.of(ofTopic.topicId()));
        }
        if (record instanceof MetadataRecord.MirrorSet set) {
            Mirror mirror = set.mirror();
            builder.setSet(MirrorP.newBuilder()
                    .setName(mirror.name())
                    .setId(mirror.id())
                    .setVersion(mirror.version())
                    .setSettings(of(mirror.settings()))
                    .setPhase(mirror.phase().ordinal())
                    .setSinceMs(mirror.sinceMs())
                    .setFence(mirror.fence())
                    .addAllDropped(mirror.dropped()));
        } else if (record instanceof MetadataRecord.MirrorRemoved removed) {
            builder.setRemoved(removed.name());
        } else if (record instanceof MetadataRecord.TopicMirrored tie) {
            builder.setTie(MirrorRecordP.Tie.newBuilder()
                    .setMirror(tie.topic().mirror())
                    .setSourceId(Protos.of(tie.topic().sourceId()))
                    .setCaughtUpMs(tie.topic().caughtUpMs())
                    .addAllCaughtUpEnds(tie.topic().caughtUpEnds())
                    .addAllForks(tie.topic().forks())
                    .addAllFindings(of(tie.topic().findings()))
                    .addAllTakeoverEpochs(tie.topic().takeoverEpochs())
                    .setSourceReplicas(tie.topic().matched().replicas())
                    .setMinIsrOfMirror(tie.topic().matched().minIsr()));
        } else if (record instanceof MetadataRecord.ModeSet set) {
            builder.getModeBuilder().setMode(set.mode().ordinal()).setLeastEpoch(set.leastEpoch());
        } else if (record instanceof MetadataRecord.PartitionRewound rewound) {
            builder.getRewoundBuilder().setPartition(rewound.partition()).setOffset(rewound.offset());
        } else if (record instanceof MetadataRecord.SealOrdered seal) {
            builder.getSealBuilder().setBy(seal.by()).setVersion(seal.version());
        }
        return builder.build();
    }

    static MetadataRecord.OfMirror record(MirrorRecordP record) {
        TopicId topic = Protos.topicId(record.getTopic());
        MirrorP set = record.getSet();
        MirrorRecordP.Tie tie = record.getTie();
        return switch (record.getKindCase()) {
            case SET ->
                new MetadataRecord.MirrorSet(new Mirror(
                        set.getName(),
                        set.getId(),
                        set.getVersion(),
                        settings(set.getSettings()),
                        known(Mirror.Phase.values(), set.getPhase()),
                        set.getSinceMs(),
                        set.getFence(),
                        set.getDroppedList()));
            case REMOVED -> new MetadataRecord.MirrorRemoved(record.getRemoved());
            case TIE ->
                new MetadataRecord.TopicMirrored(new MirroredTopic(
                        topic,
                        tie.getMirror(),
                        Protos.topicId(tie.getSourceId()),
                        tie.getCaughtUpMs(),
                        tie.getCaughtUpEndsList(),
                        tie.getForksList(),
                        findings(tie.getFindingsList()),
                        tie.getTakeoverEpochsList(),
                        new MirroredTopic.Matched(tie.getSourceReplicas(), tie.getMinIsrOfMirror())));
            case MODE ->
                new MetadataRecord.ModeSet(
                        topic,
                        known(CopyState.Mode.values(), record.getMode().getMode()),
                        record.getMode().getLeastEpoch());
            case REWOUND ->
                new MetadataRecord.PartitionRewound(
                        topic,
                        record.getRewound().getPartition(),
                        record.getRewound().getOffset());
            case SEAL ->
                new MetadataRecord.SealOrdered(
                        topic, record.getSeal().getBy(), record.getSeal().getVersion());
            case KIND_NOT_SET ->
                throw new UnreadableException("a record of a mirror has a kind that this version does not know");
        };
    }

    static List<MirrorFindingP> of(List<MirroredTopic.Finding> findings) {
        return findings.stream()
                .map(one -> MirrorFindingP.newBuilder()
                        .setPartition(one.partition())
                        .setLostOffsets(one.lostOffsets())
                        .setDivergedAt(one.divergedAt())
                        .build())
                .toList();
    }

    static List<MirroredTopic.Finding> findings(List<MirrorFindingP> in) {
        return in.stream()
                .map(one -> new MirroredTopic.Finding(one.getPartition(), one.getLostOffsets(), one.getDivergedAt()))
                .toList();
    }
}
