package io.tidemark.model.codec;

import io.tidemark.model.codec.proto.ControllerRackP;
import io.tidemark.model.codec.proto.WaiveRacksP;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumCommand;

/** Translates the record and the commands about racks. */
final class RackCodec {
    private RackCodec() {}

    static ControllerRackP of(int controller, String rack) {
        return ControllerRackP.newBuilder()
                .setController(controller)
                .setRack(rack)
                .build();
    }

    static MetadataRecord.ControllerPlaced placed(ControllerRackP placed) {
        return new MetadataRecord.ControllerPlaced(placed.getController(), placed.getRack());
    }

    static QuorumCommand.PlaceController place(ControllerRackP place) {
        return new QuorumCommand.PlaceController(place.getController(), place.getRack());
    }

    static WaiveRacksP of(QuorumCommand.WaiveRacks waive) {
        WaiveRacksP.Builder builder = WaiveRacksP.newBuilder();
        waive.partitions().forEach(id -> builder.addPartitions(Protos.of(id)));
        return builder.build();
    }

    static QuorumCommand.WaiveRacks waive(WaiveRacksP waive) {
        return new QuorumCommand.WaiveRacks(
                waive.getPartitionsList().stream().map(Protos::partitionId).toList());
    }
}
