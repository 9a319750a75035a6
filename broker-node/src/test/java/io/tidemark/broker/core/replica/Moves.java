package io.tidemark.broker.core.replica;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.MoveReason;
import io.tidemark.model.metadata.PlacementChoice;
import java.util.List;

/** Metadata records for the tests of the balancer's moves. */
public final class Moves {
    private Moves() {}

    /** @param replicas null if they already include the target */
    public static MetadataRecord.PartitionChanged begun(
            PartitionId id, List<Integer> replicas, int from, int to, MoveReason reason) {
        return new MetadataRecord.PartitionChanged(
                id,
                null,
                null,
                null,
                null,
                null,
                replicas,
                List.of(to),
                List.of(from),
                null,
                null,
                false,
                new PlacementChoice(false, reason),
                0);
    }
}
