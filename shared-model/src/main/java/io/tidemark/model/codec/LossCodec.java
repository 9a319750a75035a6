package io.tidemark.model.codec;

import io.tidemark.model.codec.proto.DismissLossesP;
import io.tidemark.model.codec.proto.LossNoticeP;
import io.tidemark.model.codec.proto.LossRecordP;
import io.tidemark.model.metadata.LossNotice;
import io.tidemark.model.metadata.MetadataRecord.LossNarrowed;
import io.tidemark.model.metadata.MetadataRecord.LossNoted;
import io.tidemark.model.metadata.MetadataRecord.LossesDismissed;
import io.tidemark.model.metadata.MetadataRecord.OfLoss;
import io.tidemark.model.metadata.QuorumCommand.DismissLosses;

/** Translates the notices of records that may be missing, their records, and the command that dismisses them. */
final class LossCodec {
    private LossCodec() {}

    static LossNoticeP of(LossNotice notice) {
        return LossNoticeP.newBuilder()
                .setId(Protos.of(notice.id()))
                .setLeaderEpoch(notice.leaderEpoch())
                .setIndex(notice.index())
                .setTimeMs(notice.timeMs())
                .setFromOffset(notice.fromOffset())
                .setEndOffset(notice.endOffset())
                .setProvisional(notice.provisional())
                .build();
    }

    static LossNotice notice(LossNoticeP notice) {
        return new LossNotice(
                Protos.partitionId(notice.getId()),
                notice.getLeaderEpoch(),
                notice.getIndex(),
                notice.getTimeMs(),
                notice.getFromOffset(),
                notice.getEndOffset(),
                notice.getProvisional());
    }

    static LossRecordP of(OfLoss record) {
        LossRecordP.Builder builder = LossRecordP.newBuilder();
        if (record instanceof LossNoted noted) {
            builder.setNoted(LossRecordP.Noted.newBuilder()
                    .setId(Protos.of(noted.id()))
                    .setFromOffset(noted.fromOffset())
                    .setEndOffset(noted.endOffset())
                    .setProvisional(noted.provisional()));
        } else if (record instanceof LossNarrowed narrowed) {
            builder.setNarrowed(LossRecordP.Narrowed.newBuilder()
                    .setId(Protos.of(narrowed.id()))
                    .setFromOffset(narrowed.fromOffset()));
        } else if (record instanceof LossesDismissed dismissed) {
            builder.setDismissed(LossRecordP.Dismissed.newBuilder()
                    .setTopic(Protos.of(dismissed.topicId()))
                    .setPartition(dismissed.partition())
                    .setUpToIndex(dismissed.upToIndex()));
        }
        return builder.build();
    }

    static OfLoss record(LossRecordP record) {
        LossRecordP.Noted noted = record.getNoted();
        LossRecordP.Narrowed narrowed = record.getNarrowed();
        LossRecordP.Dismissed dismissed = record.getDismissed();
        return switch (record.getKindCase()) {
            case NOTED ->
                new LossNoted(
                        Protos.partitionId(noted.getId()),
                        noted.getFromOffset(),
                        noted.getEndOffset(),
                        noted.getProvisional());
            case NARROWED -> new LossNarrowed(Protos.partitionId(narrowed.getId()), narrowed.getFromOffset());
            case DISMISSED ->
                new LossesDismissed(
                        Protos.topicId(dismissed.getTopic()), dismissed.getPartition(), dismissed.getUpToIndex());
            case KIND_NOT_SET ->
                throw new UnreadableException("a record about a loss has a kind that this version does not know");
        };
    }

    static DismissLossesP of(DismissLosses command) {
        return DismissLossesP.newBuilder()
                .setTopic(command.topic())
                .setPartition(command.partition())
                .setUpToIndex(command.upToIndex())
                .setClient(command.client())
                .build();
    }

    static DismissLosses command(DismissLossesP command) {
        return new DismissLosses(
                command.getTopic(), command.getPartition(), command.getUpToIndex(), command.getClient());
    }
}
