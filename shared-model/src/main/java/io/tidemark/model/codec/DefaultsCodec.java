package io.tidemark.model.codec;

import io.tidemark.model.codec.proto.AddReplicasP;
import io.tidemark.model.codec.proto.BrokerRefP;
import io.tidemark.model.codec.proto.NoteFileP;
import io.tidemark.model.codec.proto.ReportHeapP;
import io.tidemark.model.codec.proto.SettleOriginsP;
import io.tidemark.model.metadata.QuorumCommand;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Translates the commands about the nodes' files and heaps, and about the default number of replicas. */
final class DefaultsCodec {
    private DefaultsCodec() {}

    static NoteFileP of(QuorumCommand.NoteFile note) {
        return NoteFileP.newBuilder()
                .setController(note.controllerId())
                .putAllValues(new TreeMap<>(note.values()))
                .addAllMembers(note.members())
                .build();
    }

    static QuorumCommand.NoteFile note(NoteFileP note) {
        return new QuorumCommand.NoteFile(
                note.getController(), Map.copyOf(note.getValuesMap()), List.copyOf(note.getMembersList()));
    }

    static ReportHeapP of(QuorumCommand.ReportHeap report) {
        return ReportHeapP.newBuilder()
                .setBroker(BrokerRefP.newBuilder().setBroker(report.brokerId()).setEpoch(report.brokerEpoch()))
                .setBytes(report.bytes())
                .build();
    }

    static QuorumCommand.ReportHeap heap(ReportHeapP report) {
        return new QuorumCommand.ReportHeap(
                report.getBroker().getBroker(), report.getBroker().getEpoch(), report.getBytes());
    }

    static SettleOriginsP of(QuorumCommand.SettleOrigins origins) {
        return SettleOriginsP.newBuilder()
                .addAllCopied(origins.copied())
                .addAllRequested(origins.requested())
                .build();
    }

    static QuorumCommand.SettleOrigins origins(SettleOriginsP origins) {
        return new QuorumCommand.SettleOrigins(
                List.copyOf(origins.getCopiedList()), List.copyOf(origins.getRequestedList()));
    }

    static AddReplicasP of(QuorumCommand.AddReplicas add) {
        return AddReplicasP.newBuilder()
                .addAllPartitions(add.partitions().stream().map(Protos::of).toList())
                .build();
    }

    static QuorumCommand.AddReplicas add(AddReplicasP add) {
        return new QuorumCommand.AddReplicas(
                add.getPartitionsList().stream().map(Protos::partitionId).toList());
    }
}
