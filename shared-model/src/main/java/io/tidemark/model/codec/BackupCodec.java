package io.tidemark.model.codec;

import com.google.common.collect.Lists;
import io.tidemark.model.TopicId;
import io.tidemark.model.codec.proto.BeginRestoreP;
import io.tidemark.model.codec.proto.CopyEndedP;
import io.tidemark.model.codec.proto.DoneP;
import io.tidemark.model.codec.proto.EpochSumP;
import io.tidemark.model.codec.proto.FinishRestoreP;
import io.tidemark.model.codec.proto.LastBackupP;
import io.tidemark.model.codec.proto.NameTopicsP;
import io.tidemark.model.codec.proto.NewCopyP;
import io.tidemark.model.codec.proto.NoteBackupP;
import io.tidemark.model.codec.proto.QuorumCommandP;
import io.tidemark.model.codec.proto.RestoreBegunP;
import io.tidemark.model.codec.proto.RestoreRecordP;
import io.tidemark.model.codec.proto.RestoreUserP;
import io.tidemark.model.metadata.BackupOrder;
import io.tidemark.model.metadata.LastBackup;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumCommand;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Encodes and decodes the records, commands and values of backups and their restores. */
final class BackupCodec {
    private BackupCodec() {}

    static LastBackupP of(LastBackup note) {
        return LastBackupP.newBuilder()
                .setTimeMs(note.timeMs())
                .setIntervalMs(note.intervalMs())
                .setComplete(note.complete())
                .setLastCompleteMs(note.lastCompleteMs())
                .setTopics(note.topics())
                .setClusterTopics(note.clusterTopics())
                .build();
    }

    static LastBackup last(LastBackupP note) {
        return new LastBackup(
                note.getTimeMs(),
                note.getIntervalMs(),
                note.getComplete(),
                note.getLastCompleteMs(),
                note.getTopics(),
                note.getClusterTopics());
    }

    static RestoreRecordP of(MetadataRecord.OfRestore record) {
        RestoreRecordP.Builder builder = RestoreRecordP.newBuilder().setTopic(Protos.of(record.topicId()));
        if (record instanceof MetadataRecord.RestoreBegun begun) {
            builder.setBegun(RestoreBegunP.newBuilder()
                    .setKey(begun.key())
                    .setName(begun.name())
                    .setTimeMs(begun.timeMs())
                    .setClient(begun.client()));
        } else if (record instanceof MetadataRecord.CopyEnded ended) {
            builder.setCopyEnded(CopyEndedP.newBuilder().setRetentionFromMs(ended.retentionFromMs()));
        } else {
            builder.setFinished(DoneP.getDefaultInstance());
        }
        return builder.build();
    }

    static MetadataRecord record(RestoreRecordP record) {
        TopicId topic = Protos.topicId(record.getTopic());
        RestoreBegunP begun = record.getBegun();
        return switch (record.getKindCase()) {
            case BEGUN ->
                new MetadataRecord.RestoreBegun(
                        topic, begun.getKey(), begun.getName(), begun.getTimeMs(), begun.getClient());
            case COPY_ENDED ->
                new MetadataRecord.CopyEnded(topic, record.getCopyEnded().getRetentionFromMs());
            case FINISHED -> new MetadataRecord.RestoreFinished(topic);
            case KIND_NOT_SET ->
                throw new UnreadableException("a record of a restore has a kind that this version does not know");
        };
    }

    static void set(QuorumCommandP.Builder builder, QuorumCommand.OfBackup command) {
        if (command instanceof QuorumCommand.NoteBackup note) {
            builder.setNoteBackup(NoteBackupP.newBuilder()
                    .setTimeMs(note.order().timeMs())
                    .setIntervalMs(note.order().intervalMs())
                    .setComplete(note.order().complete())
                    .setTopics(note.topics())
                    .setClusterTopics(note.clusterTopics())
                    .setClient(note.client()));
        } else if (command instanceof QuorumCommand.BeginRestore begin) {
            builder.setBeginRestore(BeginRestoreP.newBuilder()
                    .setKey(begin.order().key())
                    .addAllTopics(Lists.transform(begin.order().topics(), BackupCodec::of))
                    .setReplace(begin.order().replace())
                    .setValidateOnly(begin.order().validateOnly())
                    .setClient(begin.client()));
        } else if (command instanceof QuorumCommand.NameTopics name) {
            NameTopicsP.Builder topics = NameTopicsP.newBuilder()
                    .setReplace(name.replace())
                    .setOffsetsMs(name.offsetsMs())
                    .setClient(name.client());
            name.epochSums()
                    .forEach((id, sum) -> topics.addTopics(
                            EpochSumP.newBuilder().setTopic(Protos.of(id)).setSum(sum)));
            builder.setNameTopics(topics);
        } else if (command instanceof QuorumCommand.RestoreUser user) {
            builder.setRestoreUser(RestoreUserP.newBuilder()
                    .setCredential(AccessCodec.of(
                            user.credential().user(), user.credential().keys()))
                    .setSecret(AccessCodec.of(user.secret()))
                    .setClient(user.client()));
        } else if (command instanceof QuorumCommand.FinishRestore finish) {
            builder.setFinishRestore(
                    FinishRestoreP.newBuilder().setKey(finish.key()).setClient(finish.client()));
        }
    }

    private static NewCopyP of(BackupOrder.NewCopy topic) {
        return NewCopyP.newBuilder()
                .setName(topic.name())
                .setPartitions(topic.partitions())
                .setReplicationFactor(topic.replicationFactor())
                .putAllConfigs(topic.configs())
                .setSourceEpoch(topic.sourceEpoch())
                .setSourceHistory(topic.sourceHistory())
                .build();
    }

    static QuorumCommand command(NoteBackupP note) {
        return new QuorumCommand.NoteBackup(
                new BackupOrder.Note(note.getTimeMs(), note.getIntervalMs(), note.getComplete()),
                note.getTopics(),
                note.getClusterTopics(),
                note.getClient());
    }

    static QuorumCommand command(BeginRestoreP begin) {
        List<BackupOrder.NewCopy> topics = begin.getTopicsList().stream()
                .map(topic -> new BackupOrder.NewCopy(
                        topic.getName(),
                        topic.getPartitions(),
                        topic.getReplicationFactor(),
                        topic.getConfigsMap(),
                        topic.getSourceEpoch(),
                        topic.getSourceHistory()))
                .toList();
        return new QuorumCommand.BeginRestore(
                new BackupOrder.Begin(begin.getKey(), topics, begin.getReplace(), begin.getValidateOnly()),
                begin.getClient());
    }

    static QuorumCommand command(NameTopicsP name) {
        Map<TopicId, Long> sums = new LinkedHashMap<>();
        name.getTopicsList().forEach(topic -> sums.put(Protos.topicId(topic.getTopic()), topic.getSum()));
        return new QuorumCommand.NameTopics(sums, name.getReplace(), name.getOffsetsMs(), name.getClient());
    }

    static QuorumCommand command(FinishRestoreP finish) {
        return new QuorumCommand.FinishRestore(finish.getKey(), finish.getClient());
    }

    static QuorumCommand command(RestoreUserP user) {
        return new QuorumCommand.RestoreUser(
                AccessCodec.credential(user.getCredential()), AccessCodec.secret(user.getSecret()), user.getClient());
    }
}
