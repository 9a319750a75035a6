package io.tidemark.broker.core.transaction;

import io.tidemark.model.PartitionId;

/** Names the leaders of all partitions, as of one cluster image. */
@FunctionalInterface
public interface Leaders {
    /** @param broker -1 if the partition has no leader */
    record Leader(int broker, int epoch) {}

    /** Returns null if the partition does not exist. */
    Leader of(PartitionId partition);

    /** True if the partition is sealed or copied, so that its leader takes no records from producers (M27). */
    default boolean refusesRecords(PartitionId partition) {
        return false;
    }
}
