package io.tidemark.broker.sim;

import io.tidemark.broker.core.mirror.driver.SourceCluster.Offset;
import io.tidemark.model.PartitionId;
import java.util.HashMap;
import java.util.Map;

/**
 * The group offsets that a planned switch must bring at least (MI5). They are those of the source when the switch
 * began, unless the group has gone back there since, as it does after a loss of records. The driver reads the offsets
 * at some time during the switch, and follows a group that goes back (M24, M25).
 */
final class OffsetsAtSwitch {
    private final Map<PartitionId, Offset> lowest;

    OffsetsAtSwitch(Map<PartitionId, Offset> atBeginning) {
        lowest = new HashMap<>(atBeginning);
    }

    void committed(PartitionId id, Offset offset) {
        lowest.computeIfPresent(id, (same, before) -> offset.offset() < before.offset() ? offset : before);
    }

    /** Returns null if the group had no offset in that partition of the source when the switch began. */
    Offset of(PartitionId id) {
        return lowest.get(id);
    }
}
