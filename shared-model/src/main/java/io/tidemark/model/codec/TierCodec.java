package io.tidemark.model.codec;

import io.tidemark.model.PartitionId;
import io.tidemark.model.Settlement;
import io.tidemark.model.codec.proto.AdoptPointersP;
import io.tidemark.model.codec.proto.BrokerRefP;
import io.tidemark.model.codec.proto.PointerRowP;
import io.tidemark.model.codec.proto.TierCommandP;
import io.tidemark.model.codec.proto.TierPointerP;
import io.tidemark.model.codec.proto.TierRecordP;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.TierPointer;

/** Encodes and decodes the records and the commands of the cold tier. */
final class TierCodec {
    private TierCodec() {}

    static TierRecordP of(MetadataRecord.OfTier record) {
        TierRecordP.Builder builder = TierRecordP.newBuilder();
        if (record instanceof MetadataRecord.PointerCommitted commit) {
            builder.setCommitted(row(commit.id(), commit.pointer()));
        } else if (record instanceof MetadataRecord.StoreIdSet set) {
            builder.setStoreId(set.storeId());
        } else if (record instanceof MetadataRecord.TierAdopted adopted) {
            builder.setAdopted(Protos.of(adopted.id()));
        } else if (record instanceof MetadataRecord.TierEmptied emptied) {
            builder.setEmptied(Protos.of(emptied.topicId()));
        } else {
            builder.setForgotten(Protos.of(((MetadataRecord.ErasureForgotten) record).topicId()));
        }
        return builder.build();
    }

    static MetadataRecord.OfTier record(TierRecordP record) {
        return switch (record.getKindCase()) {
            case COMMITTED ->
                new MetadataRecord.PointerCommitted(id(record.getCommitted()), pointer(record.getCommitted()));
            case STORE_ID -> new MetadataRecord.StoreIdSet(record.getStoreId());
            case ADOPTED -> new MetadataRecord.TierAdopted(Protos.partitionId(record.getAdopted()));
            case EMPTIED -> new MetadataRecord.TierEmptied(Protos.topicId(record.getEmptied()));
            case FORGOTTEN -> new MetadataRecord.ErasureForgotten(Protos.topicId(record.getForgotten()));
            case KIND_NOT_SET -> throw new UnreadableException("a record of the cold tier has an unknown kind");
        };
    }

    static TierCommandP of(QuorumCommand.OfTier command) {
        TierCommandP.Builder builder = TierCommandP.newBuilder()
                .setBroker(BrokerRefP.newBuilder().setBroker(command.brokerId()).setEpoch(command.brokerEpoch()));
        if (command instanceof QuorumCommand.CommitPointers commit) {
            TierCommandP.Commit.Builder rows = builder.getCommitBuilder();
            commit.partitions()
                    .forEach(one -> rows.addRows(row(one.id(), one.pointer()).setLeaderEpoch(one.leaderEpoch())));
        } else if (command instanceof QuorumCommand.ForgetErased forget) {
            TierCommandP.Forget.Builder topics = builder.getForgetBuilder();
            forget.topics().forEach(topic -> topics.addTopics(Protos.of(topic)));
        } else {
            builder.setStoreId(((QuorumCommand.SetStoreId) command).storeId());
        }
        return builder.build();
    }

    static QuorumCommand command(TierCommandP command) {
        int broker = command.getBroker().getBroker();
        long epoch = command.getBroker().getEpoch();
        return switch (command.getKindCase()) {
            case COMMIT ->
                new QuorumCommand.CommitPointers(
                        broker,
                        epoch,
                        command.getCommit().getRowsList().stream()
                                .map(row ->
                                        new QuorumCommand.PointerCommit(id(row), row.getLeaderEpoch(), pointer(row)))
                                .toList());
            case FORGET ->
                new QuorumCommand.ForgetErased(
                        broker,
                        epoch,
                        command.getForget().getTopicsList().stream()
                                .map(Protos::topicId)
                                .toList());
            case STORE_ID -> new QuorumCommand.SetStoreId(broker, epoch, command.getStoreId());
            case KIND_NOT_SET -> throw new UnreadableException("a command of the cold tier has an unknown kind");
        };
    }

    static AdoptPointersP of(QuorumCommand.AdoptPointers command) {
        AdoptPointersP.Builder builder =
                AdoptPointersP.newBuilder().setStoreId(command.storeId()).setClient(command.client());
        command.partitions()
                .forEach(one -> builder.addRows(row(one.id(), one.pointer()).setExpectedNumber(one.expectedNumber())));
        return builder.build();
    }

    static QuorumCommand command(AdoptPointersP command) {
        return new QuorumCommand.AdoptPointers(
                command.getStoreId(),
                command.getRowsList().stream()
                        .map(row -> new QuorumCommand.Adoption(id(row), row.getExpectedNumber(), pointer(row)))
                        .toList(),
                command.getClient());
    }

    private static PointerRowP.Builder row(PartitionId id, TierPointer pointer) {
        return PointerRowP.newBuilder()
                .setId(Protos.of(id))
                .setPointer(TierPointerP.newBuilder()
                        .setNumber(pointer.number())
                        .setManifest(pointer.manifest())
                        .setRemoteStart(pointer.remoteStart())
                        .setRemoteEnd(pointer.remoteEnd())
                        .setLocalStart(pointer.localStart())
                        .setLastEpoch(pointer.lastEpoch())
                        .setSizeBytes(pointer.sizeBytes())
                        .setOldestMs(pointer.oldestMs())
                        .setNewestMs(pointer.newestMs())
                        .setSettledTo(pointer.settlement().settledTo())
                        .setPurgedTo(pointer.settlement().purgedTo())
                        .setCompactedTo(pointer.compactedTo())
                        .setDroppedTo(pointer.droppedTo()));
    }

    private static PartitionId id(PointerRowP row) {
        return Protos.partitionId(row.getId());
    }

    private static TierPointer pointer(PointerRowP row) {
        TierPointerP pointer = row.getPointer();
        return new TierPointer(
                pointer.getNumber(),
                pointer.getManifest(),
                pointer.getRemoteStart(),
                pointer.getRemoteEnd(),
                pointer.getLocalStart(),
                pointer.getLastEpoch(),
                pointer.getSizeBytes(),
                pointer.getOldestMs(),
                pointer.getNewestMs(),
                new Settlement(pointer.getSettledTo(), pointer.getPurgedTo()),
                pointer.getCompactedTo(),
                pointer.getDroppedTo());
    }
}
