package io.tidemark.model.codec;

import io.tidemark.model.codec.proto.AddReplicasP;
import io.tidemark.model.codec.proto.NoteFileP;
import io.tidemark.model.codec.proto.SettleOriginsP;
import io.tidemark.model.metadata.QuorumCommand;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Translates the commands about the nodes' files and the default number of replicas. */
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
