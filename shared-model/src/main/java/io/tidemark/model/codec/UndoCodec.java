package io.tidemark.model.codec;

import io.tidemark.model.TopicId;
import io.tidemark.model.codec.proto.DeletionP;
import io.tidemark.model.codec.proto.DeletionRefP;
import io.tidemark.model.codec.proto.PurgeTopicsP;
import io.tidemark.model.codec.proto.RestoreTopicP;
import io.tidemark.model.codec.proto.SavedOffsetP;
import io.tidemark.model.codec.proto.SavedOffsetsP;
import io.tidemark.model.codec.proto.TopicHiddenP;
import io.tidemark.model.codec.proto.TopicRestoredP;
import io.tidemark.model.codec.proto.UndoRecordP;
import io.tidemark.model.codec.proto.UuidP;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.SavedOffset;
import java.util.List;

/** Encodes and decodes the records, commands and values with which deleted topics are kept, restored and purged. */
final class UndoCodec {
    private UndoCodec() {}

    static UndoRecordP of(MetadataRecord.OfUndo record) {
        UndoRecordP.Builder builder = UndoRecordP.newBuilder();
        UuidP topic = Protos.of(record.topicId());
        if (record instanceof MetadataRecord.TopicHidden hidden) {
            builder.setTopicHidden(TopicHiddenP.newBuilder()
                    .setTopic(topic)
                    .setTimeMs(hidden.timeMs())
                    .setClient(hidden.client())
                    .setUntilMs(hidden.untilMs()));
        } else if (record instanceof MetadataRecord.TopicRestored restored) {
            builder.setTopicRestored(TopicRestoredP.newBuilder()
                    .setTopic(topic)
                    .setName(restored.name())
                    .setOffsetsUntilMs(restored.offsetsUntilMs()));
        } else if (record instanceof MetadataRecord.OffsetsSaved saved) {
            builder.setOffsetsSaved(of(saved.topicId(), saved.offsets()));
        } else {
            builder.setOffsetsDropped(topic);
        }
        return builder.build();
    }

    static MetadataRecord record(UndoRecordP record) {
        TopicHiddenP hidden = record.getTopicHidden();
        TopicRestoredP restored = record.getTopicRestored();
        return switch (record.getKindCase()) {
            case TOPIC_HIDDEN ->
                new MetadataRecord.TopicHidden(
                        Protos.topicId(hidden.getTopic()), hidden.getTimeMs(), hidden.getClient(), hidden.getUntilMs());
            case TOPIC_RESTORED ->
                new MetadataRecord.TopicRestored(
                        Protos.topicId(restored.getTopic()), restored.getName(), restored.getOffsetsUntilMs());
            case OFFSETS_SAVED -> saved(record.getOffsetsSaved());
            case OFFSETS_DROPPED -> new MetadataRecord.OffsetsDropped(Protos.topicId(record.getOffsetsDropped()));
            case KIND_NOT_SET ->
                throw new UnreadableException("a record of undo has a kind that this version does not know");
        };
    }

    static SavedOffsetsP of(TopicId topic, List<SavedOffset> offsets) {
        SavedOffsetsP.Builder builder = SavedOffsetsP.newBuilder().setTopic(Protos.of(topic));
        offsets.forEach(row -> builder.addOffsets(SavedOffsetP.newBuilder()
                .setGroup(row.group())
                .setPartition(row.partition())
                .setOffset(row.offset())
                .setLeaderEpoch(row.leaderEpoch())
                .setMetadata(row.metadata())
                .setTimeMs(row.timeMs())));
        return builder.build();
    }

    static MetadataRecord.OffsetsSaved saved(SavedOffsetsP saved) {
        return new MetadataRecord.OffsetsSaved(
                Protos.topicId(saved.getTopic()),
                saved.getOffsetsList().stream()
                        .map(row -> new SavedOffset(
                                row.getGroup(),
                                row.getPartition(),
                                row.getOffset(),
                                row.getLeaderEpoch(),
                                row.getMetadata(),
                                row.getTimeMs()))
                        .toList());
    }

    static QuorumCommand save(SavedOffsetsP save) {
        return new QuorumCommand.SaveOffsets(
                Protos.topicId(save.getTopic()), saved(save).offsets());
    }

    static DeletionP of(Deletion deletion) {
        return DeletionP.newBuilder()
                .setTopic(Protos.of(deletion.topicId()))
                .setTurn(deletion.turn())
                .addAllNames(deletion.names())
                .setTimeMs(deletion.timeMs())
                .setClient(deletion.client())
                .setUntilMs(deletion.untilMs())
                .build();
    }

    static Deletion deletion(DeletionP deletion) {
        return new Deletion(
                Protos.topicId(deletion.getTopic()),
                deletion.getTurn(),
                deletion.getNamesList(),
                deletion.getTimeMs(),
                deletion.getClient(),
                deletion.getUntilMs());
    }

    static RestoreTopicP of(QuorumCommand.RestoreTopic restore) {
        return RestoreTopicP.newBuilder()
                .setDeletion(of(restore.deletion()))
                .setName(restore.name())
                .setReplace(restore.replace())
                .setOffsetsMs(restore.offsetsMs())
                .setClient(restore.client())
                .build();
    }

    static QuorumCommand restore(RestoreTopicP restore) {
        return new QuorumCommand.RestoreTopic(
                ref(restore.getDeletion()),
                restore.getName(),
                restore.getReplace(),
                restore.getOffsetsMs(),
                restore.getClient());
    }

    static PurgeTopicsP of(QuorumCommand.PurgeTopics purge) {
        return PurgeTopicsP.newBuilder()
                .addAllDeletions(purge.deletions().stream().map(UndoCodec::of).toList())
                .setReason(purge.reason())
                .setClient(purge.client())
                .build();
    }

    static QuorumCommand purge(PurgeTopicsP purge) {
        return new QuorumCommand.PurgeTopics(
                purge.getDeletionsList().stream().map(UndoCodec::ref).toList(), purge.getReason(), purge.getClient());
    }

    private static DeletionRefP of(Deletion.Ref ref) {
        return DeletionRefP.newBuilder()
                .setTopic(Protos.of(ref.topicId()))
                .setTurn(ref.turn())
                .build();
    }

    private static Deletion.Ref ref(DeletionRefP ref) {
        return new Deletion.Ref(Protos.topicId(ref.getTopic()), ref.getTurn());
    }
}
