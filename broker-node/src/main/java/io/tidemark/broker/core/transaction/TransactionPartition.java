package io.tidemark.broker.core.transaction;

import io.tidemark.model.PartitionId;

/** A partition of a transaction. The id tells it from that of a later topic with the same name (T0.14). */
public record TransactionPartition(String topic, PartitionId id) {
    @Override
    public String toString() {
        return topic + "-" + id.partition();
    }
}
